# shellcheck shell=bash
# A scaled-down soak test of a leased fleet on three embedded hosts. Its state size limit per node is that of the full test.

compile build tests/Programs/Membership.BadDay
check "embedded soak test" timeout 600 dotnet run --project tests/Programs/Membership.BadDay --no-build -- \
  embedded --Nodes=3000 --ContainerMiB=256 --LeaseSeconds=30 --StateBytes=2400000 --StormNodes=1000 --Factors=10 --StormCpus=2

# The hosts use the production guide's Native AOT build. On slow CPUs, this fleet overloads other builds before the JIT compiler has optimized them.
require ip=iproute2 nginx=nginx-light nft=nftables strace gcc=build-essential
rm -rf artifacts/fleet-host
step "publish the native host" compile publish tests/Programs/Membership.FleetHost -p:Native=true -o artifacts/fleet-host
compile build tests/Programs/Membership.BadDay -c Release
check "fleet under faults" timeout 900 tests/Scripts/fleet-faults.sh tests/Programs/Membership.BadDay/bin/Release/net11.0/Membership.BadDay \
  --Faults=Inbound,Killed --Proxy=nginx --ElectionMs=300 --FaultNodes=3000 --ContainerMiB=512 --Host="$PWD/artifacts/fleet-host/Membership.FleetHost"
