# shellcheck shell=bash
# The README's two commands, the extended tier and "dotnet pack" in a fresh clone, on the oldest SDK that global.json accepts.

version=$(sed -n 's/.*"version": "\(.*\)".*/\1/p' global.json)
sdk=$PWD/artifacts/sdk-$version
clone=$(mktemp -d)
trap 'rm -rf "$clone"' EXIT
git clone -q . "$clone"

# Runs a command as a user would, without the strict build of CI.
on_oldest_sdk() (
  if [ "$(dotnet --version)" != "$version" ]; then
    conda_install "$sdk" "dotnet-sdk=$version" "dotnet-aspnetcore=${version%.*}" || exit
    export DOTNET_ROOT=$sdk/lib/dotnet PATH=$sdk/lib/dotnet:$PATH
  fi
  unset StrictBuild
  cd "$clone" && [ "$(dotnet --version)" = "$version" ] && "$@"
)

check "sample on SDK $version" on_oldest_sdk timeout 900 dotnet run --project samples/ThreeNodeCluster -- --exit
step "tests on SDK $version" on_oldest_sdk tests
step "extended tier on SDK $version" on_oldest_sdk tests --no-build -p:Extended=true
check "pack on SDK $version" on_oldest_sdk dotnet pack --nologo -v q
