# shellcheck shell=bash
# The second tier of tests: many processes, a browser, traced system calls.

# Tests play a client in another language by openssl, hold a replica's writes by strace, complete a command line in fish, and try the alerts by promtool.
require openssl strace chromium fc-list=fontconfig fish

# Debian's package of promtool would also start a server, so the program is unpacked alone.
PATH=$PATH:$PWD/artifacts/promtool/usr/bin
mkdir -p artifacts/promtool
command -v promtool >/dev/null || (cd artifacts/promtool && apt_get download prometheus && dpkg -x prometheus_*.deb .) || echo "Not installed: promtool"

compile build
step "second tier" tests --no-build --filter "Category=Slow&FullyQualifiedName!~SimulatorTests&FullyQualifiedName!~RollingUpgradeTests"
