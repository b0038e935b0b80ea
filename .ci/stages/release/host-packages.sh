# shellcheck shell=bash
# The packages beside those that hosts and agents commonly use, such as SignalR, gRPC and EF Core.

require jq redis-server

rm -rf artifacts/packages
compile build src/Membership.Web -c Release
for project in Membership Membership.{Analyzers,Protocol,Client,Replication,Registry,Web}; do compile pack "src/$project" --no-build; done
check "host packages" timeout 1800 tests/Scripts/host-packages.sh artifacts/packages
