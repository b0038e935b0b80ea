#!/usr/bin/env bash
# Applies golden logs with the state machine of a release, and writes its outcomes, events and digests into the files.
# Usage: record-log.sh COMMIT FILE...
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
root=$(git -C "$here" rev-parse --show-toplevel)
commit=${1:?Usage: record-log.sh COMMIT FILE...}
shift
at=$root/artifacts/recorders/$commit
mkdir -p "$at/recorder"
git -C "$root" archive "$commit" | tar -x -C "$at"
cp -p "$here/LogTranscript.cs" "$at/recorder"
cat > "$at/recorder/Program.cs" <<'END'
foreach (var file in args) File.WriteAllLines(file, new Membership.Tests.Golden.LogTranscript().Replay(File.ReadAllLines(file)).ToList());
END
cat > "$at/recorder/Recorder.csproj" <<'END'
<Project Sdk="Microsoft.NET.Sdk">
  <!-- The state machine is internal, and visible to an assembly of this name. -->
  <PropertyGroup><OutputType>Exe</OutputType><AssemblyName>Membership.Tests</AssemblyName></PropertyGroup>
  <ItemGroup><ProjectReference Include="../src/Membership/Membership.csproj" /></ItemGroup>
</Project>
END
dotnet build "$at/recorder" --nologo -v q -c Release -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false -p:NuGetAudit=false -o "$at/program"
dotnet "$at/program/Membership.Tests.dll" "$@"
