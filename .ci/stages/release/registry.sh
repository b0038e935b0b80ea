# shellcheck shell=bash disable=SC2154
# Hostile requests and the isolation of callers, with new seeds and large sizes.

. tests/Scripts/suites.sh
try_suites "${registry_suites[@]}"
