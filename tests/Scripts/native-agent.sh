#!/usr/bin/env bash
# Publishes the sample WireGuardAgent with Native AOT, from the packages and outside the checkout. Any trimming or AOT warning is an error.
# Usage: tests/Scripts/native-agent.sh FOLDER-OF-PACKAGES OUTPUT-FOLDER
set -eu -o pipefail

sample=$(realpath "$(dirname "$0")/../../samples/WireGuardAgent")
feed=$(realpath "$1")
output=$(realpath -m "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/WireGuardAgent"
cd "$work/WireGuardAgent"

dotnet new console --aot --no-restore --no-update-check
cp "$sample"/*.cs .
dotnet add package Membership.Client --no-restore --version "$(dotnet msbuild "$sample" -getProperty:Version)"

# An empty cache cannot hold earlier packages with the same version.
NUGET_PACKAGES=$work/cache dotnet publish --nologo -v q -o "$output" -p:RestoreAdditionalProjectSources="$feed" -p:TreatWarningsAsErrors=true
