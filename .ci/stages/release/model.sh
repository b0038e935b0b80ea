# shellcheck shell=bash
# The model of the changes of voters.

require spin gcc=build-essential
check "model" tests/Model/check.sh
