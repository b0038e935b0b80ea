# shellcheck shell=bash disable=SC2154
# Hours of ordinary use by 5 000 clients, in virtual time.

. tests/Scripts/suites.sh
try_suites "${day_suites[@]}"
