# shellcheck shell=bash disable=SC2154
# Hostile requests and the isolation of callers, with new seeds and large sizes, and quiet streams behind the proxies.

require nginx=nginx-light
require_caddy

. tests/Scripts/suites.sh
try_suites "${registry_suites[@]}"
