using System.Net;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>The entries that a leader gives to the package for one follower.</summary>
public sealed class SendingTests : IDisposable
{
    private readonly TestFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task A_round_is_limited_to_what_fits_in_one_request()
    {
        var follower = new Follower();
        var sender = new FollowerSender(TimeSpan.FromMilliseconds(900), transfer: null, follower.Time);
        await using var log = await FilledAsync(entries: 400, bytes: 10_000, new() { Sender = sender });

        // A slow answer keeps the limit, fast answers increase it, and a missing answer halves it.
        follower.Takes = TimeSpan.FromMilliseconds(400);
        var first = await SendAsync(log, follower);
        Assert.InRange(first, 1, 64 << 10);
        Assert.Equal(first, await SendAsync(log, follower));
        follower.Takes = TimeSpan.Zero;
        for (var i = 0; i < 9; i++) await SendAsync(log, follower);
        var grown = await SendAsync(log, follower);
        Assert.InRange(grown, 8 * first, DurableLog.RequestBytesMax);
        follower.Takes = TimeSpan.FromMilliseconds(400);
        await SendAsync(log, follower);
        Assert.Equal(grown, await SendAsync(log, follower));
        (follower.Takes, follower.Fails) = (TimeSpan.Zero, true);
        for (var i = 0; i < 9; i++) await Assert.ThrowsAsync<IOException>(() => SendAsync(log, follower));
        follower.Fails = false;
        Assert.Equal(first, await SendAsync(log, follower));
    }

    /// <summary>A replica can receive a later term in a request and in an answer at almost the same time.</summary>
    [Fact]
    public async Task A_refusal_for_a_later_term_stays_a_refusal_when_the_log_has_that_term()
    {
        var sender = new FollowerSender(Logs.Soon, new FollowerTransfer(_ => null, () => 6, TimeProvider.System), TimeProvider.System);
        await using var log = DurableLog.Open(folder["log"], new ListStateMachine(new ListSnapshot(5, 1, [])), callbacks: new() { Sender = sender });
        await ((IPersistentState)log).UpdateTermAsync(6, resetLastVote: true);
        Assert.Equal(HeartbeatResult.Rejected, await RefusedAsync(leaderTerm: 5));
        Assert.Equal(HeartbeatResult.Replicated, await RefusedAsync(leaderTerm: 6));

        async Task<HeartbeatResult> RefusedAsync(long leaderTerm) =>
            (await log.ReadAsync(new Follower { Term = leaderTerm, Refuses = 6 }, 1, log.LastEntryIndex)).Value.Result;
    }

    [Theory]
    [InlineData(6, HeartbeatResult.ReplicatedWithLeaderTerm, 0)]
    [InlineData(7, HeartbeatResult.Replicated, 1)]
    public async Task An_answer_counts_for_a_commit_only_if_the_follower_has_the_whole_round(int entries, HeartbeatResult counted, int furtherRounds)
    {
        var sender = new FollowerSender(Logs.Soon, transfer: null, TimeProvider.System);
        await using var log = await FilledAsync(entries, bytes: 10_000, new() { Sender = sender });
        var rounds = 0;
        sender.FollowerAdvanced += () => rounds++;

        var answer = await log.ReadAsync(new Follower(), 1, log.LastEntryIndex);

        Assert.Equal((counted, furtherRounds), (answer.Value.Result, rounds));
    }

    private static async Task<long> SendAsync(DurableLog log, Follower follower)
    {
        await log.ReadAsync(follower, 1, log.LastEntryIndex);
        return follower.Bytes;
    }

    private async Task<DurableLog> FilledAsync(int entries, int bytes, LogCallbacks callbacks)
    {
        var log = DurableLog.Open(folder["log"], new ListStateMachine(), callbacks: callbacks);
        for (var i = 0; i < entries; i++) await log.AppendAsync(new BinaryLogEntry { Term = 1, Content = new byte[bytes] });
        return log;
    }

    private sealed class Follower : ILogEntryConsumer<IRaftLogEntry, Result<ReplicationStatus>>
    {
        public long Bytes { get; private set; }

        public FakeTimeProvider Time { get; } = new();

        public TimeSpan Takes { get; set; }

        public bool Fails { get; set; }

        /// <summary>The term in which its leader sends.</summary>
        public long Term { get; init; }

        /// <summary>The later term that it reports when it refuses a request; 0 when it refuses nothing.</summary>
        public long Refuses { get; init; }

        public async ValueTask<Result<ReplicationStatus>> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
        {
            if (entries is FollowerIntroduction introduction) return introduction.Answer(new IPEndPoint(IPAddress.Loopback, 1), Term);
            Bytes = entries.Sum(entry => entry.Length ?? 0);
            await Task.Yield();
            Time.Advance(Takes);
            if (Fails) throw new IOException("No answer in time.");
            return Refuses > 0
                ? new() { Term = Refuses, Value = new() { LastIndex = 0, Result = HeartbeatResult.Rejected } }
                : new() { Term = 1, Value = new() { LastIndex = entries.Count, Result = HeartbeatResult.ReplicatedWithLeaderTerm } };
        }
    }
}
