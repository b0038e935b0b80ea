# shellcheck shell=bash
# The combined fleet test, with each pair of a fault, a route, election timeouts and a GC mode. Nothing else may use the CPUs meanwhile.

require ip=iproute2 nginx=nginx-light nft=nftables strace
require_caddy
compile build tests/Programs/Membership.BadDay -c Release

fleet() { check "fleet $*" timeout 900 tests/Scripts/fleet-faults.sh tests/Programs/Membership.BadDay/bin/Release/net11.0/Membership.BadDay "$@"; }

# SlowDisks must shed nothing, so it comes before the faults that move the streams again. A host with nearly all of them has no connections left for the
# renewals that wait during an election.
first=Inbound,SlowDisks,Outbound,Killed,SlowLeader
second=Restart,Paused,SlowFollower,Storm,StormAndInbound

fleet --Faults=$first --ElectionMs=300
fleet --Faults=Latency,Republish,$second --ServerGc=true
fleet --Faults=Latency,$first --Proxy=nginx --FaultNodes=3000 --ServerGc=true
fleet --Faults=Republish,$second --Proxy=nginx --FaultNodes=3000 --ElectionMs=300
fleet --Faults=$first --Proxy=caddy --FaultNodes=2000 --ElectionMs=300 --ServerGc=true
fleet --Faults=Latency,$second --Proxy=caddy --FaultNodes=2000
fleet --Faults=Inbound,Outbound,Killed,Restart --KeepAlive=true --FaultNodes=2000
fleet --Faults=Latency --ElectionMs=2000
