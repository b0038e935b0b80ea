using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>A voter as the Raft package sees it. It turns the package's calls into requests.</summary>
/// <param name="cluster">The cluster of this replica.</param>
/// <param name="address">The voter's Raft address.</param>
/// <param name="client">Sends the requests; null when the voter is this replica.</param>
/// <param name="logger">Reports requests without an answer.</param>
internal sealed class Voter(ReplicaCluster cluster, EndPoint address, RaftClient? client, ILogger logger) : IRaftClusterMember, IDisposable
{
    private IRaftClusterMember.ReplicationState _state;
    private long _askedAt = cluster.Clock.GetTimestamp();
    private long _answeredAt = cluster.Clock.GetTimestamp();
    private long _failedInTerm = -1;
    private Task _probe = Task.CompletedTask;

    // The library does not use the package's status of a member.
    event Action<ClusterMemberStatusChangedEventArgs> IClusterMember.MemberStatusChanged
    {
        add { }
        remove { }
    }

    /// <inheritdoc/>
    public ClusterMemberId Id { get; } = ClusterMemberId.FromEndPoint(address);

    /// <inheritdoc/>
    public EndPoint EndPoint => address;

    /// <inheritdoc/>
    public bool IsRemote => client is not null;

    /// <summary>The time since this replica, as the leader, has sent its last request to the voter.</summary>
    public TimeSpan SinceAsked => cluster.Clock.GetElapsedTime(Volatile.Read(ref _askedAt));

    /// <summary>The time since the voter has answered this replica as the leader, or since the leadership began.</summary>
    public TimeSpan Silence => IsRemote ? cluster.Clock.GetElapsedTime(Volatile.Read(ref _answeredAt)) : TimeSpan.Zero;

    bool IClusterMember.IsLeader => cluster.Leader == this;

    ClusterMemberStatus IClusterMember.Status => ClusterMemberStatus.Unknown;

    ref IRaftClusterMember.ReplicationState IRaftClusterMember.State => ref _state;

    /// <summary>Sets <see cref="Silence"/> to zero.</summary>
    public void OnAnswered() => Volatile.Write(ref _answeredAt, cluster.Clock.GetTimestamp());

    /// <summary>Returns whether the last request of this replica, as the leader of a term, has failed.</summary>
    public bool HasFailedIn(long term) => Volatile.Read(ref _failedInTerm) == term;

    /// <inheritdoc cref="RaftClient.OnHeard"/>
    public void OnHeard() => client?.OnHeard();

    /// <inheritdoc/>
    public async Task<Result<PreVoteResult>> PreVoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token) =>
        new() { Term = term, Value = await cluster.HasWonPreVoteAsync(term).ConfigureAwait(false) ? PreVoteResult.Accepted : PreVoteResult.RejectedByFollower };

    /// <inheritdoc/>
    public async Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token)
    {
        var answer = await cluster.AskForVoteAsync(this, new(RaftRequestKind.Vote, cluster.Id, term, new(lastLogIndex, lastLogTerm)), token).ConfigureAwait(false);
        return new() { Term = answer.Term, Value = answer.Result == RaftAnswer.Granted };
    }

    /// <summary>Asks for a vote or a pre-vote. A missing answer counts as a refusal.</summary>
    public async Task<RaftAnswer> AskAsync(RaftRequest question, CancellationToken giveUp, CancellationToken token)
    {
        try
        {
            return client is null ? new(question.Term, RaftAnswer.Granted) : await client.CallAsync(question, giveUp, token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            if (e is IOException) logger.MemberUnavailable(address);
            return new(question.Term, RaftAnswer.Refused);
        }
    }

    /// <inheritdoc/>
    public async Task<Result<ReplicationStatus>> AppendEntriesAsync<TEntry, TList>(
        long term, TList entries, long prevLogIndex, long prevLogTerm, long commitIndex, CancellationToken token)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        if (entries is FollowerIntroduction introduction) return introduction.Answer(address, term);
        RaftEntry[] sent = entries.Count == 0 ? [] : new RaftEntry[entries.Count];
        for (var i = 0; i < sent.Length; i++) sent[i] = RaftEntry.Of(entries[i]);
        var request = new RaftRequest(RaftRequestKind.Append, cluster.Id, term, new(prevLogIndex, prevLogTerm)) { CommitIndex = commitIndex, Entries = sent };
        var answer = await ReplicateAsync(request, token).ConfigureAwait(false);
        return new() { Term = answer.Term, Value = new() { Result = (HeartbeatResult)answer.Result, LastIndex = answer.LastIndex } };
    }

    /// <inheritdoc/>
    public async Task<Result<HeartbeatResult>> InstallSnapshotAsync(
        long term, IRaftLogEntry snapshot, long snapshotIndex, IDataTransferObject configuration, long configurationVersion, CancellationToken token)
    {
        var request = new RaftRequest(RaftRequestKind.Snapshot, cluster.Id, term, new(snapshotIndex, snapshot.Term))
        {
            Entries = [RaftEntry.Of(snapshot)],
            Configuration = await configuration.ToByteArrayAsync(token: token).ConfigureAwait(false),
            ConfigurationVersion = configurationVersion,
        };
        var answer = await ReplicateAsync(request, token).ConfigureAwait(false);
        return new() { Term = answer.Term, Value = (HeartbeatResult)answer.Result };
    }

    /// <summary>Does nothing. The package cancels the token of each request, too.</summary>
    public ValueTask CancelPendingRequestsAsync() => default;

    Task<long?> IRaftClusterMember.SynchronizeAsync(long commitIndex, CancellationToken token) => throw new NotSupportedException();

    Task<bool> IClusterMember.ResignAsync(CancellationToken token) => throw new NotSupportedException();

    ValueTask<IReadOnlyDictionary<string, string>> IClusterMember.GetMetadataAsync(bool refresh, CancellationToken token) => throw new NotSupportedException();

    /// <inheritdoc/>
    public void Dispose() => _ = client?.DisposeAsync().AsTask();

    // An undecided round waits for all voters, and no heartbeat is sent meanwhile. So after a failed request, the next ones fail at once, until the voter has
    // answered an empty request outside the rounds. Neither a commit nor a read counts that answer.
    private async ValueTask<RaftAnswer> ReplicateAsync(RaftRequest request, CancellationToken token)
    {
        var isSilent = HasFailedIn(request.Term) && cluster.Members.Contains(this);
        if (!isSilent && await TryCallAsync(request, token).ConfigureAwait(false) is { } answer) return answer;
        if (_probe.IsCompleted) _probe = TryCallAsync(new(RaftRequestKind.Append, request.Sender, request.Term, request.Position), token).AsTask();
        throw new MemberUnavailableException(this);
    }

    private async ValueTask<RaftAnswer?> TryCallAsync(RaftRequest request, CancellationToken token)
    {
        Volatile.Write(ref _askedAt, cluster.Clock.GetTimestamp());
        try
        {
            var answer = await client!.CallAsync(request, CancellationToken.None, token).ConfigureAwait(false);
            OnAnswered();
            Volatile.Write(ref _failedInTerm, -1);
            return answer;
        }
        catch (IOException)
        {
            logger.MemberUnavailable(address);
            Volatile.Write(ref _failedInTerm, request.Term);
            return null;
        }
    }
}
