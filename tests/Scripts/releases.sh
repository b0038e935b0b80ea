# shellcheck shell=bash
# The releases from which clusters are upgraded. A script reads this file in the root of the checkout.

# The oldest comes first. The first two have no way back after an upgrade.
releases=(b35f737 7e156d51 b8f5f488 4ee4b205 c87a7b54 d038c747 a245ee0a ee9bbd3a 6a315dcf a764cb65 9a749cfe)

program_of() { echo "$PWD/artifacts/releases/$1/program/RegistryReplica"; }

# Extracts the source of a release. Returns 77 in a checkout without history.
extract_release() {
  local source=artifacts/releases/$1/source
  git cat-file -e "$1^{commit}" 2>/dev/null || { echo "This checkout lacks commit $1."; return 77; }
  rm -rf "$source"
  mkdir -p "$source"
  git archive "$1" | tar -x -C "$source"
}

# A release cannot react to a later advisory about one of its packages, so the audit is off.
compile_release() { dotnet "$@" --nologo -v q -p:RunAnalyzers=false -p:NuGetAudit=false; }

# Builds the replica of a release, unless it is built.
build_release() {
  local at=artifacts/releases/$1
  [ ! -f "$at/built" ] || return 0
  extract_release "$1" || return
  rm -rf "$at/program"
  compile_release build "$at/source/samples/RegistryReplica" -o "$at/program" && touch "$at/built"
}

# Builds the packages of a release, unless they are built.
pack_release() {
  local at=artifacts/releases/$1
  [ ! -f "$at/packed" ] || return 0
  extract_release "$1" || return
  compile_release pack "$at/source" -o "$at/packages" && touch "$at/packed"
}

# Replaces the replicas of a built release one by one under load. Without the program, the test is skipped.
upgrade_from() {
  local test=A_held_upgrade former=
  [[ " ${releases[*]:0:2} " != *" $1 "* ]] || test=A_rolling_upgrade
  [ ! -f "artifacts/releases/$1/built" ] || former=$(program_of "$1")
  MEMBERSHIP_FORMER=$former tests tests/Membership.Cluster.Tests --no-build --filter "FullyQualifiedName~RollingUpgradeTests.$test"
}

# Records the upgrades from these releases as steps of a stage.
try_upgrades() {
  local commit
  compile build tests/Membership.Cluster.Tests
  for commit; do
    check "program of $commit" build_release "$commit"
    step "upgrade from $commit" upgrade_from "$commit"
  done
}
