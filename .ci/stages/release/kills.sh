# shellcheck shell=bash disable=SC2154
# Repeated kills of real processes, and clusters that grow and shrink under load.

. tests/Scripts/suites.sh
try_suites "${kills_suites[@]}"
