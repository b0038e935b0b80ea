#!/usr/bin/env bash
# An operator's worst day with programs as users get them: back up, lose the folder, restore, recover and move. The drill uses fixed ports, so it gets a
# network of its own. Usage: tests/Scripts/drill.sh SERVER TOOL
set -eu -o pipefail

. "$(dirname "$0")/namespaces.sh"
enter_namespaces "$(realpath "${1:?name the server}")" "$(realpath "${2:?name the tool}")"

server=$1 tool=$2
ip link set lo up
work=$(mktemp -d)
trap '[ $? = 0 ] || cat log; rm -rf "$work"' EXIT
cd "$work"
touch log
export MEMBERSHIP_ENDPOINTS=127.0.0.1:7001 MEMBERSHIP_TOKEN_FILE=membership-dev/tokens
ask() { "$tool" "$@" --timeout 2m; }

start() {
  : >log
  "$server" --dev "$@" >>log 2>&1 &
  timeout 120 bash -c "until grep -q '^membership health' log; do kill -0 $! || exit 1; sleep 0.1; done"
}

stop() { kill $! && wait $!; }

# Checks that the cluster has the network of the step before, and adds one. Arguments: the two names.
continue_after() { ask network get "$1" && ask network create "$2" --owner @alice; } >/dev/null

# A newer runtime hides a library that the folder lacks, so the drill alone would not find it.
for list in "$(dirname "$tool")"/*.deps.json; do
  [ -f "$list" ] || continue
  for library in $(grep -o '"lib/[^"]*\.dll"' "$list" | tr -d '"'); do
    [ -f "$(dirname "$tool")/${library##*/}" ] || { echo "$list names ${library##*/}, which is missing"; exit 1; }
  done
done

start
ask node register --external-id alice --public-key jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4= >/dev/null
ask network create saved --owner @alice >/dev/null
ask snapshot save backup >/dev/null
stop
rm -r membership-dev/data

"$tool" snapshot restore backup --data data --cluster-id restored --replica-id dev --replicas dev=127.0.0.1:7002 --secret-file membership-dev/secret >/dev/null
start --cluster restored --data data
continue_after saved restored
stop

"$tool" recover --force-new-cluster --data data --cluster-id recovered --yes >/dev/null
start --cluster recovered --data data
continue_after restored recovered
stop

"$tool" cluster move --data data --replicas dev=127.0.0.2:7002 >/dev/null
start --cluster recovered --data data --replicas dev=127.0.0.2:7002
continue_after recovered moved
stop
echo "The drill works with $tool."
