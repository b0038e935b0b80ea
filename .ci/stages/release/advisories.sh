# shellcheck shell=bash
# A known vulnerability of a package is only a warning elsewhere, so that a new advisory breaks nobody's build.

check "advisories" dotnet restore --force --nologo -v q -p:AuditIsError=true
check "advisories of the browser tests" dotnet restore tests/Membership.Browser.Tests --force --nologo -v q -p:AuditIsError=true
check "advisories of the Kubernetes tests" dotnet restore tests/Membership.Kubernetes.Tests --force --nologo -v q -p:AuditIsError=true
