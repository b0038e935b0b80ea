# shellcheck shell=bash
# The whole bad day: 1 000 machines for 20 minutes. Nothing else may use the processors meanwhile.

require ip=iproute2 nginx=nginx-light

# The sample must not find the packages of an earlier run, which had the same version.
rm -rf artifacts/{packages,web-application} samples/WebApplication/{bin,obj}
compile pack
compile publish samples/WebApplication -o artifacts/web-application/bin
compile build tests/Programs/Membership.BadDay -c Release
check "bad day" timeout 1800 tests/Scripts/bad-day.sh artifacts/web-application/bin tests/Programs/Membership.BadDay/bin/Release/net10.0/Membership.BadDay
