#!/usr/bin/env bash
# Shows that the simulator and the properties find faults: builds them with a copy of the library that has the planted faults, and looks for each of them.
# Usage: tests/planted-faults.sh [simulator|rules [PART-OF-A-NAME]]. The properties must find the faults of the rules.
set -euo pipefail

cd "$(dirname "$0")/.."
copy=artifacts/planted
commands_max=12
seeds_max=2000
part=${1:-}
name=${2:-}
[[ $part =~ ^(simulator|rules)?$ ]] || { echo "'$part' is not a part. The parts are: simulator, rules." >&2; exit 2; }
rm -rf "$copy"
mkdir -p "$copy"
tar -c --exclude bin --exclude obj ./*.props ./*.targets global.json LICENSE src samples tests | tar -x -C "$copy"
dotnet run --project tests/Programs/Membership.Simulator -p:RunAnalyzers=false -- plant "$copy/src" > "$copy/rules"
status=0
if [[ $part != rules ]]; then
  dotnet build "$copy/tests/Programs/Membership.Simulator" --nologo -v q -c Release -p:RunAnalyzers=false -o "$copy/program"
  "$copy/program/Membership.Simulator" faults "$seeds_max" "$name" || status=1
fi
[[ $part != simulator ]] || exit "$status"

mapfile -t rules < <(grep '^[A-Za-z]* rule:' "$copy/rules" | grep -F -- "$name")
((${#rules[@]} > 0)) || { echo "No fault of the rules has '$name' in its name." >&2; exit 1; }
dotnet build "$copy/tests/Membership.Tests" --nologo -v q -c Release -p:RunAnalyzers=false -o "$copy/properties"
settings=$copy/properties/Membership.Tests.runtimeconfig.json
cp "$settings" "$settings.plain"

# Runs some properties with one fault: FAULT FILTER.
run_properties() {
  sed "s/\"configProperties\": {/& \"Membership.PlantedFault\": \"$1\",/" "$settings.plain" > "$settings"
  dotnet test "$copy/properties/Membership.Tests.dll" --filter "$2" > "$copy/$1.log" 2>&1
}

# Each line has the class of properties that must find a fault, and then the fault's name.
finders=$(printf '%s\n' "${rules[@]%% *}" | sort -u | paste -s -d '|' -)
run_properties none "$finders" || { echo "The properties fail without a fault: see $copy/none.log"; exit 1; }
for line in "${rules[@]}"; do
  rule=${line#* }
  run_properties "$rule" "${line%% *}" || true
  found=$(awk '/^  Failed / { name = $2; sub(/^Membership.Tests.[A-Za-z]*./, "", name) } /^Shrunk:/ { shrunk = 1 }
    shrunk && /^# [0-9]+ commands/ { print $2 " commands: " name; shrunk = 0 }' "$copy/$rule.log" | sort -n)
  echo "$rule"
  echo "${found:-not found}" | sed 's/^/  /'
  [[ -n $found ]] && ((${found%% *} <= commands_max)) || status=1
done
exit "$status"
