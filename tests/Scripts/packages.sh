#!/usr/bin/env bash
# Checks that each package has its README, the licence and its symbols. Usage: tests/Scripts/packages.sh FOLDER-OF-PACKAGES
set -eu -o pipefail

for package in "${1:?name the folder of the packages}"/*.nupkg; do
  for part in README.md LICENSE; do
    grep -aq "$part" "$package" || { echo "$package has no $part"; exit 1; }
  done
  [ -f "${package%.nupkg}.snupkg" ] || { echo "$package has no symbols"; exit 1; }
done

# The packages share internal types, so they must require each other in one exact version.
dependencies=$(grep '<dependency id="Membership' "$(dirname "$0")"/../../src/*/obj/Release/*.nuspec)
if grep -v 'version="\[[^,]*\]"' <<<"$dependencies"; then exit 1; fi
