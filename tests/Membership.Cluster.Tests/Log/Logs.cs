using System.Text;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static DotNext.Net.Cluster.Consensus.Raft.StateMachine.WriteAheadLog;

namespace Membership.Cluster.Tests.Log;

/// <summary>Opens and uses logs as a cluster does.</summary>
internal static class Logs
{
    /// <summary>The limit for each wait.</summary>
    public static readonly TimeSpan Soon = Wait.Limit;

    /// <summary>The package's own log, which shows how the package replicates without the library's flow control. Large chunks save time.</summary>
    public static WriteAheadLog Stock(string location, IStateMachine machine) =>
        new(new Options { Location = location, MemoryManagement = MemoryManagementStrategy.PrivateMemory, ChunkSize = 16 << 20 }, machine);

    public static DurableLog Durable(string location, ListStateMachine machine) =>
        DurableLog.Open(location, machine, beforeWrite: machine.Stall.HoldWriter, segmentBytes: ReplicaGroup.SegmentBytes, callbacks: ForLeader());

    /// <summary>Returns the callbacks with which a log can send its entries to the package's own members. Every answer counts as fast.</summary>
    public static LogCallbacks ForLeader() => new() { Sender = new FollowerSender(Soon, transfer: null, new FakeTimeProvider()) };

    public static BinaryLogEntry Entry(long term, string payload) => new() { Term = term, Content = Encoding.UTF8.GetBytes(payload) };

    /// <summary>
    /// Appends entries as a follower does: one request, with one entry for each given term. Each payload states its index and term.
    /// </summary>
    public static Task FollowAsync(this IPersistentState log, long startIndex, params long[] terms) =>
        log.FollowAsync(new LogEntryProducer<BinaryLogEntry>([.. terms.Select((term, i) => Entry(term, $"{startIndex + i}@{term}"))]), startIndex);

    public static async Task FollowAsync<TEntry>(this IPersistentState log, ILogEntryProducer<TEntry> entries, long startIndex)
        where TEntry : IRaftLogEntry =>
        await log.AppendAsync(entries, startIndex, skipCommitted: true);

    public static async Task SetTermAsync(this IPersistentState log, long term) =>
        await log.UpdateTermAsync(term, resetLastVote: true, CancellationToken.None);

    public static async Task<long> LastTermAsync(this IPersistentState log) =>
        log.LastEntryIndex is var last and not 0 ? (await log.ReadTermsAsync(last, last))[0] : 0;

    /// <summary>Compares the terms of all entries.</summary>
    public static async Task AssertTermsAsync(this IPersistentState log, params long[] terms) =>
        Assert.Equal(terms, await log.ReadTermsAsync(1, log.LastEntryIndex));

    public static async Task<long[]> ReadTermsAsync(this IPersistentState log, long first, long last) =>
        await log.ReadAsync(new Terms(), first, last);

    /// <summary>Reads one term as the package does.</summary>
    public static async Task<long> ReadTermAsync(this IPersistentState log, long index) => await log.ReadAsync(new Term(), index, index);

    private sealed class Term : ILogEntryConsumer<IRaftLogEntry, long>
    {
        public ValueTask<long> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> => new(entries[0].Term);
    }

    private sealed class Terms : ILogEntryConsumer<IRaftLogEntry, long[]>
    {
        public ValueTask<long[]> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry> => new([.. entries.Select(entry => entry.Term)]);
    }
}
