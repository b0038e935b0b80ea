# shellcheck shell=bash
# The README's command: the build with all analyzers, and the first tier of tests.

step "dotnet test" tests

# "dotnet test" builds only what the tests reference, and the browser tests are outside the solution.
step "analyze the other projects" dotnet build --nologo -v q
step "analyze the browser tests" dotnet build tests/Membership.Browser.Tests --no-dependencies --nologo -v q
