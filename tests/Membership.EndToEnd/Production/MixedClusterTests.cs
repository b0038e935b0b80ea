using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Membership.EndToEnd.Production;

/// <summary>A host needs nothing but the secret to join a cluster of servers.</summary>
[Trait("Category", "Slow")]
public sealed class MixedClusterTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_host_joins_a_server(bool isReader)
    {
        await using var replicas = HostedReplica.Cluster("a");
        replicas.StartAll("mixed", "--bootstrap");
        await replicas.AgreeAsync();

        var address = LoopbackPorts.Take(1)[0];
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(
        [
            "Membership:ClusterId=mixed", "Membership:ReplicaId=app", $"Membership:DataFolder={replicas.DataOf("app")}", $"Membership:Reader={isReader}",
            $"Registry:SecretFile={replicas.SecretFile}",
        ]);
        builder.Services.AddMembership(builder.Configuration).Configure<MembershipReplicaOptions>(options =>
        {
            HostedReplica.Shrink(options);
            options.Replicas.Add(new("a", replicas.PortsOf("a").Raft, replicas.PortsOf("a").Peer));
            options.Replicas.Add(new("app", address));
        });
        using var host = builder.Build();
        await host.StartAsync();

        await Tool.RunUntilOkAsync(() => replicas.RunAsync("cluster", isReader ? "add-reader" : "add", "app", $"{address}"));
        var membership = host.Services.GetRequiredService<IMembership>();
        await Wait.ForAsync(() => membership.RegisterNodeAsync(OldState.PublicKeyOf(1)), outcome => outcome.IsDone, "a write", () => replicas.Logs);
        await host.StopAsync();
    }
}
