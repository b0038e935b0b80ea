# shellcheck shell=bash disable=SC2154
# Hostile requests, the isolation of callers and an ordinary day, with new seeds and large sizes.

. tests/Scripts/suites.sh
try_suites "${registry_suites[@]}"
