using System.Threading.Channels;
using Membership.Client;
using Membership.Queries;
using Membership.Replication;
using Membership.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>Hosts whose replica is one of a test cluster.</summary>
public sealed class TestHostTests
{
    private readonly Channel<string> _seen = Channel.CreateUnbounded<string>();

    [Fact]
    public async Task A_host_needs_no_files_and_keeps_the_options_of_its_registry()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        cluster.FailNextChange(ChangeFailure.Overloaded);
        using (var host = await StartAsync(services => services.UseMembershipTestCluster(cluster)))
        {
            var services = host.Services;
            Assert.Same(cluster.Leader.Replica, services.GetRequiredService<MembershipReplica>());
            Assert.Same(cluster.Time, services.GetRequiredService<TimeProvider>());
            Assert.Equal(DirectoryAccess.Open, services.GetRequiredService<IOptions<RegistryOptions>>().Value.DirectoryAccess);
            Assert.Equal(HealthStatus.Healthy, (await services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status);

            // The subscription has stored its cursor, and has left the planned failure to the application.
            var node = await cluster.AddNodeAsync();
            await SeeAsync("r1 leads", "r1: node.registered");
            var admin = services.GetRequiredService<IMembership>().As(ClientIdentity.AdminToken(MembershipTestCluster.AdminToken));
            Assert.Equal(Code.Overloaded, (await admin.SetTaskExecAsync(node, true)).Code);
            Assert.Equal(Code.Ok, (await admin.SetTaskExecAsync(node, true)).Code);
            await host.StopAsync();
        }

        Assert.Equal(2u, (await cluster.AddNodeAsync()).Id.Value);
    }

    [Fact]
    public async Task A_proof_of_enrolment_without_a_given_time_ages_only_by_later_advances()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        using var host = await StartAsync(services => services.UseMembershipTestCluster(cluster));
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = await cluster.AddNodeAsync(), Name = "ops" })).Require().Network;
        var key = (await cluster.Client.CreateJoinKeyAsync(network, new() { Enrols = true, Uses = NewJoinKey.Unlimited })).Require().Key;
        var id = cluster.Leader.Replica.ClusterId;

        foreach (var client in new[] { cluster.Client, host.Services.GetRequiredService<IMembership>() })
        {
            var earlier = Enrolment.Create(cluster.NewKey(), key, id);
            await cluster.AdvanceAsync(TimeSpan.FromHours(1));

            Assert.Equal(Code.Ok, await EnrolAsync(client, Enrolment.Create(cluster.NewKey(), key, id)));
            Assert.Equal(Code.RequestExpired, await EnrolAsync(client, earlier));
            Assert.Equal(Code.RequestExpired, await EnrolAsync(client, Enrolment.Create(cluster.NewKey(), key, id, DateTimeOffset.UtcNow)));
        }

        await host.StopAsync();

        static async Task<Code?> EnrolAsync(IMembership client, Enrolment enrolment)
        {
            var change = new Transaction();
            change.EnrolNode(enrolment);
            return (await client.RunTransactionAsync(change)).Code;
        }
    }

    [Fact]
    public async Task Jobs_and_subscriptions_move_to_the_host_of_the_next_leader()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var (old, followers) = (cluster.Leader, cluster.Followers);
        using var first = await StartAsync(services => services.UseMembershipTestCluster(cluster));
        using var second = await StartAsync(services => services.UseMembershipTestReplica(followers[0]));
        using var third = await StartAsync(services => services.UseMembershipTestReplica(followers[1]));
        await SeeAsync($"{old} leads");

        await old.KillAsync();
        var node = await cluster.AddNodeAsync();
        await SeeAsync($"{cluster.Leader} leads", $"{cluster.Leader}: node.registered");
        var dead = await Assert.ThrowsAsync<InvalidOperationException>(() => first.Services.GetRequiredService<IMembership>().GetNodeAsync(node));
        Assert.Contains($"Replica {old} of this host was killed.", dead.Message, StringComparison.Ordinal);
        await Task.WhenAll(first.StopAsync(), second.StopAsync(), third.StopAsync());
    }

    [Fact]
    public async Task A_call_before_AddMembership_is_refused()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseMembershipTestCluster(cluster).AddMembership(builder.Configuration);
        using var host = builder.Build();
        Assert.Contains("after AddMembership", (await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync())).Message, StringComparison.Ordinal);
    }

    private async Task<IHost> StartAsync(Action<IServiceCollection> replace)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Membership:Tls:CertificateFile"] = "missing.pem",
            ["Registry:SecretFile"] = "missing",
            ["Registry:AdminTokensFile"] = "missing",
            ["Registry:EndPoint"] = "not an address",
            ["Registry:DirectoryAccess"] = "open",
        });
        builder.Services.AddSingleton(_seen).AddMembership(builder.Configuration).AddMembershipSubscription<Work>("events").AddMembershipLeaderJob<Work>("job");
        replace(builder.Services);
        var host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private async Task SeeAsync(params string[] lines)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        for (var left = lines.ToHashSet(); left.Count > 0;) left.Remove(await _seen.Reader.ReadAsync(limit.Token));
    }

    private sealed class Work(Channel<string> seen, IOptions<MembershipReplicaOptions> options) : ISubscriber, ILeaderJob
    {
        public Task RunAsync(Leadership leadership) => seen.Writer.WriteAsync($"{options.Value.ReplicaId} leads").AsTask();

        public Task HandleAsync(Delivery delivery, CancellationToken cancel) =>
            seen.Writer.WriteAsync($"{options.Value.ReplicaId}: {delivery.Event.Action}", cancel).AsTask();

        public Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel) => Task.CompletedTask;
    }
}
