# shellcheck shell=bash disable=SC2154
# Live upgrades of servers and of a fleet from the last release, with rollbacks. The stage "test" opens the stored data of all releases.

. tests/Scripts/releases.sh
compile build tests/Membership.Cluster.Tests
check "program of $last_release" build_release
check "host on $last_release" build_release_host

# Without the program, the tests are skipped.
[ ! -f "$release_folder/built" ] || export MEMBERSHIP_FORMER=$release_program
step "upgrade from $last_release" tests tests/Membership.Cluster.Tests --no-build --filter "FullyQualifiedName~RollingUpgradeTests"
step "upgrade of a fleet" tests tests/Membership.Cluster.Tests --no-build --filter "FullyQualifiedName~FleetUpgradeTests"
