using System.Security.Cryptography;
using Membership.Protocol.Signing;
using Membership.Replication;
using Xunit;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>Creates proposals.</summary>
internal static class Registrations
{
    /// <summary>Returns a new valid key. Half of all random keys are valid, and the check is cheaper than a key pair.</summary>
    public static PublicKey NewKey()
    {
        Span<byte> bytes = stackalloc byte[PublicKey.Length];
        do RandomNumberGenerator.Fill(bytes);
        while (!KeyValidity.IsValid(bytes));
        return new(bytes);
    }

    /// <summary>Returns a change that takes about this many bytes in the log. The state refuses it, because its network does not exist.</summary>
    public static RunTransaction Ballast(int bytes) => new(
        [.. new byte[bytes].Chunk(60_000).Select(part => new TransactionStep(new SetValue(new NetworkId(60_000), "b", ValueContent.FromBytes(part))))]);

    /// <summary>Returns the registration of a new key by an admin, which always succeeds.</summary>
    public static RegisterNode New() => new(NewKey());

    /// <summary>Returns a registration with the given request id.</summary>
    public static Proposal New(ulong client, ulong sequence) =>
        new(new RequestId(client, sequence), default, Actor.Admin(), New());

    public static Task<Outcome> RegisterAsync(this MembershipReplica replica) => replica.ProposeAsync(New(), Actor.Admin());

    /// <summary>Restarts a replica that is far behind, and returns when it has caught up by a snapshot.</summary>
    public static async Task<MembershipReplica> StartByInstallAsync(this ReplicaGroup group, string id)
    {
        var revision = (await group.LeaderAsync()).Status.Revision;
        var replica = await group.StartAsync(id, bootstrap: false);
        await group.AgreeAsync(revision);
        await Wait.UntilAsync(
            () => group.Log.Events.Any(one => one.Replica == id && one.Message.StartsWith("Installed the snapshot", StringComparison.Ordinal)), "the install");
        return replica;
    }

    /// <summary>Registers nodes until a replica has taken the given number of snapshots. A larger state needs more changes for each.</summary>
    public static async Task FillAsync(this MembershipReplica replica, int snapshots)
    {
        for (var i = 0; i < snapshots; i++)
        {
            var before = replica.Status.SnapshotIndex;
            do
            {
                var outcomes = await Task.WhenAll(Enumerable.Range(0, 1_000).Select(_ => Task.Run(replica.RegisterAsync)));
                Assert.All(outcomes, outcome => Assert.True(outcome.IsOk, $"{outcome}"));
            }
            while (replica.Status.SnapshotIndex == before);
        }
    }
}
