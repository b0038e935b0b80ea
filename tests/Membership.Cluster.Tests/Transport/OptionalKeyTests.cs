using System.Security.Cryptography;
using Membership.Replication;
using Membership.State;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Transport;

/// <summary>A host proves its secret without requiring it, so it can share a cluster with servers or with older hosts, which have no key.</summary>
[Trait("Category", "Extended")]
public sealed class OptionalKeyTests(ITestOutputHelper output)
{
    private static readonly byte[] Key = RandomNumberGenerator.GetBytes(32);
    private static readonly byte[] OtherKey = RandomNumberGenerator.GetBytes(32);

    [Theory]
    [InlineData("host", "server")]
    [InlineData("server", "host")]
    [InlineData("host", "keyless")]
    [InlineData("keyless", "host")]
    public async Task Mixed_replicas_reach_the_newest_state_version_and_reconnect(string first, string others)
    {
        await using var group = new ReplicaGroup(output, 3);
        group.Configure = options => SetKey(options, options.ReplicaId is "r1" or "far" ? first : others, Key);
        await group.FoundAsync();
        await group.UntilAsync(() => group.Running.All(replica => replica.Status.StateVersion == MembershipState.NewestVersion), "the newest version");

        await group.StopAsync("r1");
        await group.LeaderAsync();
        await group.AddReaderAsync("far");
        await group.StartAsync("r1");
        await group.UntilAsync(() => group.Running.All(replica => replica.Status.Leader is not null), "all to reach the leader");
        Assert.DoesNotContain(group.Log.Events, entry => entry.Id is 194 or 196);
    }

    [Theory]
    [InlineData("server", "host")]
    [InlineData("server", "server")]
    [InlineData("host", "server")]
    [InlineData("host", "host")]
    public async Task Both_replicas_log_a_mismatch(string voter, string reader)
    {
        await using var group = new ReplicaGroup(output, 1) { Configure = options => SetKey(options, voter, Key) };
        await group.StartAllAsync();
        await group.UntilAsync(() => group["r1"].Status.StateVersion == MembershipState.NewestVersion, "the newest version");
        group.Configure = options => SetKey(options, reader, OtherKey);
        await group["r1"].AddReaderAsync(group.NewReader("far"));
        await group.StartAsync("far");

        await LoggedAsync("r1", "different keys");
        await LoggedAsync("far", "different keys");
        if (voter != "server") return;
        await LoggedAsync("r1", "does not prove");
        Assert.Equal(0, group["far"].Status.AppliedIndex);

        Task LoggedAsync(string id, string text) =>
            group.UntilAsync(() => group.Log.Events.Any(entry => entry.Replica == id && entry.Message.Contains(text, StringComparison.Ordinal)), text);
    }

    private static void SetKey(MembershipReplicaOptions options, string kind, byte[] key)
    {
        options.PeerKey = kind == "server" ? key : null;
        if (kind == "host") options.OptionalPeerKeys = (key, default);
    }
}
