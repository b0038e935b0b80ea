# shellcheck shell=bash
# The simulator and the properties must find each planted fault.

check "planted faults" tests/planted-faults.sh
