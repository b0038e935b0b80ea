# shellcheck shell=bash disable=SC2154
# The published and the native programs, the operator's manual, and the pods of the Kubernetes manifest.

require gcc ip=iproute2 curl openssl dnsmasq=dnsmasq-base
[ -f /usr/include/stdio.h ] || require libc6-dev

. tests/Scripts/releases.sh
compile build tests/Membership.EndToEnd
check "program of ${releases[0]}" build_release "${releases[0]}"

# The pods mostly wait, in namespaces of their own. So they run beside the builds.
beside step "pods" tests/Scripts/pods.sh --logger trx --results-directory "$results"

# The container image is made from this folder.
rm -rf artifacts/{server,tool}
step "publish the server" compile publish src/Membership.Server --use-current-runtime -p:WithTool=true -o artifacts/server
beside check "drill" timeout 300 tests/Scripts/drill.sh artifacts/server/membership-server artifacts/server/membership

# A native program has no unused code, so its tests run every kind of command.
if command -v gcc >/dev/null || command -v clang >/dev/null; then
  step "publish the native tool" compile publish src/Membership.Cli --use-current-runtime -p:Native=true -o artifacts/tool
  check "drill with the native tool" timeout 300 tests/Scripts/drill.sh artifacts/server/membership-server artifacts/tool/membership
  wait
  export MEMBERSHIP_TOOL=$PWD/artifacts/tool/membership
  beside check "operator's manual" tests/Scripts/walk-through.sh "$(program_of "${releases[0]}")"
  step "publish the native host" compile publish tests/Programs/Membership.NativeHost --use-current-runtime -p:Native=true -o artifacts/tool/host
  check "native host" timeout 120 artifacts/tool/host/Membership.NativeHost artifacts/tool/host/data
  step "native tool" tests tests/Membership.EndToEnd --no-build --filter "FullyQualifiedName~Commands.NetworkTests|FullyQualifiedName~Files.OfflineTests"
else
  check "native programs, which need a C compiler" bash -c "exit 77"
  check "operator's manual" tests/Scripts/walk-through.sh "$(program_of "${releases[0]}")"
fi
wait
