# shellcheck shell=bash
# The README's command: the build with all analyzers, and the first tier of tests.

step "dotnet test" tests
