using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Testing;

namespace Membership.Registry.Tests.Handlers;

/// <summary>The refusal in a full state names the voters that set the limit.</summary>
public sealed class FullStateTests
{
    [Fact]
    public async Task The_refusal_names_the_voter_with_the_lowest_limit()
    {
        string? lowest = null;
        await using var cluster = await MembershipTestCluster.StartAsync(
            3, new() { ConfigureReplica = options => options.StateBytesMax = options.ReplicaId == (lowest ??= options.ReplicaId) ? 1 << 20 : 8 << 20 });
        await Wait.UntilAsync(() => cluster.Leader.Replica.Engine.Store.Summary.Limit.BytesMax == 1 << 20, "the limit");
        var (node, text) = (await cluster.AddNodeAsync(), new string('x', 60_000));
        for (var i = 0; i < 20; i++) _ = await cluster.Client.SetValueAsync(node.Id, $"v{i}", text);

        // A replica does not wait long for the other voters.
        await Wait.ForAsync(
            () => cluster.Client.RegisterNodeAsync(cluster.NewKey().PublicKey),
            outcome => outcome is Rejected<NodeRegistration> { Code: Code.StateFull, Detail: { } detail }
                && detail.Contains($"StateBytesMax (--state-bytes) of voter {lowest},", StringComparison.Ordinal),
            "the name of the voter");
        Assert.Equal([1 << 20, 8 << 20, 8 << 20], (await cluster.Leader.Replica.ClusterStatusAsync()).Select(replica => replica.OwnStateBytesMax).Order());
    }

    [Fact]
    public void A_voter_that_does_not_answer_keeps_the_limit_down()
    {
        var warning = StateWarnings.OfSize(100, 100, [new("a", 200, IsSilent: false), new("b", null, IsSilent: true), new("c", 100, IsSilent: false)]);
        Assert.Contains("of the voters b (no response), c,", warning, StringComparison.Ordinal);
    }
}
