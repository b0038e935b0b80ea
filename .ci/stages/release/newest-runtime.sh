# shellcheck shell=bash
# The default tests on a machine whose only runtime is .NET 11. The runtime is assembled from its NuGet packages, beside a copy of the installed SDK.

version=11.0.0
rid=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/dotnet

compile build
for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
  package=${framework,,}.runtime.$rid
  printf '<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>%s</Project>' \
    "<ItemGroup><PackageDownload Include=\"$package\" Version=\"[$version]\" /></ItemGroup>" >"$work/download.csproj"
  dotnet restore "$work/download.csproj" --packages "$work/packages" --nologo -v q
  mkdir -p "$root/shared/$framework/$version"
  find "$work/packages/$package/$version/runtimes" -type f -exec cp -t "$root/shared/$framework/$version" {} +
done
install -D "$root/shared/Microsoft.NETCore.App/$version/libhostfxr.so" "$root/host/fxr/$version/libhostfxr.so"

# With links instead of copies, the programs would find the installed runtime.
find "$(dirname "$(realpath "$(command -v dotnet)")")" -mindepth 1 -maxdepth 1 ! -name shared ! -name host -exec cp -a -t "$root" {} +
export DOTNET_ROOT=$root PATH=$root:$PATH DOTNET_ROLL_FORWARD=Major
step "tests on .NET $version" tests --no-build -- "RunConfiguration.DotNetHostPath=$root/dotnet"
