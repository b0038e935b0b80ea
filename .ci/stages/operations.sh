# shellcheck shell=bash disable=SC2154
# The published and the native programs, the operator's manual, and the pods of the Kubernetes manifest.

require gcc ip=iproute2 curl openssl dnsmasq=dnsmasq-base chromium fc-list=fontconfig
[ -f /usr/include/stdio.h ] || require libc6-dev

. tests/Scripts/releases.sh
for project in EndToEnd Cluster.Tests; do compile build "tests/Membership.$project"; done
check "program of ${releases[0]}" build_release "${releases[0]}"

rm -rf artifacts/{server,native,native-host}
step "publish the server" compile publish src/Membership.Server --use-current-runtime -p:WithTool=true -o artifacts/server
beside check "drill" timeout 300 tests/Scripts/drill.sh artifacts/server/membership-server artifacts/server/membership

# A native program has no unused code, so its tests run every kind of command. The container image is made from this folder.
if command -v gcc >/dev/null || command -v clang >/dev/null; then
  step "publish the native programs" compile publish src/Membership.Server --use-current-runtime -p:Native=true -p:WithTool=true -o artifacts/native
  check "drill with the native programs" timeout 300 tests/Scripts/drill.sh artifacts/native/membership-server artifacts/native/membership
  wait
  export MEMBERSHIP_TOOL=$PWD/artifacts/native/membership
  beside check "operator's manual" tests/Scripts/walk-through.sh "$(program_of "${releases[0]}")"
  step "publish the native host" compile publish tests/Programs/Membership.NativeHost --use-current-runtime -p:Native=true -o artifacts/native-host
  check "native host" timeout 120 artifacts/native-host/Membership.NativeHost artifacts/native-host/data
  wait

  # The pods mostly wait, in namespaces of their own.
  export MEMBERSHIP_SERVER=$PWD/artifacts/native/membership-server
  beside step "pods" tests/Scripts/pods.sh --logger trx --results-directory "$results"
  classes=(Commands.NetworkTests Files.OfflineTests Page.LeaderDeathTests Page.PageTests Replica.HttpTests Replica.ListenerTests Replica.LogTests)
  step "native programs" tests tests/Membership.EndToEnd --no-build --filter "Category=Native$(printf '|FullyQualifiedName~%s' "${classes[@]}")"
  step "telemetry of the native server" tests tests/Membership.Cluster.Tests --no-build --filter "FullyQualifiedName~SampleTelemetryTests"
else
  check "native programs, which need a C compiler" bash -c "exit 77"
  beside step "pods" tests/Scripts/pods.sh --logger trx --results-directory "$results"
  check "operator's manual" tests/Scripts/walk-through.sh "$(program_of "${releases[0]}")"
fi
wait
