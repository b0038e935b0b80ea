# shellcheck shell=bash
# The README's command: the build with all analyzers, and the first tier of tests.

step "dotnet test" tests

# "dotnet test" builds only what the tests reference, and the browser and Kubernetes tests are outside the solution.
step "analyze the other projects" dotnet build --nologo -v q
step "analyze the browser tests" dotnet build tests/Membership.Browser.Tests --no-dependencies --nologo -v q
step "Kubernetes manifest" tests tests/Membership.Kubernetes.Tests -p:BuildProjectReferences=false
