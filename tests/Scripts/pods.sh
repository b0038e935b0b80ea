#!/usr/bin/env bash
# Runs the pods of the Kubernetes manifest in network namespaces, with a name server of their own. Needs root, dnsmasq, and a build of
# tests/Membership.Kubernetes.Tests. The arguments go to `dotnet test`.
set -eu
. "$(dirname "$0")/namespaces.sh"
require_root
enter_namespaces "$@"

cd "$(dirname "$0")/../.."
ip link set lo up
dotnet test tests/Membership.Kubernetes.Tests --nologo --no-build --filter Category=Pods "$@"
