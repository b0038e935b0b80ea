#!/usr/bin/env bash
# Mutation testing with Stryker.NET: tests/mutation.sh SCOPE [TEST-FILTER]
# SCOPE is ownership, invites, deduplication, or a folder or file under src/Membership. See src/docs/internals/tests.md.
set -euo pipefail
cd "$(dirname "$0")/.."

version=5.1.0
tool=$PWD/artifacts/stryker-$version
scope=${1:-}
filter='FullyQualifiedName!~Properties&FullyQualifiedName!~Collections&FullyQualifiedName!~DeferredLease&Category!=Slow&Category!=Nightly'
case $scope in
  ownership)
    files=(Succession Departure RoleChange TransferOwnership SetMember LeaveNetwork KickMember PromoteMember DemoteMember)
    filter='OwnerProperties|ModelProperties'
    ;;
  invites)
    files=(InviteToNetwork RespondInvite RevokeInvite InviteRemoval)
    filter='InboxProperties|ModelProperties'
    ;;
  deduplication) files=(ExactlyOnce IdempotencyKeys UsedSignatures Renewals) ;;
  *)
    [[ -n $scope && -e src/Membership/$scope ]] || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
    if [ -d "src/Membership/$scope" ]; then files=("${scope%/}/*"); else files=("${scope%.cs}"); fi
    ;;
esac

options=(--test-case-filter "${2:-$filter}" --output "$PWD/artifacts/mutation/$scope" --concurrency "$(getconf _NPROCESSORS_ONLN)")
for file in "${files[@]}"; do options+=(--mutate "**/$file.cs"); done

[ -x "$tool/dotnet-stryker" ] || dotnet tool install dotnet-stryker --version "$version" --tool-path "$tool"
cd tests/Membership.Tests
"$tool/dotnet-stryker" --project Membership.csproj --configuration Release --skip-version-check --break-on-initial-test-failure \
  --reporter dots --reporter html --reporter json "${options[@]}"
