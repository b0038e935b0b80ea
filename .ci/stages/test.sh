# shellcheck shell=bash
# The README's command with all analyzers, then the extended tier and the Kubernetes manifest.

step "dotnet test" tests
step "extended tier" tests --no-build -p:Extended=true

# "dotnet test" builds only what the tests reference, and the browser and Kubernetes tests are outside the solution.
step "analyze the other projects" dotnet build --nologo -v q
step "analyze the browser tests" dotnet build tests/Membership.Browser.Tests --no-dependencies --nologo -v q
step "Kubernetes manifest" tests tests/Membership.Kubernetes.Tests -p:BuildProjectReferences=false
