# shellcheck shell=bash disable=SC2154
# The native programs, the operator's manual, and the pods of the Kubernetes manifest.

require gcc curl jq openssl chromium fc-list=fontconfig ip=iproute2 dnsmasq=dnsmasq-base
[ -f /usr/include/stdio.h ] || require libc6-dev
command -v gcc >/dev/null || command -v clang >/dev/null || { echo "The native programs need a C compiler." >&2; exit 1; }

for project in EndToEnd Browser.Tests Cluster.Tests Kubernetes.Tests; do compile build "tests/Membership.$project"; done
. tests/Scripts/releases.sh
check "program of $last_release" build_release

# The container image is made from this folder.
rm -rf artifacts/{native,native-host}
step "publish the native programs" compile publish src/Membership.Server --use-current-runtime -p:Native=true -p:WithTool=true -o artifacts/native
check "drill with the native programs" timeout 300 tests/Scripts/drill.sh artifacts/native/membership-server artifacts/native/membership

# The drill must not inherit the variables below, because a server refuses unknown settings.
export MEMBERSHIP_TOOL=$PWD/artifacts/native/membership
beside check "operator's manual" tests/Scripts/walk-through.sh "$release_program"
step "publish the native host" compile publish tests/Programs/Membership.NativeHost --use-current-runtime -p:Native=true -o artifacts/native-host
check "native host" timeout 120 artifacts/native-host/Membership.NativeHost artifacts/native-host/data
wait

# The pods mostly wait, in namespaces of their own.
export MEMBERSHIP_SERVER=$PWD/artifacts/native/membership-server
beside step "pods" tests/Scripts/pods.sh --logger trx --results-directory "$results"

# A native program has no unused code, so these tests run every kind of command at the native server.
classes=(Commands.NetworkTests Files.OfflineTests Replica.HttpTests Replica.ListenerTests Replica.LogTests)
step "native programs" tests tests/Membership.EndToEnd --no-build --filter "Category=Native$(printf '|FullyQualifiedName~%s' "${classes[@]}")"
step "dashboard of the native server" tests tests/Membership.Browser.Tests --no-build --filter "Tests.LeaderDeathTests|Tests.PageTests|Tests.NetworkViewTests"
step "telemetry of the native server" tests tests/Membership.Cluster.Tests --no-build --filter "FullyQualifiedName~SampleTelemetryTests"
wait
