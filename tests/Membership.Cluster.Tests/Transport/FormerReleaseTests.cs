using System.Diagnostics;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging.Abstractions;
using Nerdbank.Streams;
using StreamJsonRpc;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>
/// During an upgrade, some replicas still use the former package for their calls. Each call must work in both directions, and between replicas of the
/// same kind.
/// </summary>
public sealed class FormerReleaseTests
{
    private static readonly PeerStatus Full = new()
    {
        ReplicaId = "r1", Incarnation = ulong.MaxValue, IsLeader = true, Leader = "r2", Term = 5, LastIndex = long.MaxValue, CommitIndex = 8, AppliedIndex = 7,
        ConfigurationIndex = 2, Voters = ["a", "b"], FoundedWith = [1, ulong.MaxValue], IsFetchingSnapshot = true, InstalledSnapshotIndex = 3, Revision = 77,
        Digest = [.. Enumerable.Range(0, 16).Select(i => (byte)i)], NewestStateVersion = 3, HeldStateVersion = 8, FoundingId = 9,
        OwnBytesMax = 11, OwnCallerBytesMax = 12, StateBytes = 13, StateBytesMax = 14, LeaseGraceMs = 15, ExpiryHoldMs = 16, HasUnusableCertificate = true,
        OtherSecretId = "other", FullestRoom = "nodes", FullestRoomPercent = 17, ConnectionsPercent = 18, OptionalKeyId = "optional", BrokenInvariants = "I1",
        HasDiverged = true, IsVoter = true, MissingVote = "no", HasClockSkew = true,
        IsReader = true, Source = "r2", AgeMs = 120, Jobs = ["billing"],
        IsDiskPaused = true, SnapshotIndex = 4, SnapshotTime = 1_700_000_000_123, StateVersion = 2, SecretId = "s", PeerKeyId = "k", AdminTokens = "t", WeakTokens = 0,
        ClientAddress = "c", CertificateUntil = 1_800_000_000_123, Renewal = "soon", IsClosed = true, Fault = "f",
    };

    public static TheoryData<bool, bool> Sides => new() { { false, false }, { false, true }, { true, false } };

    [Theory]
    [MemberData(nameof(Sides))]
    public async Task Each_call_has_the_same_answer(bool isCallerFormer, bool isAnswererFormer)
    {
        await using var link = new Link(isCallerFormer, isAnswererFormer);
        var (peer, none) = (link.Calls, CancellationToken.None);
        Assert.Equal([7ul, 8], ForwardResultFormat.Read(await peer.ForwardAsync(ProposalBatch.Write(PeerPair.Batch(7, 8)), 1_000), 2).Outcomes.Select(o => o.Revision));
        Assert.Equal([9ul, 8], ForwardResultFormat.Read(await peer.ForwardGroupsAsync(ProposalBatch.Write(PeerPair.Batch(9, 8)), [1, 1], 1_000), 2).Outcomes.Select(o => o.Revision));
        Assert.Equal([[2], [1, 1]], link.Service.Groups);
        Assert.Equal(new(42), await peer.ConfirmReadIndexAsync(none));
        link.Service.OnReadIndex = _ => ValueTask.FromResult(new ReadIndexResult(null));
        Assert.Equal(new(null), await peer.ConfirmReadIndexAsync(none));
        Assert.Equal(1_700_000_000_123, await peer.GetClockAsync(none));
        Assert.False(await peer.HasSnapshotAsync(new byte[32], none));
        Assert.Null(await peer.ReadSnapshotChunkAsync(new byte[32], 0, 5, none));
        Assert.Equal(new((int)Code.ReplicaNotReady, "Add r9"), await peer.ChangeClusterAsync(new((int)ClusterChangeKind.Add, "r9", "where"), none));
        Assert.Equal(new((int)Code.ReplicaNotReady, "Transfer "), await peer.ChangeClusterAsync(ClusterChange.Transfer(null), none));
        await peer.NotifyRemovedAsync(new(ulong.MaxValue, 99), none);
        Assert.Equal(new(ulong.MaxValue, 99), link.Service.Removed);
        Assert.Equal(["b", "a"], await peer.ExchangeReplicasAsync(["a", "b"], none));
        Assert.Empty(await peer.ExchangeReplicasAsync([], none));
        Assert.True(await peer.HandOverAsync(new(7, 1, "r2"), none));
        Assert.True(await peer.AdmitAsync(new(1, 0), none));
        Assert.False(await peer.AdmitAsync(new(0, 1), none));
        var checkpoint = Assert.Single(await peer.GetCheckpointsAsync(none));
        Assert.Equal((7L, 16), (checkpoint.Index, checkpoint.Digest.Length));
        Assert.True(await peer.RequestCheckpointAsync(none));
        Assert.Equal(3, await peer.TakeEntryPartAsync(5, 2, 8, 0, [1, 2, 3], none));
        Assert.Equal(8, await peer.TakeEntryPartAsync(5, 2, 8, 3, [4, 5, 6, 7, 8], none));
        Assert.Null(await peer.OfferSnapshotAsync(1, none));
    }

    [Theory]
    [MemberData(nameof(Sides))]
    public async Task A_status_arrives_complete_with_its_defaults(bool isCallerFormer, bool isAnswererFormer)
    {
        Assert.All(typeof(PeerStatus).GetProperties().Where(p => p.CanWrite && p.Name != nameof(PeerStatus.WeakTokens)), p => Assert.False(
            Equals(p.GetValue(Full), p.PropertyType.IsValueType ? Activator.CreateInstance(p.PropertyType) : null), p.Name));
        await using var link = new Link(isCallerFormer, isAnswererFormer);
        foreach (var status in new[] { Full, new() { ReplicaId = "r1", Incarnation = 0 } })
        {
            link.Service.OnStatus = () => status;
            var answer = await link.Calls.GetStatusAsync(CancellationToken.None);
            Assert.Equal(status.Digest, answer.Digest);
            Assert.Equal(status.Voters, answer.Voters);
            Assert.Equal(status.FoundedWith, answer.FoundedWith);
            Assert.Equal(status.Jobs, answer.Jobs);
            Assert.Equal(status, answer with { Digest = status.Digest, Voters = status.Voters, FoundedWith = status.FoundedWith, Jobs = status.Jobs });
        }
    }

    [Theory]
    [MemberData(nameof(Sides))]
    public async Task A_failed_call_returns_an_error_and_keeps_the_connection(bool isCallerFormer, bool isAnswererFormer)
    {
        await using var link = new Link(isCallerFormer, isAnswererFormer);
        link.Service.OnReadIndex = _ => throw new InvalidOperationException("secret");
        var problem = await Assert.ThrowsAnyAsync<Exception>(() => link.Calls.ConfirmReadIndexAsync(CancellationToken.None));
        Assert.Equal(nameof(InvalidOperationException), problem.Message);
        Assert.True(isCallerFormer ? problem is RemoteInvocationException : problem is RpcException { IsUnknownCall: false });
        Assert.Equal(1_700_000_000_123, await link.Calls.GetClockAsync(CancellationToken.None));
    }

    [Theory]
    [MemberData(nameof(Sides))]
    public async Task A_cancelled_call_is_cancelled_at_the_other_end(bool isCallerFormer, bool isAnswererFormer)
    {
        await using var link = new Link(isCallerFormer, isAnswererFormer);
        var (begun, ended) = (new TaskCompletionSource(), new TaskCompletionSource());
        link.Service.OnReadIndex = async token =>
        {
            await using var end = token.Register(ended.SetResult);
            begun.SetResult();
            await ended.Task;
            return new(null);
        };
        using var given = new CancellationTokenSource();
        var call = link.Calls.ConfirmReadIndexAsync(given.Token);
        await begun.Task;
        await given.CancelAsync();
        await ended.Task.WaitAsync(Wait.Limit);
        await Task.WhenAny(call);
        Assert.Equal(1_700_000_000_123, await link.Calls.GetClockAsync(CancellationToken.None));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_trace_continues_at_the_other_end(bool isCallerFormer)
    {
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == MembershipTelemetry.Name,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        await using var link = new Link(isCallerFormer, isAnswererFormer: false);
        using var caller = new Activity("caller") { TraceStateString = "a=1,b=2" }.SetIdFormat(ActivityIdFormat.W3C).Start();
        Activity? seen = null;
        link.Service.OnReadIndex = _ =>
        {
            seen = Activity.Current;
            return ValueTask.FromResult(new ReadIndexResult(null));
        };
        await link.Calls.ConfirmReadIndexAsync(CancellationToken.None);
        Assert.Equal(("membership.peer.request", caller.TraceId, "a=1,b=2"), (seen!.OperationName, seen.TraceId, seen.TraceStateString));
        Assert.Equal("ConfirmReadIndexAsync", seen.GetTagItem("rpc.method"));
    }

    /// <summary>Two ends of a connection, each from this release or a former one.</summary>
    private sealed class Link : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly IDisposable _caller;
        private readonly JsonRpc? _answerer;
        private readonly RpcClient? _toService;

        public Link(bool isCallerFormer, bool isAnswererFormer)
        {
            var (near, far) = FullDuplexStream.CreatePair();
            var peer = new PeerCallHandler(Service, PeerPair.ClientIdentity, NullLogger.Instance, _stop.Token);
            if (isAnswererFormer)
            {
                // The package reads each call and writes its answer. It reaches the service over a second connection.
                var (front, back) = FullDuplexStream.CreatePair();
                _toService = new(front);
                _answerer = FormerRpc.Over(far);
                _answerer.AddLocalRpcTarget(RpcTargetMetadata.FromShape<IFormerPeerContract>(), new PresentCalls(_toService), options: null);
                _answerer.StartListening();
                far = back;
            }

            _ = new RpcServer(far, peer, callsMax: 8).RunAsync(_stop.Token);
            if (isCallerFormer)
            {
                var rpc = FormerRpc.Over(near);
                rpc.ActivityTracingStrategy = new ActivityTracingStrategy();
                var calls = rpc.Attach<IFormerPeerContract>();
                rpc.StartListening();
                (_caller, Calls) = (rpc, calls);
            }
            else
            {
                var end = new RpcClient(near);
                (_caller, Calls) = (end, new PresentCalls(end));
            }
        }

        public ScriptedService Service { get; } = new();

        public IFormerPeerContract Calls { get; }

        public async ValueTask DisposeAsync()
        {
            _caller.Dispose();
            _answerer?.Dispose();
            _toService?.Dispose();
            await _stop.CancelAsync();
            _stop.Dispose();
        }
    }
}
