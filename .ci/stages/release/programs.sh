# shellcheck shell=bash disable=SC2154
# The long tests of the server and the tool: the page in a browser, shell completion, pipes, readers and the front for Pilot.

require chromium fc-list=fontconfig fish

compile build tests/Membership.Browser.Tests -c Release
. tests/Scripts/suites.sh
try_suites "${programs_suites[@]}"
