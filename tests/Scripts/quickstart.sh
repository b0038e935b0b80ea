#!/usr/bin/env bash
# Runs the sample Quickstart twice, and compares its output with Output.txt. The second run finds the state on disk. Needs the packages of `dotnet pack`.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

sample=samples/Quickstart
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
head -c 32 /dev/urandom >"$work/secret"
dotnet build "$sample" --nologo -v q
for _ in first second; do
  dotnet run --project "$sample" --no-build -- --Membership:DataFolder="$work/data" --Registry:SecretFile="$work/secret" --Logging:LogLevel:Default=None |
    diff "$sample/Output.txt" -
done
