# shellcheck shell=bash
# Random faults on real processes, and readers behind slow links. Nothing else may use the CPUs meanwhile.

require ip=iproute2

check "fault harness" tests/nightly.sh 10m
check "distant readers" tests/Scripts/distant-readers.sh
