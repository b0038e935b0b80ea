using System.Security.Cryptography;
using Membership.Cluster.Tests.Support;
using Membership.Protocol.Tokens;
using Membership.Replication.Transport;
using Membership.State;
using ThreeNodeCluster;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Processes;

/// <summary>A replica with the heap of the smallest container is filled by each kind of record. It then still deletes, backs up and restarts.</summary>
public sealed class FullStateTests(ITestOutputHelper output) : IDisposable
{
    private const long HeapBytes = 192L << 20;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly TestFolder _folder = new();
    private readonly ReplicaPorts _ports = ReplicaPorts.Free(1)[0];

    public static TheoryData<string> Kinds => [.. Enum.GetNames<RecordKind>()];

    [Fact]
    public void Each_kind_of_record_has_a_row() => Assert.Empty(Enum.GetValues<RecordKind>().Except(StateFillers.All.Keys));

    [Trait("Category", "Slow")]
    [Trait("Category", "Heavy")]
    [Fact]
    public Task A_replica_that_is_full_of_members_keeps_working() => A_full_replica_deletes_backs_up_and_restarts(nameof(RecordKind.Member));

    [Trait("Category", "Nightly")]
    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_full_replica_deletes_backs_up_and_restarts(string kind)
    {
        await File.WriteAllBytesAsync(_folder["secret"], RandomNumberGenerator.GetBytes(ClusterSecret.Bytes));
        using var secret = ClusterSecret.Load(_folder["secret"]);
        await using var client = new ClusterClient("full", "a", secret.MakePeerKey());
        client.Add("a", _ports.Peer);
        PeerStatus full;
        await using (var replica = Start("--bootstrap"))
        {
            await UntilAsync(replica, async () => await client.StatusOfAsync("a") is { StateBytesMax: > 0 });
            await FillAsync(client, StateFillers.Preparation);
            await FillAsync(client, StateFillers.All[Enum.Parse<RecordKind>(kind)]);
            Assert.Equal(Code.StateFull, await FillAsync(client, StateFillers.Rest));

            Assert.Equal(Code.Ok, (await client.SendAsync(client.Make(Actor.Admin(), new DeregisterNode(new(2))))).Code);
            await UntilBackupAsync(replica);
            full = (await client.StatusOfAsync("a"))!;
            output.WriteLine($"{full.StateBytes >> 10} KiB of {full.StateBytesMax >> 10} KiB");
            await replica.KillAsync();
        }

        await using var restarted = Start();
        Assert.InRange((await client.SendAsync(client.Make(Actor.Admin(), new DeregisterNode(new(3))))).Revision, full.Revision + 1, ulong.MaxValue);
        await UntilBackupAsync(restarted);
    }

    public void Dispose() => _folder.Dispose();

    // Returns the first refusal for lack of room. Transactions go one by one, and small requests in batches.
    private static async Task<Code> FillAsync(ClusterClient client, IEnumerable<Proposal> proposals)
    {
        foreach (var batch in proposals.Chunk(proposals.FirstOrDefault()?.Mutation is RunTransaction ? 1 : 200))
        {
            var result = await client["a"].ForwardAsync([.. batch.Select(proposal => (ReadOnlyMemory<byte>)proposal.Encode())], TimeSpan.FromMinutes(1));
            Assert.Equal(ForwardVerdict.Decided, result.Verdict);
            if (result.Outcomes.Select(outcome => outcome.Code).FirstOrDefault(code => code != Code.Ok) is not (not Code.Ok and var refusal)) continue;
            Assert.Contains(refusal, new[] { Code.StateFull, Code.Overloaded });
            return refusal;
        }

        return Code.Ok;
    }

    private static async Task UntilAsync(ReplicaProcess replica, Func<Task<bool>> isMet)
    {
        using var limit = new CancellationTokenSource(Limit);
        while (true)
        {
            Assert.False(replica.HasExited || replica.Log.Contains("OutOfMemory", StringComparison.Ordinal), replica.Log);
            if (await isMet()) return;
            await Task.Delay(100, limit.Token);
        }
    }

    // The next backup may have begun earlier, so the method waits for two.
    private Task UntilBackupAsync(ReplicaProcess replica)
    {
        var earlier = Backups();
        return UntilAsync(replica, () => Task.FromResult(Backups().Except(earlier).Count() >= 2));

        string[] Backups() => Directory.GetFiles(_folder["backups"], "*.snapshot");
    }

    private ReplicaProcess Start(params string[] more) => ReplicaProcess.Start(
        "a",
        _folder["a"],
        [
            "--id", "a", "--cluster", "full", "--replicas", ReplicaPorts.List(new Dictionary<string, ReplicaPorts> { ["a"] = _ports }), "--data", _folder["a"],
            "--secret-file", _folder["secret"], "--listen-wire", $"{_ports.Wire}", "--backups", _folder["backups"], "--backup-every", "2s", .. more,
        ],
        environment: new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"0x{HeapBytes:X}" });
}
