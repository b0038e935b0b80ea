# shellcheck shell=bash
# Machine clients while one of three hosts is cut off, frozen or has a wrong clock: directly, and behind each of the manual's proxies.

require ip=iproute2 nginx=nginx-light nft=nftables strace
require_caddy
compile build tests/Programs/Membership.BadDay -c Release

clients() {
  check "clients $*" timeout 900 tests/Scripts/fleet-faults.sh tests/Programs/Membership.BadDay/bin/Release/net11.0/Membership.BadDay \
    --Clients=true --FaultNodes=120 "$@"
}

clients
clients --Proxy=nginx
clients --Proxy=caddy
