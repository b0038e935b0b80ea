# shellcheck shell=bash
# The simulator with new seeds.

. tests/Scripts/suites.sh
compile build tests/Programs/Membership.Simulator -c Release
beside check "1 000 seeds" simulate seeds 1000
check "1 000 other seeds" simulate seeds 1000
wait
check "schedules" simulate schedules 2
