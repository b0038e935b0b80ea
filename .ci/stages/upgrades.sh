# shellcheck shell=bash disable=SC2154
# Live upgrades from the oldest and the latest release. tests/nightly.sh has the others, and the stage "test" opens the stored data of all releases.

. tests/Scripts/releases.sh
compile build tests/Membership.Cluster.Tests
for commit in "${releases[0]}" "${releases[-1]}"; do
  check "program of $commit" build_release "$commit"
  step "upgrade from $commit" upgrade_from "$commit" tests
done
