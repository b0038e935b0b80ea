#!/usr/bin/env bash
# Runs the fault harness on real processes. For all long checks, use ".ci/run release".
# tests/nightly.sh DURATION [CLUSTERS] runs new seeds for 30s, 10m or 2h, on one or several clusters. MEMBERSHIP_VOTERS=5 gives them five voters.
# tests/nightly.sh --seed SEED repeats one run.
# After a failure the exit code is 1, and artifacts/faults/SEED-TIME contains the files of the violation.
set -eu
cd "$(dirname "$0")/.."
project=tests/Membership.Cluster.Tests

case "${1:-}" in
  --seed) run=(seed "${2:?--seed needs a number}") ;;
  *[0-9]s) run=("${1%s}" "${2:-1}") ;;
  *[0-9]m) run=($((${1%m} * 60)) "${2:-1}") ;;
  *[0-9]h) run=($((${1%h} * 3600)) "${2:-1}") ;;
  *) sed -n '2,5s/^# //p' "$0" >&2; exit 2 ;;
esac

dotnet build "$project" -c Release --nologo -v q -clp:ErrorsOnly
dotnet "$project/bin/Release/net11.0/Membership.Cluster.Tests.dll" faults "$PWD/artifacts/faults" "${run[@]}"
