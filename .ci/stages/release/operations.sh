# shellcheck shell=bash disable=SC2154
# The published and all native programs, the operator's manual, and the pods of the Kubernetes manifest.

require ip=iproute2 dnsmasq=dnsmasq-base

. tests/Scripts/native.sh
. tests/Scripts/releases.sh
prepare_native || { echo "The native programs need a C compiler." >&2; exit 1; }
check "program of ${releases[0]}" build_release "${releases[0]}"

rm -rf artifacts/{server,native-host}
step "publish the server" compile publish src/Membership.Server --use-current-runtime -p:WithTool=true -o artifacts/server
beside check "drill" timeout 300 tests/Scripts/drill.sh artifacts/server/membership-server artifacts/server/membership

# The container image is made from this folder.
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
try_native_server
wait
