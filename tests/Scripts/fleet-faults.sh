#!/usr/bin/env bash
# Runs the combined fleet test in its own network namespace: fleet-faults.sh PROGRAM --Faults=NAME,... [FLAG...].
# See tests/Programs/Membership.BadDay/DESIGN.md. Where the test cannot run, it prints the reason and exits with 77.
set -eu -o pipefail

. "$(dirname "$0")/namespaces.sh"
require_root
for program in nft strace setpriv; do command -v "$program" >/dev/null || cannot "$program is not installed"; done
for flag; do [[ $flag != --Proxy=* ]] || require_proxy "${flag#*=}"; done
enter_namespaces "$(realpath "${1:?name the program}")" "${@:2}"
cd "$(dirname "$0")/../.."

ip link set lo up
nft list ruleset >/dev/null || cannot "the kernel has no nftables"
ulimit -n "$(ulimit -Hn)"

# The hosts run for minutes, so they optimize their code as early as in production.
unset DOTNET_TC_CallCountThreshold
"$1" embedded --ContainerMiB=768 "${@:2}"
