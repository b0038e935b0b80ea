# shellcheck shell=bash disable=SC2154
# The samples and the README's trial. Those that a newcomer writes use the packed packages.

require curl unzip jq ip=iproute2 wg=wireguard-tools wireguard-go ping=iputils-ping nginx=nginx-light nft=nftables
require_node

for project in ThreeNodeCluster WireGuardAgent; do compile build "samples/$project"; done
compile build tests/Programs/Membership.BadDay
check "agent addresses" timeout 300 tests/Scripts/agent-addresses.sh samples/WireGuardAgent/bin/Debug/net11.0/WireGuardAgent
step "three nodes" timeout 300 dotnet run --project samples/ThreeNodeCluster --no-build -- --exit --results "$results/ThreeNodeCluster.trx"
beside check "TypeScript client" timeout 300 samples/TypeScriptClient/try.sh "$PWD/src/Membership.Server/bin/Debug/net11.0/membership-server"

# The samples must not find the packages of an earlier run, which had the same version.
rm -rf artifacts/{packages,quickstart,web-application} samples/{Quickstart,WebApplication,WebApplication.Tests}/{bin,obj}
step "pack" compile pack
check "contents of the packages" tests/Scripts/packages.sh artifacts/packages
check "analyzers" timeout 300 tests/Scripts/analyzers.sh artifacts/packages
check "trial" timeout 300 tests/Scripts/trial.sh artifacts/packages
check "quickstart" timeout 300 tests/Scripts/quickstart.sh
wait
step "publish the web application" dotnet publish samples/WebApplication --nologo -v q -o artifacts/web-application/bin
beside check "web application" timeout 300 samples/WebApplication/try.sh artifacts/web-application/bin
check "WireGuard" timeout 400 tests/Scripts/wireguard.sh artifacts/web-application/bin samples/WireGuardAgent/bin/Debug/net11.0/WireGuardAgent
step "tests of the web application" tests samples/WebApplication.Tests
wait
check "bad day" timeout 600 tests/Scripts/bad-day.sh artifacts/web-application/bin tests/Programs/Membership.BadDay/bin/Debug/net11.0/Membership.BadDay 100 40
