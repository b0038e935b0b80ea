#!/usr/bin/env bash
# Plays the bad day of a fleet: bad-day.sh FOLDER-OF-THE-PUBLISHED-APPLICATION PROGRAM [MACHINES [SECONDS [nginx|caddy]]].
# See tests/Programs/Membership.BadDay/DESIGN.md. Where the test cannot run, it prints the reason and exits with 77.
set -eu -o pipefail

. "$(dirname "$0")/namespaces.sh"
proxy=${5:-nginx}
require_proxy "$proxy"
command -v nft >/dev/null || cannot "nft is not installed"
enter_namespaces "$(realpath "${1:?name the folder}")" "$(realpath "${2:?name the program}")" "${3:-1000}" "${4:-1200}" "$proxy"
page=$(realpath "$(dirname "$0")/../../src/docs/embed/proxies.md")

# Five new processes share the processors, and profile-guided compilation would take a third of them in the first minutes.
export DOTNET_TieredPGO=0

# The hosts inherit this, because the sample's settings do not create a cluster.
export Membership__Bootstrap=true

# The network of the manual's page. The proxy and the fleet are at 10.0.0.9, and each host is a machine with its own firewall.
mount -t tmpfs none /run
ip link set lo up
ip link add lan type bridge || cannot "the kernel has no bridges"
ip address add 10.0.0.9/24 dev lan
ip link set lan up
for host in 0 1 2; do
  ip netns add host$host
  ip link add port$host type veth peer name eth0 netns host$host || cannot "the kernel has no veth pairs"
  ip link set port$host master lan up
  ip -n host$host address add 10.0.0.$((host + 1))/24 dev eth0
  for device in lo eth0; do ip -n host$host link set $device up; done
done
nft list ruleset >/dev/null || cannot "the kernel has no nftables"

ulimit -n "$(ulimit -Hn)"
umask 077
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$2" "$1" "$3" "$4" "$proxy" "$page" || { grep -hE -A 2 ' (warn|fail|crit):' host*.log | tail -n 60 || true; tail -n 5 proxy.log; exit 1; }
