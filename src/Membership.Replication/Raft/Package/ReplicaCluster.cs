using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Raft;

/// <summary>
/// The Raft package's cluster with the library's own connections and timers. The package keeps terms, votes, replication and commits. It acts only when this
/// class passes a request to it, starts an election, or starts a round.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class ReplicaCluster : RaftCluster<Voter>
{
    private const int FirstRoundsMax = 8;

    // A leader tries again at once after a failed request, on a new connection. This pause limits the rate of its attempts.
    private static readonly TimeSpan RefusalPause = TimeSpan.FromMilliseconds(50);

    private readonly MembershipReplicaOptions _options;
    private readonly DurableLog _log;
    private readonly Func<EndPoint, RaftClient> _connect;

    // Requests of other replicas and the beginning of a vote take turns. It has no wait handle, so it needs no disposal.
    private readonly SemaphoreSlim _turn = new(1, 1);
    private volatile int _stretch = 1;

    /// <summary>Creates the cluster object without starting it.</summary>
    /// <param name="options">The address of this replica, and the timeouts.</param>
    /// <param name="log">The log.</param>
    /// <param name="configuration">Stores the voters.</param>
    /// <param name="connect">Creates the client for a voter.</param>
    /// <param name="clock">A clock that runs by itself.</param>
    /// <param name="logger">Receives the events of the package.</param>
    [SetsRequiredMembers]
    public ReplicaCluster(
        MembershipReplicaOptions options, DurableLog log, VoteGate configuration, Func<EndPoint, RaftClient> connect, TimeProvider clock, ILogger logger)
        : base(new PackageTimers())
    {
        (_options, _log, _configuration, _connect, Clock, Logger) = (options, log, configuration, connect, clock, logger);
        AuditTrail = log;

        // A reader may have the address of a former voter. With an id that no address has, no list of voters gives it a vote.
        Id = options.Reader ? default : ClusterMemberId.FromEndPoint(options.Self.RaftEndPoint);
        Contact = new(clock);
        LeaderChanged += (cluster, leader) =>
        {
            if (leader is { IsRemote: false }) _ = BeginLeadingAsync();
        };
    }

    /// <summary>The package's id for this replica.</summary>
    public ClusterMemberId Id { get; }

    /// <summary>The clock of elections, heartbeats and Raft requests. A wait that must fit them uses it, too.</summary>
    public TimeProvider Clock { get; }

    /// <summary>The contact with the leader.</summary>
    public LeaderContact Contact { get; }

    /// <summary>Cancelled when this leadership ends, and while this replica does not lead.</summary>
    /// <remarks>The package's own property throws after the log has failed.</remarks>
    public CancellationToken Leadership
    {
        get
        {
            try
            {
                return LeadershipToken;
            }
            catch (UnreachableException)
            {
                return new CancellationToken(canceled: true);
            }
        }
    }

    /// <summary>True while this replica leads, as far as it knows, and its first entry is committed.</summary>
    public bool IsLeading => !Leadership.IsCancellationRequested;

    /// <summary>True from a won election until the leadership ends. An elected replica sends heartbeats, but serves only when <see cref="IsLeading"/>.</summary>
    [SuppressMessage("Reliability", "CA2012", Justification = "The package answers at once.")]
    public bool IsElected => SynchronizeAsync(long.MaxValue, CancellationToken.None) is { IsCompletedSuccessfully: true, Result: not null };

    /// <summary>The Raft address of the leader, as far as this replica knows. It is this replica's own only while <see cref="IsLeading"/>.</summary>
    /// <remarks>The package names a leader until the next term. A replica without a vote has no election timeout, so it judges by the silence.</remarks>
    public EndPoint? LeaderEndPoint => Leader is { } leader && (leader.IsRemote ? IsVoter ? !Contact.IsLost : Silence < ShortestTimeout : IsLeading)
        ? leader.EndPoint
        : null;

    /// <summary>True while this replica has a vote.</summary>
    public bool IsVoter => TryGetMember(Id) is not null;

    /// <summary>The factor by which the configured election and request timeouts are multiplied. The heartbeat interval does not change.</summary>
    public int Stretch
    {
        get => _stretch;
        set => _stretch = value;
    }

    /// <summary>The present time limit of a Raft request.</summary>
    public TimeSpan RequestTimeout => _stretch * _options.RequestTimeout;

    /// <summary>The present lower bound of the election timeout.</summary>
    public TimeSpan ShortestTimeout => TimeSpan.FromMilliseconds((double)_stretch * _options.ElectionTimeoutMinMs);

    /// <summary>The present upper bound of the election timeout.</summary>
    public TimeSpan LongestTimeout => TimeSpan.FromMilliseconds((double)_stretch * _options.ElectionTimeoutMaxMs);

    /// <summary>The time since the last message of the leader or, on the leader, since a majority answered.</summary>
    public TimeSpan Silence => IsElected && Members is { Count: > 0 } voters
        ? voters.Select(voter => voter.Silence).Order().ElementAt(voters.Count / 2)
        : Contact.Silence;

    /// <inheritdoc/>
    protected override ILogger Logger { get; }

    /// <summary>Applies the committed entries and takes over the stored voters. The replica takes part in the cluster after <see cref="Join"/>.</summary>
    public override async Task StartAsync(CancellationToken token = default)
    {
        // After a crash, the log can have a committed list of voters that is not stored yet. With the former list, a founder would lead alone.
        IRaftCluster.SetConfigurationStorage(AuditTrail, _configuration);
        await AuditTrail.InitializeAsync(token).ConfigureAwait(false);
        if (!_options.Reader) await BeginOwnTermAsync(token).ConfigureAwait(false);
        await FollowConfigurationAsync(token).ConfigureAwait(false);
        await base.StartAsync(token).ConfigureAwait(false);
    }

    /// <summary>Starts following a leader, or leading if this replica is the only voter.</summary>
    public void Join() => StartFollowing();

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken token = default)
    {
        await StopFollowingConfigurationAsync().ConfigureAwait(false);
        await base.StopAsync(token).ConfigureAwait(false);

        // The package fails these tasks at its stop or its disposal, even if nobody waits for them.
        _ = WaitForLeaderAsync(Timeout.InfiniteTimeSpan, CancellationToken.None).MayBeAbandoned();
        _ = WaitForLeadershipAsync(CancellationToken.None).MayBeAbandoned();
        _ = Readiness.MayBeAbandoned();
    }

    /// <summary>Starts a round, which sends a request to every follower. Does nothing unless this replica is elected.</summary>
    /// <remarks>The package's leader starts a round for a follower that asks for the commit index with a lower one.</remarks>
    public void StartRound() => _ = SynchronizeAsync(-1, CancellationToken.None).AsTask().MayBeAbandoned();

    /// <summary>Gives up leadership. Returns false when this replica is not elected. Only <see cref="Elections"/> calls this method.</summary>
    public ValueTask<bool> StepDownAsync(CancellationToken token) => ResignAsync(token);

    /// <summary>Stores a term if it is newer than the present one.</summary>
    /// <remarks>The package takes the term from any request of a leader, even if it then rejects the request.</remarks>
    public async Task RaiseTermAsync(long term, CancellationToken token) =>
        await AppendEntriesAsync(default, term, ILogEntryProducer<RaftEntry>.Empty, long.MaxValue, 0, 0, RaftFormat.MachineVersion, token).ConfigureAwait(false);

    /// <inheritdoc cref="RaftHandler"/>
    public ValueTask<RaftAnswer?> AnswerAsync(string sender, RaftRequest request, CancellationToken token)
    {
        TryGetMember(request.Sender)?.OnHeard();
        return request.IsForVote ? AnswerCandidateAsync(sender, request, token) : AnswerLeaderAsync(request, token);
    }

    private async ValueTask<RaftAnswer?> AnswerLeaderAsync(RaftRequest request, CancellationToken token)
    {
        // A replica that has lost its folder has forgotten the newer terms. Its answers would give a majority to a leader that was replaced long ago.
        if (!_configuration.IsAdmitted) await Task.Delay(RefusalPause, Clock, token).ConfigureAwait(false);
        if (!_configuration.IsAdmitted) return null;
        if (request.Term >= AuditTrail.Term) Contact.OnHeard(request.Term);
        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            var (_, sender, term, (index, indexTerm)) = request;
            if (request.Kind == RaftRequestKind.Snapshot) return await InstallAsync(request, token).ConfigureAwait(false);
            var entries = new LogEntryProducer<RaftEntry>(request.Entries);
            var appended = await AppendEntriesAsync(sender, term, entries, index, indexTerm, request.CommitIndex, RaftFormat.MachineVersion, token).ConfigureAwait(false);
            return new(appended.Term, (byte)appended.Value.Result, appended.Value.LastIndex);
        }
        finally
        {
            if (request.Term == AuditTrail.Term) Contact.OnAnswered(request.Term);
            _turn.Release();
        }
    }

    private async Task<RaftAnswer> InstallAsync(RaftRequest request, CancellationToken token)
    {
        await InstallConfigurationAsync(request.Term, new BinaryTransferObject(request.Configuration), request.ConfigurationVersion, token).ConfigureAwait(false);
        var installed = await InstallSnapshotAsync(request.Sender, request.Term, request.Entries[0], request.Position.Index, RaftFormat.MachineVersion, token).ConfigureAwait(false);
        return new(installed.Term, (byte)installed.Value);
    }

    // A sole voter leads without an election, so its term would stay the same after a restart. Two leaderships with the same term could write different
    // entries at the same index. To prevent that, this method begins a new term at each start of a sole voter.
    private async Task BeginOwnTermAsync(CancellationToken token)
    {
        var voters = (await _configuration.LoadConfigurationAsync(token).ConfigureAwait(false)).Members;
        if (voters.Count == 1 && voters.Contains(_options.Self.RaftEndPoint)) await AuditTrail.IncrementTermAsync(Id, token).ConfigureAwait(false);
    }

    // In its first rounds, a new leader finds out which entries each follower has. This method starts these rounds at once, because each of them would
    // otherwise wait for the next heartbeat. A read can wait for the same round, so the wait is never cancelled: see ConfirmingRound.
    private async Task BeginLeadingAsync()
    {
        foreach (var voter in Members) voter.OnAnswered();
        try
        {
            for (var round = 0; round < FirstRoundsMax && !IsLeading; round++) await ForceReplicationAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NotLeaderException or OperationCanceledException or ObjectDisposedException)
        {
            // The leadership has ended.
        }
    }
}
