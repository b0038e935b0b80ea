#!/usr/bin/env bash
# Runs the third tier of tests: random seeds and large sizes.
# tests/nightly.sh DURATION [CLUSTERS] runs for 30s, 10m or 2h: half of the time the random tests and the simulator, then the fault harness on one or several clusters.
# Between the two, the upgrades from the other releases and tests/Scripts/distant-readers.sh take about ten minutes more.
# tests/nightly.sh --faults DURATION [CLUSTERS] runs only the fault harness. MEMBERSHIP_VOTERS=5 gives its clusters five voters instead of three.
# tests/nightly.sh --seed SEED repeats one run of the fault harness.
# After a failure the exit code is 1. A failed test prints its seed, and artifacts/faults/SEED-TIME contains the files of a violation.
set -eu
cd "$(dirname "$0")/.."
project=tests/Membership.Cluster.Tests

if [ "${1:-}" = --faults ]; then only_faults=yes && shift; fi
case "${1:-}" in
  --seed) seed=${2:?--seed needs a number} ;;
  *[0-9]s) seconds=${1%s} ;;
  *[0-9]m) seconds=$((${1%m} * 60)) ;;
  *[0-9]h) seconds=$((${1%h} * 3600)) ;;
  *) sed -n '2,7s/^# //p' "$0" >&2; exit 2 ;;
esac

faults() { dotnet "$project/bin/Release/net10.0/Membership.Cluster.Tests.dll" "$PWD/artifacts/faults" "$@"; }

# Each suite is a project, a filter, and the sizes.
suites=(
  "Tests Membership.Tests.Properties MEMBERSHIP_CASES=500"
  "Cluster.Tests Category=Nightly"
  "EndToEnd Category=Nightly"
  "Tests Membership.Tests.Model MEMBERSHIP_CASES=2000"
  "Tests Membership.Tests.Hostile|Membership.Tests.Collections|Membership.Tests.State MEMBERSHIP_CASES=5000 MEMBERSHIP_HOSTILE_INPUTS=200000"
  "Registry.Tests Membership.Registry.Tests.Hostile MEMBERSHIP_WIRE_RUNS=2000000 MEMBERSHIP_AUTH_RUNS=400000"
  "Registry.Tests IsolationProperties MEMBERSHIP_CASES=10"
  "Cluster.Tests Damage|HostileBytes|OutcomeFormat|EventRing MEMBERSHIP_DAMAGES=500 MEMBERSHIP_FILE_DAMAGES=3 MEMBERSHIP_HOSTILE_INPUTS=200000"
  "Cluster.Tests KillLoop MEMBERSHIP_KILLS=60"
  "Cluster.Tests FiveProcesses MEMBERSHIP_KILLS=25 MEMBERSHIP_CASES=3"
)

if [ -n "${seed:-}${only_faults:-}" ]; then
  dotnet build "$project" -c Release --nologo -v q -clp:ErrorsOnly
  if [ -n "${seed:-}" ]; then faults seed "$seed"; else faults "$seconds" "${2:-1}"; fi
  exit
fi

dotnet build -c Release --nologo -v q -clp:ErrorsOnly
status=0
SECONDS=0

# The suites take turns, each with a new seed. A suite that has begun runs to its end.
for ((turn = RANDOM; SECONDS < seconds / 2; turn++)); do
  read -r tests filter sizes <<<"${suites[turn % ${#suites[@]}]}"
  settings="MEMBERSHIP_SEED=$((RANDOM * 32768 + RANDOM)) $sizes"
  echo "== $settings dotnet test tests/Membership.$tests --filter '$filter'"
  # shellcheck disable=SC2086 # The settings are separate words.
  env $settings dotnet test "tests/Membership.$tests" -c Release --no-build --nologo --filter "$filter" || status=1
  dotnet run --project tests/Programs/Membership.Simulator -c Release --no-build -- seeds "$((RANDOM * 32768 + RANDOM))" 200 || status=1
  dotnet run --project tests/Programs/Membership.Simulator -c Release --no-build -- schedules "$((RANDOM * 32768 + RANDOM))" 2 || status=1
done

# .ci/run upgrades from the oldest and the latest release.
. tests/Scripts/releases.sh
for commit in "${releases[@]:1:${#releases[@]}-2}"; do
  build_release "$commit" || [ $? = 77 ] || status=1
  upgrade_from "$commit" dotnet test -c Release --nologo || status=1
done

tests/Scripts/distant-readers.sh --no-build || status=1
faults "$((seconds / 2))" "${2:-1}" || status=1
exit "$status"
