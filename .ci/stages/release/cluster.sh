# shellcheck shell=bash disable=SC2154
# The long tests of clusters and damaged files, with new seeds and large sizes.

. tests/Scripts/suites.sh
try_suites "${cluster_suites[@]}"
