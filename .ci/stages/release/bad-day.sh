# shellcheck shell=bash
# The short bad day behind Caddy, and the whole one behind nginx: 1 000 machines for 20 minutes. Nothing else may use the processors meanwhile.

require ip=iproute2 nginx=nginx-light nft=nftables
require_caddy

# The sample must not find the packages of an earlier run, which had the same version.
rm -rf artifacts/{packages,web-application} samples/WebApplication/{bin,obj}
compile pack
compile publish samples/WebApplication -o artifacts/web-application/bin
compile build tests/Programs/Membership.BadDay -c Release
day=(tests/Scripts/bad-day.sh artifacts/web-application/bin tests/Programs/Membership.BadDay/bin/Release/net10.0/Membership.BadDay)
check "short bad day behind Caddy" timeout 600 "${day[@]}" 100 40 caddy
check "bad day" timeout 1800 "${day[@]}"
