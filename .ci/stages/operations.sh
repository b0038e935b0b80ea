# shellcheck shell=bash
# The native server, with the drill and the page in a browser. The part "operations" of the stage "release" has the other builds.

. tests/Scripts/native.sh
if prepare_native; then
  step "publish the native server" compile publish src/Membership.Server --use-current-runtime -p:Native=true -o artifacts/native
  beside check "drill" timeout 300 tests/Scripts/drill.sh artifacts/native/membership-server src/Membership.Cli/bin/Debug/net10.0/Membership.Cli

  # The drill must not inherit this variable, because a server refuses unknown settings.
  export MEMBERSHIP_SERVER=$PWD/artifacts/native/membership-server
  try_native_server
  wait
else
  check "native server, which needs a C compiler" bash -c "exit 77"
fi
