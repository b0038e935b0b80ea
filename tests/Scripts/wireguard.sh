#!/usr/bin/env bash
# Three machines in network namespaces enrol with one key at the sample WebApplication, and reach each other through WireGuard.
# Then peer rules make them two laptops and a server. One laptop is suspended, resumed, moved to another address, and kicked.
# It then joins a second tenant's network, and so does machine 0, which must reach the right peer in each.
# Machine 0 first publishes an address at which it is not reachable, as behind NAT. Its peers must keep the endpoint that they have learned.
# Usage: tests/Scripts/wireguard.sh FOLDER-OF-THE-PUBLISHED-APPLICATION AGENT. Where the test cannot run, it prints the reason and exits with 77.
set -eu -o pipefail

. "$(dirname "$0")/namespaces.sh"
for program in wg ping curl; do command -v $program >/dev/null || cannot "$program is not installed"; done
require_root
enter_namespaces "$(realpath "${1:?name the folder}")" "$(realpath "${2:?name the agent}")"

# All processes, interfaces and files end with the namespaces.
mount -t tmpfs none /run || cannot "this account cannot mount a folder"
mkdir /run/work && cd /run/work
ip link set lo up
ip link add lan type bridge || cannot "the kernel has no bridges"
ip address add 192.0.2.100/24 dev lan
ip link set lan up
ip address add fd00::1/128 dev lo || cannot "the kernel has no IPv6"

machines=(0 1 2)
on() { ip netns exec "m$1" "${@:2}"; }
for m in "${machines[@]}"; do
  ip netns add m$m
  ip link add port$m type veth peer name eth0 netns m$m || cannot "the kernel has no veth pairs"
  ip link set port$m master lan up
  on $m ip address add 192.0.2.1$m/24 dev eth0
  on $m ip link set eth0 up
  on $m ip link add wg$m type wireguard 2>/dev/null || on $m wireguard-go wg$m >wireguard$m.log 2>&1 ||
    cannot "the kernel has no WireGuard, and wireguard-go does not start: $(tail -n 1 wireguard$m.log)"
done

# Waits until a command succeeds.
await() {
  local end=$((SECONDS + 120))
  until "${@:2}" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "Not seen: $1"; tail -n 20 ./*.log; exit 1; }
    sleep 0.2
  done
}

head -c 32 /dev/urandom >secret
echo "a-token-that-nobody-guesses" >tokens
chmod 600 secret tokens
cp "$1"/appsettings*.json .
replicas=(a b c)
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=registry -addext subjectAltName=IP:192.0.2.100 \
  -keyout host.key -out host.pem 2>/dev/null
for m in "${machines[@]}"; do
  "$1/WebApplication" --environment "${replicas[m]}" --Urls "http://127.0.0.1:231${m}0;https://192.0.2.100:231${m}0" --AllowedHosts '127.0.0.1;192.0.2.100' \
    --Kestrel:Certificates:Default:Path "$PWD/host.pem" --Kestrel:Certificates:Default:KeyPath "$PWD/host.key" \
    --Membership:Bootstrap=true --Signatures:Hosts:0 192.0.2.100 >replica$m.log 2>&1 &
done
for m in "${machines[@]}"; do await "replica $m is healthy" curl -fs --noproxy '*' "http://127.0.0.1:231${m}0/health"; done

admin() {
  curl -fsS --noproxy '*' --retry 30 --retry-delay 1 --retry-all-errors "http://127.0.0.1:23100/v1/$1" -H "Authorization: Bearer $(cat tokens)" \
    -H "Content-Type: application/json" -d "{\"idempotency_key\":\"$1-$(date +%s%N)\",$2}"
}
admin register_node '"public_key":"jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4="' >/dev/null
admin create_network '"node_id":1,"name":"office","enterprise":true,"join_rule":"invite"' >/dev/null
JOIN_KEY=$(admin create_join_key '"network_id":1,"enrols":true,"uses":3' | sed 's/.*"key":"\([^"]*\)".*/\1/')
export JOIN_KEY

# Each machine asks another replica. An agent that meets an election ends, and repeats its enrolment.
program=$2
agent() {
  echo $BASHPID >"agent$1.pid"
  exec ip netns exec "m$1" env no_proxy=192.0.2.100 SSL_CERT_FILE=host.pem "$program" "https://192.0.2.100:231${1}0" web "wg$1" "$(cat "endpoint$1")"
}
for m in "${machines[@]}"; do
  echo "192.0.2.$((m == 0 ? 99 : 10 + m)):51820" >endpoint$m
  until (agent $m); do sleep 1; done >>agent$m.log 2>&1 &
done

address_of() { sed -n 's/^Node .* has the address \(.*\)\/96$/\1/p' "agent$1.log" | tail -n 1; }
node_of() { sed -n 's/^Node \([0-9]*\) .*/\1/p' "agent$1.log" | tail -n 1; }
ipv4_of() { on "$1" ip -4 -o address show dev "wg$1" | sed 's/.* inet \([0-9.]*\)\/10 .*/\1/'; }
has_ipv4() { [ "$(ipv4_of "$1")" = "$2" ]; }
has_peers() { [ "$(on "$1" wg show "wg$1" peers | wc -l)" = "$2" ]; }
has_endpoint() { [[ $(on "$1" wg show "wg$1" endpoints) == *$2* ]]; }
reaches() { on "$1" ping -c 1 -W 1 "$(address_of "$2")"; }
reaches_ipv4() { on "$1" ping -c 1 -W 1 "$(ipv4_of "$2")"; }
for m in "${machines[@]}"; do await "machine $m has two peers" has_peers $m 2; done
for m in "${machines[@]}"; do
  for other in "${machines[@]}"; do [ $m = "$other" ] || await "machine $m reaches machine $other" reaches $m "$other"; done
done
echo "Three machines reach each other: $(for m in "${machines[@]}"; do address_of $m; done | xargs)"

member() { echo "\"network_id\":1,\"target_node_id\":$(node_of "$1")"; }
cut_off() { if reaches_ipv4 "$1" "$2" >/dev/null 2>&1; then echo "Machine $1 still reaches machine $2."; exit 1; fi; }
await "one laptop reaches the other one without rules" reaches_ipv4 0 2
tags=(laptop server laptop)
for m in "${machines[@]}"; do admin set_member_tags "$(member $m),\"tags\":[\"${tags[m]}\"]" >/dev/null; done
admin set_peer_rules '"network_id":1,"pairs":["laptop:server"]' >/dev/null
for m in 0 2; do
  await "laptop $m has one peer" has_peers $m 1
  await "laptop $m reaches the server" reaches_ipv4 $m 1
done
cut_off 0 2
echo "The laptops $(ipv4_of 0) and $(ipv4_of 2) reach the server $(ipv4_of 1), but not each other."

before=$(ipv4_of 2)
admin set_member_suspended "$(member 2),\"suspended\":true" >/dev/null
await "the suspended laptop has no peers" has_peers 2 0
await "the server has one peer" has_peers 1 1
cut_off 2 1
admin set_member_suspended "$(member 2),\"suspended\":false" >/dev/null
await "the server has two peers again" has_peers 1 2
await "the resumed laptop reaches the server" reaches_ipv4 2 1
has_ipv4 2 "$before" || { echo "The resumed laptop has the address $(ipv4_of 2) instead of $before."; exit 1; }
echo "The suspended laptop has lost its tunnel, and has the same address after it was resumed."

admin set_value "\"network_id\":1,\"node_id\":$(node_of 2),\"name\":\"wireguard.number\",\"text\":\"100.64.1.44\"" >/dev/null
await "the laptop has only its new address" has_ipv4 2 100.64.1.44
await "the server reaches the new address" reaches_ipv4 1 2
echo "The laptop and the server have followed the move to 100.64.1.44."

admin set_peer_rules '"network_id":1,"pairs":["*:*"]' >/dev/null
for m in 0 2; do await "machine $m has two peers again" has_peers $m 2; done
admin kick_member "$(member 2)" >/dev/null
await "machine 1 has one peer" has_peers 1 1
has_endpoint 1 192.0.2.10:51820 || { echo "Machine 1 has lost the endpoint that it had learned for machine 0."; exit 1; }
await "the kicked machine has no peers" has_peers 2 0
for m in 0 1; do
  await "machine $m has one peer" has_peers $m 1
  if reaches 2 $m >/dev/null 2>&1 || reaches $m 2 >/dev/null 2>&1; then echo "Machine $m still has a tunnel to the kicked machine."; exit 1; fi
  await "machine $m still reaches the other one" reaches $m $((1 - m))
done
echo "The kicked machine has lost its tunnels, and the others have kept theirs."

# Each network would give its first machine the same address, if it counted for itself.
admin create_network '"name":"shop","enterprise":true,"join_rule":"invite"' >/dev/null
for m in 2 0; do admin set_member "\"network_id\":2,\"target_node_id\":$(node_of $m),\"role\":\"member\"" >/dev/null; done
await "machine 0 has a peer in each network" has_peers 0 2
await "machine 2 has its new peer" has_peers 2 1
[ "$(for m in "${machines[@]}"; do ipv4_of $m; done | sort -u | wc -l)" = 3 ] || { echo "The machines don't have one address each."; exit 1; }
for m in 1 2; do
  await "machine 0 reaches machine $m" reaches_ipv4 0 $m
  on $m tee /proc/sys/net/ipv4/icmp_echo_ignore_all <<<1 >/dev/null
  cut_off 0 $m
  on $m tee /proc/sys/net/ipv4/icmp_echo_ignore_all <<<0 >/dev/null
done
cut_off 1 2
echo "Machine 0 at $(ipv4_of 0) reaches $(ipv4_of 1) in one network and $(ipv4_of 2) in the other. Only that peer replies, and they don't reach each other."

# Machine 0 moves, and sends no packet from which machine 1 could learn that.
echo 192.0.2.20:51820 >endpoint0
on 0 ip route add blackhole 192.0.2.11
kill "$(cat agent0.pid)"
await "machine 1 has the new endpoint of machine 0" has_endpoint 1 192.0.2.20:51820
echo "A learned endpoint has stayed until its machine published a new one."
