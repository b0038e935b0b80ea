# shellcheck shell=bash
# The checks of native programs. A stage reads this file in the root of the checkout.

# Installs what a native build and its tests need, and builds the tests. Fails without a C compiler.
prepare_native() {
  require gcc curl openssl chromium fc-list=fontconfig
  [ -f /usr/include/stdio.h ] || require libc6-dev
  for project in EndToEnd Cluster.Tests; do compile build "tests/Membership.$project" || exit; done
  rm -rf artifacts/native
  command -v gcc >/dev/null || command -v clang >/dev/null
}

# A native program has no unused code, so these tests run every kind of command at the server in MEMBERSHIP_SERVER.
try_native_server() {
  local classes=(Commands.NetworkTests Files.OfflineTests Page.LeaderDeathTests Page.PageTests Replica.HttpTests Replica.ListenerTests Replica.LogTests)
  step "native programs" tests tests/Membership.EndToEnd --no-build --filter "Category=Native$(printf '|FullyQualifiedName~%s' "${classes[@]}")"
  step "telemetry of the native server" tests tests/Membership.Cluster.Tests --no-build --filter "FullyQualifiedName~SampleTelemetryTests"
}
