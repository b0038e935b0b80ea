# shellcheck shell=bash
# The combined fleet test, with each pair of a fault, a route, election timeouts and a GC mode. Nothing else may use the CPUs meanwhile.

require ip=iproute2 nginx=nginx-light nft=nftables strace
require_caddy
compile build tests/Programs/Membership.BadDay -c Release

fleet() { check "fleet $*" timeout 900 tests/Scripts/fleet-faults.sh tests/Programs/Membership.BadDay/bin/Release/net10.0/Membership.BadDay "$@"; }
first=Inbound,Killed,SlowLeader,SlowDisks,Storm
second=Restart,Paused,Outbound,SlowFollower,StormAndInbound

fleet --Faults=$first --ElectionMs=300
fleet --Faults=Latency,$second --ServerGc=true
fleet --Faults=Latency,$first --Proxy=nginx --ServerGc=true
fleet --Faults=$second --Proxy=nginx --ElectionMs=300
fleet --Faults=$first --Proxy=caddy --ElectionMs=300 --ServerGc=true
fleet --Faults=Latency,$second --Proxy=caddy
fleet --Faults=Latency --ElectionMs=2000
