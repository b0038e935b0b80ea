#!/usr/bin/env bash
# Replaces the pods of kubernetes.yaml one at a time, and never stops a voter while another one is down. You can interrupt it and run it again.
set -eu -o pipefail

k() { kubectl -n membership "$@"; }
readiness() { k get pod "$1" --ignore-not-found -o jsonpath='{.metadata.uid} {.status.conditions[?(@.type=="Ready")].status}'; }

# The cluster notices a lost voter sooner than Kubernetes does.
is_healthy() {
  k exec "$1" -- membership health --endpoints "$1.replicas.membership.svc:7001" \
    --token-file /run/membership/tokens --tls-authority /run/membership/ca.pem >/dev/null
}

# Unlike a deletion, an eviction respects the disruption budget.
evict() {
  k create --raw "/api/v1/namespaces/membership/pods/$1/eviction" -f - >/dev/null <<<"{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}"
}

count=$(k get statefulset membership -o jsonpath='{.spec.replicas}')
for ((number = count - 1; number >= 0; number--)); do
  pod=membership-$number
  former=$(readiness "$pod")
  until is_healthy "$pod" && evict "$pod"; do
    echo "$pod waits until all voters are healthy" >&2
    sleep 5
  done
  until now=$(readiness "$pod") && [[ $now == *" True" && ${now% *} != "${former% *}" ]]; do sleep 2; done
  echo "$pod is replaced"

  # Name servers keep the former address of a pod for up to 30 s.
  [ "$number" = 0 ] || sleep 35
done
