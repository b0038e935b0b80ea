#!/usr/bin/env bash
# Adds the packed packages to programs that already use popular ones, outside the checkout. That must not change the major version of any other package or
# cause a build warning, and the programs must still work. It needs jq and redis-server. Usage: tests/Scripts/host-packages.sh FOLDER-OF-PACKAGES
# shellcheck disable=SC2317
set -eu -o pipefail

for program in jq redis-server; do command -v $program >/dev/null || { echo "$program is missing."; exit 77; }; done
root=$(realpath "$(dirname "$0")/../..")
version=$(dotnet msbuild "$root/src/Membership.Client" -getProperty:Version)
feed=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp -r "$root"/tests/Programs/Membership.HostPackages/* "$root/.editorconfig" "$work"
cd "$work"

# Continues after a failure, so that one run shows both a version conflict and what it breaks.
status=0
attempt() { "$@" || { echo "FAILED  $*"; status=1; }; }

# Restores a project, and prints every package in its graph as "ID VERSION".
resolve() { dotnet restore "$1" --nologo -v q -warnaserror >&2 && jq -r '.libraries | keys[] | sub("/"; " ")' "$1/obj/project.assets.json" | sort; }

# System.IO.Hashing is exempt: its major version is that of .NET, which keeps it binary compatible. YARP asks for version 8.
add_package() {
  resolve "$1" >"$1.before" && dotnet add "$1" package "$2" --version "$version" --no-restore >/dev/null && resolve "$1" >"$1.after" &&
    awk 'NR == FNR { before[$1] = $2; next }
      $1 in before && int(before[$1]) != int($2) && $1 != "System.IO.Hashing" { print "Membership changes " $1 " from " before[$1] " to " $2; changed = 1 }
      END { exit changed }' "$1.before" "$1.after"
}

# The private copy of MessagePack must also arrive through a project reference. This comes first, because it restores the checkout with the user's cache.
cp -r MessagePack2 Referenced
dotnet add Referenced reference "$root/src/Membership.Registry" >/dev/null
attempt dotnet run --project Referenced -c Release -p:RunAnalyzers=false
attempt dotnet publish Referenced --nologo -v q --no-build -o bin/Referenced

# An empty cache cannot hold earlier packages with the same version.
export NUGET_PACKAGES=$work/cache RestoreAdditionalProjectSources=$feed
for pair in Host=Web Agent=Client MessagePack2=Registry MessagePack4=Registry; do
  attempt add_package "${pair%=*}" "Membership.${pair#*=}"
  attempt dotnet build "${pair%=*}" --nologo -v q --no-restore -warnaserror -o "bin/${pair%=*}"
done

# The release check "bad-day" covers Native AOT.
attempt dotnet publish MessagePack4 --nologo -v q -warnaserror --use-current-runtime -p:PublishTrimmed=true -o bin/Trimmed

mkdir data
cd data
attempt timeout 600 ../bin/Host/Host "$work/bin/Agent/Agent"
for host in ../bin/{MessagePack2,Referenced}/MessagePack2 ../bin/{MessagePack4,Trimmed}/MessagePack4; do attempt timeout 120 "$host"; done
exit $status
