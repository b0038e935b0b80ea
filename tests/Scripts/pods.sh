#!/usr/bin/env bash
# Runs the pods of the Kubernetes manifest in network namespaces, with a name server of their own. Needs root, dnsmasq, and the tests as `dotnet build` leaves
# them. The arguments go to `dotnet test`.
set -eu
cd "$(dirname "$0")/../.."

# All processes end with this shell, and the host sees none of the addresses and mounts.
OWN_NAMESPACES=yes exec unshare --net --mount --pid --fork --kill-child --mount-proc \
  sh -c 'ip link set lo up && dotnet test tests/Membership.EndToEnd --nologo --no-build --filter Category=Pods "$@"' sh "$@"
