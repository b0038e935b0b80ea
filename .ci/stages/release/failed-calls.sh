# shellcheck shell=bash
# Fails each recorded system call in turn. See tests/Membership.EndToEnd/FailedCalls/DESIGN.md.

# The test starts a thousand processes, so a copy of it gets the precompiled libraries of the published server.
copy=artifacts/failed-calls
compile build tests/Membership.EndToEnd -c Release
compile publish src/Membership.Server --use-current-runtime -p:WithTool=true -o artifacts/server
rm -rf "$copy"
cp -r tests/Membership.EndToEnd/bin/Release/net11.0 "$copy"
cp artifacts/server/*.dll "$copy"

export MEMBERSHIP_CASES=1000 MEMBERSHIP_SEED=${MEMBERSHIP_SEED:-random}
step "all failed calls" tests "$copy/Membership.EndToEnd.dll" --filter FailedCallTests --logger "console;verbosity=detailed"
