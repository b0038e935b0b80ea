#!/usr/bin/env bash
# Measures ten readers behind slow links that lose packets: see tests/Programs/Membership.DistantReaders/DESIGN.md.
# Without root or TUN devices, it exits with 77.
# Usage: tests/Scripts/distant-readers.sh [--no-build] [star] [tree] [chain]
# The exit code is 1 after a wrong result. A high lag is only printed.
set -eu
cd "$(dirname "$0")/../.."
project=tests/Programs/Membership.DistantReaders

if ! unshare --net ip tuntap add mode tun 2>/dev/null; then
  echo "Skipped: the distant readers need root, /dev/net/tun, unshare and ip."
  exit 77
fi

if [ "${1:-}" = --no-build ]; then shift; else dotnet build "$project" -c Release --nologo -v q -clp:ErrorsOnly; fi
if [ $# = 0 ]; then set -- star tree chain; fi
tcp=${MEMBERSHIP_TCP:-$(cat /proc/sys/net/ipv4/tcp_congestion_control)}
status=0
for shape; do
  # All processes end with the program, and the host sees none of the devices.
  unshare --net --mount --pid --fork --kill-child --mount-proc sh -c 'mount -t sysfs none /sys && exec "$@"' sh \
    "$project/bin/Release/net11.0/Membership.DistantReaders" "$shape" "$tcp" "${MEMBERSHIP_VALUE_BYTES:-100}" "${MEMBERSHIP_SECONDS:-30}" || status=1
done
exit "$status"
