#!/usr/bin/env bash
# Enrols a small fleet with the hosts and agents of a release, and writes its backup. InventoryProperties starts from it.
# Usage: record-fleet.sh COMMIT FILE
set -euo pipefail

root=$(git -C "$(dirname "$0")" rev-parse --show-toplevel)
commit=${1:?Usage: record-fleet.sh COMMIT FILE}
at=$root/artifacts/recorders/$commit
mkdir -p "$at/fleet"
git -C "$root" archive "$commit" | tar -x -C "$at"
cat > "$at/fleet/Program.cs" <<'END'
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Membership;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Testing;
using Membership.Web;

await using var cluster = await MembershipTestCluster.StartAsync(1);
var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
builder.Logging.ClearProviders();
builder.Services.UseMembershipTestReplica(cluster.Leader).AddAuthentication().AddNodeSignatures();
await using var web = builder.Build();
web.MapMembershipMachines(new() { AddressRange = IPNetwork.Parse("10.8.0.0/24") });
await web.StartAsync();

List<NetworkId> networks = [];
foreach (var name in new[] { "red", "blue", "green" })
    networks.Add((await cluster.Client.CreateNetworkAsync(new() { Name = name, Enterprise = true })).Require().Network);

// Each network counts from 1, so machine 0 sees two addresses twice. Machine 5 waits for approval.
foreach (var (machine, network) in new[] { (0, 0), (1, 0), (2, 0), (3, 1), (4, 1), (0, 1), (5, 2) })
{
    var joinKey = (await cluster.Client.CreateJoinKeyAsync(networks[network], new() { Enrols = true, RequiresApproval = machine == 5 })).Require().Key;
    using var key = NodeKey.FromSeed(SHA256.HashData(Encoding.UTF8.GetBytes($"machine-{machine}")));
    await using var client = new MachineClient(key, new() { Hosts = [new(web.Urls.Single())], JoinKey = joinKey });
    await client.ReadChangesAsync().FirstAsync(state => state.Networks.Any(own => own.Network == networks[network]));
}

Membership.Replication.Offline.Backup.Write(await cluster.ReadAsync(), args[0]);
END
cat > "$at/fleet/Fleet.csproj" <<'END'
<Project Sdk="Microsoft.NET.Sdk.Web">
  <!-- Backups are internal, and visible to an assembly of this name. -->
  <PropertyGroup><AssemblyName>Membership.Tests</AssemblyName></PropertyGroup>
  <ItemGroup>
    <ProjectReference Include="../src/Membership.Testing/Membership.Testing.csproj" />
    <ProjectReference Include="../src/Membership.Web/Membership.Web.csproj" />
  </ItemGroup>
</Project>
END
dotnet build "$at/fleet" --nologo -v q -p:RunAnalyzers=false -p:TreatWarningsAsErrors=false -p:NuGetAudit=false -o "$at/fleet-program"
dotnet "$at/fleet-program/Membership.Tests.dll" "${2:?Usage: record-fleet.sh COMMIT FILE}"
