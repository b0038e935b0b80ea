#!/usr/bin/env bash
# Shows that the simulator and the properties find faults: builds them with a copy of the library that has the planted faults, and looks for each of them.
# Usage: tests/planted-faults.sh [SEEDS [PART-OF-A-NAME]]. The names of the faults for the properties begin with "rule:".
set -euo pipefail

cd "$(dirname "$0")/.."
copy=artifacts/planted
commands_max=12
rm -rf "$copy"
mkdir -p "$copy"
tar -c --exclude bin --exclude obj ./*.props ./*.targets global.json LICENSE src samples tests | tar -x -C "$copy"
dotnet run --project tests/Programs/Membership.Simulator -p:RunAnalyzers=false -- plant "$copy/src" > "$copy/rules"
dotnet build "$copy/tests/Programs/Membership.Simulator" --nologo -v q -c Release -p:RunAnalyzers=false -o "$copy/program"
status=0
"$copy/program/Membership.Simulator" faults "${1:-2000}" "${2:-}" || status=1

mapfile -t rules < <(grep '^rule:' "$copy/rules" | grep -F -- "${2:-}")
((${#rules[@]} > 0)) || exit "$status"
dotnet build "$copy/tests/Membership.Tests" --nologo -v q -c Release -p:RunAnalyzers=false -o "$copy/properties"
settings=$copy/properties/Membership.Tests.runtimeconfig.json
cp "$settings" "$settings.plain"

# Runs the properties with one fault. Those of a whole cluster are left out, because they take a second for each step of the shrinker.
run_properties() {
  sed "s/\"configProperties\": {/& \"Membership.PlantedFault\": \"$1\",/" "$settings.plain" > "$settings"
  dotnet test "$copy/properties/Membership.Tests.dll" --filter 'Properties&FullyQualifiedName!~ClusterProperties' > "$copy/$1.log" 2>&1
}

run_properties none || { echo "The properties fail without a fault: see $copy/none.log"; exit 1; }
for rule in "${rules[@]}"; do
  run_properties "$rule" || true
  found=$(awk '/^  Failed / { name = $2; sub(/^Membership.Tests.[A-Za-z]*./, "", name) } /^Shrunk:/ { shrunk = 1 }
    shrunk && /^# [0-9]+ commands/ { print $2 " commands: " name; shrunk = 0 }' "$copy/$rule.log" | sort -n)
  echo "$rule"
  echo "${found:-not found}" | sed 's/^/  /'
  [[ -n $found ]] && ((${found%% *} <= commands_max)) || status=1
done
exit "$status"
