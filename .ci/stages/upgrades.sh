# shellcheck shell=bash disable=SC2154
# A live upgrade from the last release, with a rollback. The stage "test" opens the stored data of all releases.

. tests/Scripts/releases.sh
compile build tests/Membership.Cluster.Tests
check "program of $last_release" build_release

# Without the program, the test is skipped.
[ ! -f "$release_folder/built" ] || export MEMBERSHIP_FORMER=$release_program
step "upgrade from $last_release" tests tests/Membership.Cluster.Tests --no-build --filter "FullyQualifiedName~RollingUpgradeTests"
