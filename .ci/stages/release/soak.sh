# shellcheck shell=bash
# 100 000 leased nodes on three embedded hosts with the heap of the Kubernetes manifest. Nothing else may use the CPUs meanwhile.

compile build tests/Programs/Membership.BadDay -c Release
check "embedded soak test" timeout 2400 dotnet run --project tests/Programs/Membership.BadDay -c Release --no-build -- embedded
