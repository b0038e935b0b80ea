#!/usr/bin/env bash
# Plays the bad day of a fleet: bad-day.sh FOLDER-OF-THE-PUBLISHED-APPLICATION PROGRAM [MACHINES [SECONDS]]. See tests/Programs/Membership.BadDay/DESIGN.md.
# Where the test cannot run, it prints the reason and exits with 77.
set -eu -o pipefail

. "$(dirname "$0")/namespaces.sh"
command -v nginx >/dev/null || cannot "nginx is not installed"
enter_namespaces "$(realpath "${1:?name the folder}")" "$(realpath "${2:?name the program}")" "${3:-1000}" "${4:-1200}"

# Five new processes share the processors, and profile-guided compilation would take a third of them in the first minutes.
export DOTNET_TieredPGO=0

ip link set lo up
ulimit -n "$(ulimit -Hn)"
umask 077
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$2" "$1" "$3" "$4" || { grep -hE -A 2 ' (warn|fail|crit):' host*.log | tail -n 60; tail -n 5 nginx.log; exit 1; }
