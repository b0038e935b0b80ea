# shellcheck shell=bash
# 500 seeds of the simulator.

compile build tests/Membership.Cluster.Tests
step "seeds" tests tests/Membership.Cluster.Tests --no-build --filter "Category=Slow&FullyQualifiedName~SimulatorTests"
