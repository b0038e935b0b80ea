#!/usr/bin/env bash
# Installs the server and the tool from packages, outside the checkout, and runs the README's commands for a trial, and then the drill. The trial uses fixed
# ports, so it gets a network of its own. Usage: tests/Scripts/trial.sh FOLDER-OF-PACKAGES
set -eu -o pipefail

. "$(dirname "$0")/namespaces.sh"
enter_namespaces "$(realpath "${1:?name the folder of the packages}")"

readme=$(realpath "$(dirname "$0")/../../README.md")
ip link set lo up
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/a user's folder"
cd "$work/a user's folder"
export HOME=$work DOTNET_CLI_HOME=$work DOTNET_NOLOGO=1 PATH=$work/.dotnet/tools:$PATH
DOTNET_ROOT=$(dirname "$(realpath "$(command -v dotnet)")")
export DOTNET_ROOT

# A block of the README's chapter.
block() { awk -v number="$1" '/^## / { here = $0 == "## Run a registry" } here && /^```/ { fences++; next } here && fences == 2 * number - 1' "$readme"; }

start() {
  # The background job may truncate the log too late, and the wait would then find the line of the previous start.
  : >log
  $(block 1 | grep '^membership-server') >log 2>&1 &
  timeout 60 bash -c "until grep -q '^membership health' log; do kill -0 $! || exit 1; sleep 0.1; done" || { cat log; exit 1; }
  eval "$(grep '^export \|^membership ' log)"
}

block 1 | grep '^dotnet tool install' | sed "s#artifacts/packages#$1#" | bash -e
start
block 2 | bash -e | tee listed
grep -q 'member' listed
curl --fail --silent --output /dev/null "$(sed -n 's/^Sign in to the dashboard: //p' log)"
[ "$(curl --silent --output /dev/null --write-out '%{http_code}' http://127.0.0.1:8080/)" = 401 ]
curl --fail --silent -H "Authorization: Bearer $(cat "$MEMBERSHIP_TOKEN_FILE")" -X POST http://127.0.0.1:8081/v1/list_networks | grep -q '"ops"'

# The second start finds the data, the secret and the token.
kill $! && wait $!
start
membership member list ops | grep -q owner
echo "The trial works."

kill $! && wait $!
"$(dirname "$readme")/tests/Scripts/drill.sh" "$(command -v membership-server)" "$(command -v membership)"
