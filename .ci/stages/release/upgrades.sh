# shellcheck shell=bash disable=SC2154
# Live upgrades from all releases.

. tests/Scripts/releases.sh
try_upgrades "${releases[@]}"
