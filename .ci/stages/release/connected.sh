# shellcheck shell=bash
# A connected fleet through a leader crash, a rolling restart, a lost majority and a restart of all hosts. Nothing else may use the CPUs meanwhile.

require gcc
[ -f /usr/include/stdio.h ] || require libc6-dev
compile build tests/Programs/Membership.Benchmarks -c Release
step "publish the native host" compile publish tests/Programs/Membership.FleetHost -p:Native=true -o artifacts/fleet-host

export MEMBERSHIP_FLEET_HOST=$PWD/artifacts/fleet-host/Membership.FleetHost
check "connected fleet" timeout 1800 tests/Programs/Membership.Benchmarks/bin/Release/net11.0/Membership.Benchmarks connected \
  --quick --clients 10000 --only hosts,rolling,majority,restart
