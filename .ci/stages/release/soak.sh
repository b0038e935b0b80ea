# shellcheck shell=bash
# 100 000 leased nodes on three embedded hosts with the heap of the Kubernetes manifest, and then the storms. Nothing else may use the CPUs meanwhile.

compile build tests/Programs/Membership.BadDay -c Release

# The hosts run for minutes, so they optimize their code as early as in production.
unset DOTNET_TC_CallCountThreshold
check "storm at the default election timeouts" timeout 900 dotnet run --project tests/Programs/Membership.BadDay -c Release --no-build -- \
  embedded --Nodes=0 --Factors=10 --ElectionMs=300
check "embedded soak test" timeout 3000 dotnet run --project tests/Programs/Membership.BadDay -c Release --no-build -- embedded
