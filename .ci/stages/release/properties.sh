# shellcheck shell=bash disable=SC2154
# The properties of the rules, with new seeds and large sizes.

. tests/Scripts/suites.sh
try_suites "${properties_suites[@]}"
