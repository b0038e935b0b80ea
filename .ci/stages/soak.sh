# shellcheck shell=bash
# A scaled-down soak test of a leased fleet on three embedded hosts. Its state size limit per node is that of the full test.

compile build tests/Programs/Membership.BadDay
check "embedded soak test" timeout 600 dotnet run --project tests/Programs/Membership.BadDay --no-build -- \
  embedded --Nodes=3000 --ContainerMiB=256 --LeaseSeconds=30 --StateBytes=2400000 --StormNodes=1000 --Factors=10 --StormCpus=2

# The hosts need optimized libraries to carry this fleet.
require ip=iproute2 nginx=nginx-light nft=nftables strace
compile build tests/Programs/Membership.BadDay -c Release
check "fleet under faults" timeout 900 tests/Scripts/fleet-faults.sh tests/Programs/Membership.BadDay/bin/Release/net10.0/Membership.BadDay \
  --Faults=Inbound,Killed --Proxy=nginx --ElectionMs=300 --FaultNodes=3000 --ContainerMiB=512
