# shellcheck shell=bash
# The published server and tool, with a drill of their operation. The part "operations" of the stage "release" has the native builds.

require curl openssl

rm -rf artifacts/server
step "publish the server" compile publish src/Membership.Server --use-current-runtime -p:WithTool=true -o artifacts/server
check "drill" timeout 300 tests/Scripts/drill.sh artifacts/server/membership-server artifacts/server/membership
