#!/usr/bin/env bash
# Runs the sample Quickstart, and compares its output with Output.txt. Outside development it must refuse to start. Needs the packages of `dotnet pack`.
set -eu -o pipefail
cd "$(dirname "$0")/../.."

sample=samples/Quickstart
dotnet build "$sample" --nologo -v q
dotnet run --project "$sample" --no-build -v q -- --Logging:LogLevel:Default=None | diff "$sample/Output.txt" -
refusal=$(dotnet run --project "$sample" --no-build --no-launch-profile 2>&1) && exit 1
grep -q "works only in the environment Development" <<<"$refusal"
