# shellcheck shell=bash disable=SC2154
# The properties, the model and the hostile inputs of the state machine, with new seeds and large sizes.

. tests/Scripts/suites.sh
try_suites "${state_machine_suites[@]}"
