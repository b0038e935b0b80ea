# shellcheck shell=bash
# Builds the last release, for the upgrade tests and the API check. A script reads this file in the root of the checkout.

last_release=24f90497
release_folder=$PWD/artifacts/releases/$last_release
release_program=$release_folder/program/RegistryReplica

# Returns 77 in a checkout without history.
extract_release() {
  git cat-file -e "$last_release^{commit}" 2>/dev/null || { echo "This checkout lacks commit $last_release."; return 77; }
  rm -rf "$release_folder/source"
  mkdir -p "$release_folder/source"
  git archive "$last_release" | tar -x -C "$release_folder/source"
}

# A release cannot react to a later advisory about one of its packages, so the audit is off.
compile_release() { dotnet "$@" --nologo -v q -p:RunAnalyzers=false -p:NuGetAudit=false; }

compile_release_program() { compile_release build "$1" -o "${release_program%/*}"; }

# Builds the release's replica, unless it is built.
build_release() {
  [ ! -f "$release_folder/built" ] || return 0
  extract_release || return
  rm -rf "${release_program%/*}"
  compile_release_program "$release_folder/source/samples/RegistryReplica" && touch "$release_folder/built"
}

# Builds this checkout's Membership.UpgradeHost with the release's library, next to the release's replica.
build_release_host() {
  local project=tests/Programs/Membership.UpgradeHost
  [ -d "$release_folder/source" ] || extract_release || return
  rm -rf "${release_folder:?}/source/$project"
  mkdir "$release_folder/source/$project"
  cp "$project"/*.cs "$project"/*.csproj "$release_folder/source/$project"
  compile_release_program "$release_folder/source/$project"
}

# Builds the release's packages, unless they are built.
pack_release() {
  [ ! -f "$release_folder/packed" ] || return 0
  extract_release || return
  compile_release pack "$release_folder/source" -o "$release_folder/packages" && touch "$release_folder/packed"
}
