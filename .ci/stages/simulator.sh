# shellcheck shell=bash
# The model of the changes of voters, and 500 seeds of the simulator.

require spin gcc=build-essential
check "model" tests/Model/check.sh
compile build tests/Membership.Cluster.Tests
step "seeds" tests tests/Membership.Cluster.Tests --no-build --filter "Category=Slow&FullyQualifiedName~SimulatorTests"
