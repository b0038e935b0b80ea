# shellcheck shell=bash
# The slow tier of tests: many processes, traced system calls.

# Tests play clients in other languages by openssl and npm, and hold the writes of a replica by strace. They try the alerts by promtool, and run the
# manual's settings for nginx and Caddy, and its SQL table on PostgreSQL.
require openssl strace nginx pg_createcluster=postgresql
require_node
require_caddy

# Debian's package of promtool would also start a server, so the program is unpacked alone.
PATH=$PATH:$PWD/artifacts/promtool/usr/bin
mkdir -p artifacts/promtool
command -v promtool >/dev/null || (cd artifacts/promtool && apt_get download prometheus && dpkg -x prometheus_*.deb .) || echo "Not installed: promtool"

compile build

# The load of many tests takes all processor time that it gets, so more classes at once would only make each of them longer.
step "slow tier" tests --no-build --filter "Category=Slow&FullyQualifiedName!~SimulatorTests&FullyQualifiedName!~UpgradeTests" \
  -- xUnit.MaxParallelThreads=2
