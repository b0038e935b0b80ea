# shellcheck shell=bash
# The manual and the API reference as a site. A broken link or reference is an error.

check "site" src/site/build.sh
