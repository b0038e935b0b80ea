#!/usr/bin/env bash
# Starts a trial server, checks its OpenAPI document, generates the types, and runs the client. Needs Node.js 26 or later, and curl.
# The arguments are the command that starts the server. PORT is the first of four free ports.
set -eu -o pipefail

here=$(realpath "$(dirname "$0")")
port=${PORT:-23140}
work=$(mktemp -d)
[ $# -gt 0 ] || set -- dotnet run --project "$here/../../src/Membership.Server" --
(cd "$work" && exec "$@" --dev --http "$port" --page "$((port + 1))" --listen-wire "127.0.0.1:$((port + 2))" --replicas "dev=127.0.0.1:$((port + 3))" >log 2>&1) &
server=$!
trap 'kill "$server"; wait; rm -rf "$work"' EXIT

cd "$here"
export REGISTRY_URL=http://127.0.0.1:$port/v1 MEMBERSHIP_TOKEN_FILE=$work/membership-dev/tokens REDOCLY_TELEMETRY=off REDOCLY_SUPPRESS_UPDATE_NOTICE=true
npm ci --no-audit --no-fund
curl --fail --silent --retry 180 --retry-delay 1 --retry-connrefused --output openapi.json "$REGISTRY_URL/openapi.json" || { cat "$work/log"; exit 1; }
npm run lint
npm run build
npm start
