#!/usr/bin/env bash
# Checks that each package has its README, the licence and its symbols, and that a tool has the licence of each library that it bundles.
# MessagePack must ship only as the private copy, with its licence. It needs unzip and jq. Usage: tests/Scripts/packages.sh FOLDER-OF-PACKAGES
set -eu -o pipefail

# Prints the package from which a tool has a library, by the tool's list of dependencies.
origin() {
  unzip -p "$1" 'tools/*.deps.json' | jq -r --arg name "${2##*/}" '
    first(.targets[] | to_entries[] | select(any(.value | .runtime, .native, .runtimeTargets | objects | keys[]; split("/")[-1] == $name)))
    | .key | split("/")[0]'
}

check_bundled_licences() {
  local tool=$1 files listed library id
  files=$(unzip -Z1 "$tool")
  grep -q '^tools/' <<<"$files" || return 0
  grep -q '^tools/.*/licenses/Membership/LICENSE$' <<<"$files" || { echo "$tool has no licence of its own next to the program"; exit 1; }
  listed=$(unzip -p "$tool" 'tools/*/licenses/THIRD-PARTY-NOTICES.txt' | sed -n 's/^Packages: //p' | tr ' ' '\n') || { echo "$tool has no notices"; exit 1; }
  while read -r library; do
    id=$(origin "$tool" "$library")
    [ -n "$id" ] || { echo "$tool has $library of an unknown package"; exit 1; }
    # A private copy has our prefix, but needs the licence of its original.
    id=${id#Membership.Private.}
    case $id in [Mm]embership*) continue ;; esac
    grep -Fq "/licenses/$id/LICENSE" <<<"$files" && continue
    grep -Fxq "$id" <<<"$listed" || { echo "$tool bundles $id without its licence. Add it to src/licenses/THIRD-PARTY-NOTICES.txt"; exit 1; }
  done < <(grep -E '\.(dll|so|dylib|a)$' <<<"$files")
}

for package in "${1:?name the folder of the packages}"/*.nupkg; do
  for part in README.md LICENSE; do
    unzip -Z1 "$package" "$part" >/dev/null || { echo "$package has no $part"; exit 1; }
  done
  grep -Fq 'docs/README.md)' <<<"$(unzip -p "$package" README.md)" || { echo "The README of $package does not link to the manual"; exit 1; }
  # The analyzers embed their symbols.
  [[ $package == */Membership.Analyzers.* ]] || [ -f "${package%.nupkg}.snupkg" ] || { echo "$package has no symbols"; exit 1; }
  check_bundled_licences "$package"
  if grep -i '<dependency id="MessagePack' <<<"$(unzip -p "$package" '*.nuspec')"; then echo "$package depends on MessagePack"; exit 1; fi
done

for package in "$1"/Membership.[0-9]*.nupkg; do
  for part in 'lib/*/Membership.Private.MessagePack.dll' licenses/MessagePack/LICENSE.txt; do
    unzip -Z1 "$package" "$part" >/dev/null || { echo "$package has no $part"; exit 1; }
  done
done

# The packages share internal types, so they must require each other in one exact version.
dependencies=$(grep '<dependency id="Membership' "$(dirname "$0")"/../../src/*/obj/Release/*.nuspec)
if grep -v 'version="\[[^,]*\]"' <<<"$dependencies"; then exit 1; fi
