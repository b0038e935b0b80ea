# shellcheck shell=bash disable=SC2154
# The model and the tests of the state, with new seeds and large sizes.

. tests/Scripts/suites.sh
try_suites "${state_suites[@]}"
