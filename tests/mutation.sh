#!/usr/bin/env bash
# Mutation testing with Stryker.NET: tests/mutation.sh SCOPE [TEST-FILTER]
# SCOPE is ownership, invites, deduplication, or a folder or file under src/Membership. See src/docs/internals/tests.md.
set -euo pipefail
cd "$(dirname "$0")/.."

version=5.1.0
tool=$PWD/artifacts/stryker-$version
output=$PWD/artifacts/mutation
scope=${1:-}
filter="(Category!=Slow&Category!=Nightly$(printf '&FullyQualifiedName!~%s' Properties Collections Copying DeferredLease StoreReader))|SignatureProperties"
case $scope in
  ownership)
    files='/(Succession|Departure|RoleChange|TransferOwnership|SetMember|LeaveNetwork|KickMember|PromoteMember|DemoteMember)\.cs$'
    filter='OwnerProperties|ModelProperties'
    ;;
  invites)
    files='/(InviteToNetwork|RespondInvite|RevokeInvite|InviteRemoval)\.cs$'
    filter='InboxProperties|ModelProperties'
    ;;
  deduplication) files='/(ExactlyOnce|Capacity|SessionLimits|IdempotencyKeys|UsedSignatures|Renewals)\.cs$' ;;
  *)
    [[ -n $scope && -e src/Membership/$scope ]] || { sed -n '2,3s/^# //p' tests/mutation.sh >&2; exit 2; }
    files="^src/Membership/${scope%/}(/|$)"
    ;;
esac

[ -x "$tool/dotnet-stryker" ] || dotnet tool install dotnet-stryker --version "$version" --tool-path "$tool"

# Stryker's own file filter still compiles the mutants of every file, which slows down each test. Comments in a copy of the source prevent that.
rm -rf "$output/source"
mkdir -p "$output/source"
tar -c --exclude bin --exclude obj ./*.props ./*.targets global.json LICENSE src samples tests | tar -x -C "$output/source"
cd "$output/source"
find src/Membership -name '*.cs' | grep -Ev "$files" | xargs sed -i '1i // Stryker disable all'

cd tests/Membership.Tests
dotnet restore -v q
"$tool/dotnet-stryker" --project Membership.csproj --configuration Release --test-case-filter "${2:-$filter}" --concurrency "$(nproc)" \
  --output "$output/$scope" --reporter dots --reporter html --reporter json --skip-version-check --break-on-initial-test-failure
