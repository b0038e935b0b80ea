# shellcheck shell=bash disable=SC2154
# Live upgrades from each release in releases.sh.

. tests/Scripts/releases.sh
try_upgrades "${releases[@]}"
