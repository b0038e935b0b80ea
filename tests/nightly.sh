#!/usr/bin/env bash
# Runs the third tier of tests: random seeds and large sizes.
# tests/nightly.sh DURATION [CLUSTERS] runs for 30s, 10m or 2h: half of the time the random tests and the simulator, then the fault harness on one or several clusters.
# Between the two, the upgrades from earlier releases and tests/Scripts/distant-readers.sh take about ten minutes more.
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

if [ -n "${seed:-}${only_faults:-}" ]; then
  dotnet build "$project" -c Release --nologo -v q -clp:ErrorsOnly
  if [ -n "${seed:-}" ]; then faults seed "$seed"; else faults "$seconds" "${2:-1}"; fi
  exit
fi

. tests/Scripts/suites.sh
for target in Membership.sln tests/Membership.Browser.Tests; do dotnet build "$target" -c Release --nologo -v q -clp:ErrorsOnly; done
status=0
SECONDS=0

# The suites take turns, each with a new seed. A suite that has begun runs to its end.
for ((turn = RANDOM; SECONDS < seconds / 2; turn++)); do
  run_suite "${suites[turn % ${#suites[@]}]}" dotnet test --nologo || status=1
  simulate seeds 200 || status=1
  simulate schedules 2 || status=1
done

.ci/run release/upgrades || status=1
tests/Scripts/distant-readers.sh --no-build || [ $? = 77 ] || status=1
faults "$((seconds / 2))" "${2:-1}" || status=1
exit "$status"
