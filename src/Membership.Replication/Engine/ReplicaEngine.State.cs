using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Membership.State;

namespace Membership.Replication.Engine;

// Contains the members that manage the state and report the replica's status.
internal sealed partial class ReplicaEngine
{
    /// <summary>The status for users of this replica.</summary>
    public ReplicaStatus Status
    {
        get
        {
            var (applied, state) = Progressed;
            return new()
            {
                ClusterId = _options.ClusterId,
                ReplicaId = _options.ReplicaId,
                Role = Role,
                MissingVote = VoteProblem?.Message,
                Leader = LeaderId,
                Source = _puller?.Via.FirstOrDefault(),
                StateAge = StateAge,
                Term = ((IPersistentState)_log).Term,
                LastIndex = _log.LastEntryIndex,
                CommitIndex = _log.LastCommittedEntryIndex,
                AppliedIndex = applied,
                Revision = state.Revision,
                Digest = state.Digest,
                StateVersion = state.Version,
                NewestStateVersion = _options.Limits.NewestStateVersion,
                ClusterTime = state.ClusterTime,
                Clock = _time.GetUtcNow().ToUnixTimeMilliseconds(),
                SnapshotIndex = Snapshots.Latest?.Index ?? 0,
                LastFlush = _log.LastFlush,
                HasClockSkew = _clock.HasSkew,
                DiskPause = _diskWatch.Pause,
                Divergence = Quarantine.Current,
                Fault = Fault.Current,
            };
        }
    }

    /// <summary>The last committed index at the start. Entries up to this index were applied by an earlier run, so they are not counted again.</summary>
    public long CommitIndexAtStart { get; private set; }

    /// <summary>The credentials that are accepted from clients; null while no clients are served.</summary>
    public IClientCredentials? Accepted { get; set; }

    /// <summary>The addresses at which the replicas serve clients.</summary>
    public ClientEndPoints Clients { get; private set; } = null!;

    /// <summary>True while the replica waits for its vote in an existing cluster, or for its first state as a reader. It serves no clients meanwhile.</summary>
    public bool WaitsForVote => IsReader ? WaitsForState : !_cluster.IsVoter && _firstVote.Silent is null;

    /// <summary>The term that this replica has reached.</summary>
    public long Term => ((IPersistentState)_log).Term;

    /// <summary>The figures for gauges and health checks. They cost less than <see cref="Status"/>.</summary>
    public ReplicaProgress Progress => new(
        ((IPersistentState)_log).Term, _cluster.IsLeading, _log.LastEntryIndex, _log.LastCommittedEntryIndex, _log.LastAppliedIndex, _clock.HasSkew);

    /// <summary>The state, and the last index that it contains.</summary>
    /// <remarks>
    /// The log's index is read before the state. The state may contain entries that were applied between the two reads, so the higher index counts.
    /// </remarks>
    private (long Applied, StateSummary State) Progressed
    {
        get
        {
            var applied = _log.LastAppliedIndex;
            var state = Store.Summary;
            return (long.Max(applied, state.AppliedIndex), state);
        }
    }

    private ReplicaRole Role => this switch
    {
        _ when Fault.Current is not null => ReplicaRole.Stopped,
        _ when IsReader => ReplicaRole.Reader,
        _ when _cluster.IsLeading => ReplicaRole.Leader,
        _ when _cluster.IsVoter => ReplicaRole.Follower,
        _ => ReplicaRole.Standby,
    };

    /// <summary>Returns the status for other replicas.</summary>
    public async ValueTask<PeerStatus> GetPeerStatusAsync(CancellationToken token)
    {
        var (applied, state) = Progressed;
        var (voters, version) = await _catchUp.ReadAsync(token);
        // After a fault, the state may contain only a part of an entry. So its credentials are not reported.
        var accepted = Fault.Current is null && !Quarantine.IsActive ? Accepted?.Describe(new(Store)) : null;
        var first = _certificates.First;
        return new()
        {
            ReplicaId = _options.ReplicaId,
            Incarnation = _self.Incarnation,
            IsLeader = _cluster.IsLeading,
            Leader = LeaderId,
            Term = ((IPersistentState)_log).Term,
            LastIndex = _log.LastEntryIndex,
            CommitIndex = _log.LastCommittedEntryIndex,
            AppliedIndex = applied,
            ConfigurationIndex = version,
            Voters = voters,
            FoundedWith = _folder.Meta!.FoundedWith?.ToArray(),
            IsFetchingSnapshot = _installer.IsFetching,
            InstalledSnapshotIndex = _installer.LastFetchedIndex,
            Revision = state.Revision,
            Digest = state.Digest.ToArray(),
            IsVoter = _cluster.IsVoter,
            IsReader = IsReader,
            Source = _puller?.Via.FirstOrDefault(),
            AgeMs = (long?)StateAge?.TotalMilliseconds,
            MissingVote = VoteProblem?.Code,
            HasClockSkew = _clock.HasSkew,
            IsDiskPaused = _diskWatch.Pause is not null,
            HasDiverged = Quarantine.IsActive,
            SnapshotIndex = Snapshots.Latest?.Index ?? 0,
            SnapshotTime = Snapshots.Latest?.ReadTime() ?? 0,
            StateVersion = state.Version,
            NewestStateVersion = _options.Limits.NewestStateVersion,
            SecretId = _options.SecretId,
            PeerKeyId = _self.Proof?.KeyId,
            AdminTokens = accepted?.AdminTokens,
            WeakTokens = accepted?.WeakTokens,
            ClientAddress = Clients.Own,
            CertificateUntil = first?.Certificate.Validity.Until.ToUnixTimeMilliseconds(),
            Renewal = first is { Renewal: not Certificates.Renewal.None } due ? due.Renewal.ToString().ToLowerInvariant() : null,
            Fault = Fault.Current?.Code,
        };
    }

    /// <summary>The reason for the missing vote; null while the replica has a vote.</summary>
    private MissingVote? VoteProblem => this switch
    {
        _ when _cluster.IsVoter || IsReader => null,
        _ when _firstVote.Silent is { } silent => MissingVote.WaitsForOthers(silent),
        _ when _directory.ConfiguredSelf is { } former => MissingVote.Moved(former, _directory.Self),
        _ => MissingVote.ToBeAdded,
    };

    /// <summary>Prevents the replica from serving a state that may be wrong.</summary>
    public StateQuarantine Quarantine { get; }

    /// <summary>Compares this replica's state with the leader's state at each checkpoint.</summary>
    public Checkpoints Checkpoints { get; private set; } = null!;

    /// <summary>Returns a snapshot that contains this index, for a peer that has lost its state; null when there is none.</summary>
    public async ValueTask<SnapshotPointer?> OfferSnapshotAsync(long index, CancellationToken token)
    {
        if (Quarantine.IsActive || Store.AppliedIndex < Math.Max(index, 1)) return null;
        var file = Snapshots.Latest is { } latest && latest.Index >= index ? latest : await Scheduler.WriteRequestedAsync().WaitAsync(token);
        Snapshots.Contains(file.Hash);
        return SnapshotPointer.To(file, _sender);
    }

    /// <summary>Recent versions of all networks.</summary>
    public NetworkHistory Networks { get; private set; } = null!;

    private void OnApplied(AppliedEntry applied)
    {
        Networks.OnApplied(applied.Networks, Store.Revision);
        Events.Append(applied.Events, Store.Revision);
        _meter.Applied.OnApplied(Store.AppliedIndex, applied);
        _applied(applied);
    }

    /// <summary>The number of times that the state was replaced as a whole.</summary>
    public int StateReplacements { get; private set; }

    // The caller holds the state lock. Records of the former state are removed, because they do not apply to the new one.
    private void ReplaceState(MembershipState state)
    {
        Store.ReplaceState(state);
        StateReplacements++;
        Checkpoints.Forget();
        Networks.Restart(state);

        // The events that led to a repaired state may differ from those that watchers have received.
        if (Quarantine.IsActive) Events.Restart(state.Revision);
        else Events.CatchUpWith(state);
    }
}
