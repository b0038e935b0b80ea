# shellcheck shell=bash
# The short bad day with the native sample behind Caddy, and the whole one behind nginx: 1 000 machines for 20 minutes. Nothing else may use the CPUs meanwhile.

require ip=iproute2 nginx=nginx-light nft=nftables curl gcc=build-essential wg=wireguard-tools wireguard-go ping=iputils-ping
require_caddy

# The sample must not find the packages of an earlier run, which had the same version.
rm -rf artifacts/{packages,web-application} samples/WebApplication/{bin,obj}
compile pack
compile publish samples/WebApplication -o artifacts/web-application/bin
step "publish the native sample" dotnet publish samples/WebApplication --nologo -v q -p:PublishAot=true -o artifacts/web-application/native
compile build tests/Programs/Membership.BadDay -c Release
day=tests/Programs/Membership.BadDay/bin/Release/net11.0/Membership.BadDay
check "routes of the native sample" timeout 300 samples/WebApplication/try.sh artifacts/web-application/native
step "publish the native agent" tests/Scripts/native-agent.sh artifacts/packages artifacts/web-application/agent
check "WireGuard with the native sample and agent" timeout 400 \
  tests/Scripts/wireguard.sh artifacts/web-application/native artifacts/web-application/agent/WireGuardAgent
check "short bad day with the native sample" timeout 600 tests/Scripts/bad-day.sh artifacts/web-application/native $day 100 40 caddy
check "bad day" timeout 1800 tests/Scripts/bad-day.sh artifacts/web-application/bin $day
