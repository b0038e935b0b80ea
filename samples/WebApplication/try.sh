#!/usr/bin/env bash
# Starts three processes of the published application in FOLDER, sends requests, kills one process and sends requests to the others: try.sh FOLDER
set -eu -o pipefail
cd "$1"
rm -rf data
umask 077
head -c 32 /dev/urandom >secret
echo "a-token-that-nobody-guesses" >tokens

declare -A started
end() { kill "${started[@]}" 2>/dev/null && wait "${started[@]}" 2>/dev/null || true; }
trap end EXIT
for replica in a b c; do
  OperatorToken=a-token-of-an-operator ./WebApplication --environment $replica --Membership:Bootstrap=true --HostLifetime 00:00:15 >$replica.log 2>&1 &
  started[$replica]=$!
done

# Sends a request to replica 0, 1 or 2, and repeats it until the replica serves.
ask() { curl -fs --max-time 30 --retry 60 --retry-delay 1 --retry-all-errors "http://127.0.0.1:231$1$2" "${@:3}"; }
expect() {
  local answer
  answer=$(ask "${@:2}") && grep -qF "$1" <<<"$answer" || { echo "$3 of replica $2 has no '$1': $answer"; tail -n 20 ./*.log; exit 1; }
}

bearer="Authorization: Bearer $(cat tokens)"
operator="Authorization: Bearer a-token-of-an-operator"
for replica in 0 1 2; do expect Healthy $replica 0/health; done
json="Content-Type: application/json"
host() { echo "{\"key\":\"$1\",\"name\":\"$2\",\"address\":\"192.0.2.1:$3\",\"secret\":\"secret of $2\"}"; }
refused() {
  local status
  status=$(curl -s --max-time 40 -o /dev/null -w '%{http_code}' "http://127.0.0.1:231$2$3" "${@:4}")
  [ "$status" = "$1" ] || { echo "$3 of replica $2 has the status $status, not $1"; exit 1; }
}
received() {
  for _ in {1..90}; do grep -q "^received .*$1" a.log && return; sleep 1; done
  echo "The webhook has not received $1"
  exit 1
}

gate=jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4= desk=W8ILsx+V7DDARHlA472vO1cy8ryzSJRLzRY61rxqXfQ=
refused 401 0 0/hosts -H "$json" -d "$(host $gate gate 1)"
expect '"node":1' 0 0/hosts -H "$operator" -H "$json" -d "$(host $gate gate 1)"
refused 409 1 0/hosts -H "$operator" -H "$json" -d "$(host $desk gate 2)"
expect '"node":2' 1 0/hosts -H "$operator" -H "$json" -d "$(host $desk desk 2)"
refused 404 2 0/peers/gate -H "Node-Secret: secret of desk"
refused 404 2 0/teams -H "$operator" -H "$json" -d '{"name":"red","owner":1,"members":[2,9]}'
for replica in 2 0; do
  expect '"network":1' $replica 0/teams -H "$operator" -H "$json" -H "Idempotency-Key: 0f8fad5b-d9cb-469f-a165-70867728950e" \
    -d '{"name":"red","owner":1,"members":[2]}'
done
expect '"address":"192.0.2.1:1"' 1 0/peers/gate -H "Node-Secret: secret of desk"
admin() { expect "$1_ok" 0 "0/v1/$1" -H "$bearer" -H "$json" -d "$2"; }
admin set_peer_rules '{"network_id":1,"pairs":["laptop:server"]}'
refused 404 1 0/peers/gate -H "Node-Secret: secret of desk"
admin set_peer_rules '{"network_id":1,"pairs":["*:*"]}'
admin set_node_suspended '{"node_id":1,"suspended":true}'
refused 404 2 0/peers/gate -H "Node-Secret: secret of desk"
admin set_node_suspended '{"node_id":1,"suspended":false}'
expect '"address":"192.0.2.1:1"' 2 0/peers/gate -H "Node-Secret: secret of desk"
refused 401 1 0/peers/gate -H "Node-Secret: a guess"
refused 401 1 0/networks/1/wireguard
refused 204 1 0/me/address -X PUT -H "$json" -H "Node-Secret: secret of desk" -d '{"address":"192.0.2.2:2"}'
expect '"node":2' 1 0/nodes/W8ILsx-V7DDARHlA472vO1cy8ryzSJRLzRY61rxqXfQ -H "$operator" -X PUT
expect '"network_id":2' 2 0/v1/create_network -H "$bearer" -H "$json" -d '{"node_id":1,"name":"ops","join_rule":"invite","enterprise":true}'
{ kill -KILL "${started[c]}" && wait "${started[c]}"; } 2>/dev/null || true
unset "started[c]"
expect '"code":"ok"' 0 0/networks/2/members/2 -H "$operator" -X PUT
expect '"address":"2:0002.0000.0002"' 1 0/networks/2/members -H "$operator"
expect '"/create_network"' 0 0/v1/openapi.json
expect membership_raft_leader 1 0/metrics
expect '<title>Membership</title>' 0 0/membership/ -u "operator:$(cat tokens)"
received '"network.joined".*"network_id":2'
received node.deregistered
echo "All requests were answered, also after one process was killed."
