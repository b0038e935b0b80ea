# shellcheck shell=bash disable=SC2154
# A live upgrade from the latest release. The stage "release" has the others, and the stage "test" opens the stored data of all releases.

. tests/Scripts/releases.sh
try_upgrades "${releases[-1]}"
