#!/usr/bin/env bash
# Tests how the WireGuard agent handles existing addresses and routes. The agent applies its saved mesh at startup, so the scenarios need no service.
# It gets that mesh once, from fixed responses of nginx.
# Usage: tests/Scripts/agent-addresses.sh AGENT. Where the test cannot run, it prints the reason and exits with 77.
set -eu -o pipefail

. "$(dirname "$0")/namespaces.sh"
command -v wg >/dev/null || cannot "wg is not installed"
command -v nginx >/dev/null || cannot "nginx is not installed"
require_root
enter_namespaces "$(realpath "${1:?name the agent}")"

mount -t tmpfs none /run || cannot "this account cannot mount a folder"
mkdir /run/work && cd /run/work
ulimit -c 0
ip link set lo up
ip address add fd00::1/128 dev lo || cannot "the kernel has no IPv6"
for device in wg0 wg1; do
  ip link add $device type wireguard 2>/dev/null || wireguard-go $device >/dev/null 2>&1 || cannot "neither the kernel nor wireguard-go provides WireGuard"
done

program=$1 status=0
ipv4=100.64.0.2/10 ipv6=fd6d:656d:6272:1::2/96
peer="[Peer]\nPublicKey = $(wg genkey | wg pubkey)\nEndpoint = 127.0.0.1:9\nAllowedIPs = fd6d:656d:6272:1::3/128, 100.64.0.3/32\n"

scenario() {
  echo "$1"
  for device in wg0 wg1; do
    ip address flush dev $device
    ip link set $device down
    ip link set $device mtu 1420 up
  done
}

# Runs the agent of wg0 until a file has a text: FILE TEXT
run_until() {
  local end=$((SECONDS + 60))
  : >agent.log
  JOIN_KEY=unused no_proxy=127.0.0.1 "$program" http://127.0.0.1:9 test wg0 127.0.0.1:51820 >>agent.log 2>&1 &
  until grep -qsF "$2" "$1"; do
    if [ $SECONDS -ge $end ] || ! kill -0 $! 2>/dev/null; then fail "$1 lacks '$2'"; break; fi
    sleep 0.05
  done
  kill $! 2>/dev/null || true
  wait $! || true
}

# Lets the agent save a mesh, and keeps its folder: FOLDER [IPV4-ADDRESS]
save_mesh() {
  local self='{"networks":[{"network":1,"addresses":["fd6d:656d:6272:1::0:2/96"'${2:+,\"$2\"}']}]}' service
  printf 'data: {"peers":[{"node":3,"networks":[{"network":1,"config":"%s"}]}],"removed":[],"cursor":"c","self":%s}\n\n' "$peer" "$self" >peers
  cat >nginx.conf <<EOF
daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
http {
  access_log off;
  server {
    listen 127.0.0.1:9; add_header Membership-Cluster test; add_header Membership-Node 2;
    location / { return 200 '{"network":1}'; }
    location /peers { root $PWD; default_type text/event-stream; }
  }
}
EOF
  nginx -p "$PWD" -c nginx.conf &
  service=$!
  run_until wg0.node/node.state AllowedIPs
  kill $service
  wait $service || true
  mv wg0.node "$1"
}

# Runs the agent until it has applied its saved mesh and tries to reach the service: [IPV4-ADDRESS]
apply() {
  rm -rf wg0.node
  cp -a "saved${1:+-ipv4}" wg0.node
  run_until agent.log 127.0.0.1:9
}

fail() { echo "  FAILED: $1"; sed 's/^/    /' agent.log; status=1; }
equal() { [ "$1" = "$2" ] || fail "expected '$1', but found '$2'"; }
has() { equal "$*" "$(ip -o address show dev wg0 scope global | awk '{ print $4 }' | LC_ALL=C sort | xargs)"; }
allows() { equal "$*" "$(wg show wg0 allowed-ips | cut -f 2 | xargs -n 1 | LC_ALL=C sort | xargs)"; }
logged() { grep -qF "$1" agent.log || fail "the log lacks '$1'"; }
add() { for address in "${@:2}"; do ip address add "$address" dev "$1"; done; }

save_mesh saved
save_mesh saved-ipv4 $ipv4

scenario "Stale mesh addresses are removed, and other addresses stay."
add wg0 100.64.0.7/10 $ipv4 100.64.0.8/10 fd6d:656d:6272:9::7/96 192.0.2.1/24 fd00:1::1/64
apply $ipv4
has $ipv4 192.0.2.1/24 fd00:1::1/64 $ipv6
apply
has 192.0.2.1/24 fd00:1::1/64 $ipv6
logged "Node 2 has the address"

for route in 100.64.0.0/10 100.100.0.0/24 100.0.0.0/8 "100.64.0.3 table 52"; do
  scenario "IPv4 is rejected if another interface routes $route."
  # shellcheck disable=SC2086
  ip route add $route dev wg1
  apply $ipv4
  has $ipv6
  allows fd6d:656d:6272:1::3/128
  logged "wg1 routes ${route%% *}"
done

scenario "Default routes and adjacent ranges do not conflict."
for route in default 0.0.0.0/1 100.128.0.0/10 100.63.255.255; do ip route add $route dev wg1; done
apply $ipv4
has $ipv4 $ipv6
allows 100.64.0.3/32 fd6d:656d:6272:1::3/128

scenario "The first of two interfaces keeps the range."
add wg0 $ipv4
add wg1 100.64.0.1/10
apply $ipv4
has $ipv4 $ipv6
logged "wg1 routes"

scenario "The second of two interfaces gives up the range."
add wg1 100.64.0.1/10
add wg0 $ipv4
apply $ipv4
has $ipv6

scenario "IPv4 works if the interface does not support IPv6."
ip link set wg0 mtu 1200 down
apply $ipv4
has $ipv4

scenario "IPv4 works if IPv6 is disabled."
echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6
apply $ipv4
has $ipv4
logged "IPv6 is disabled"
exit $status
