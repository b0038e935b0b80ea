using Membership.Replication.Certificates;
using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

/// <summary>Reads the status of this replica from its parts.</summary>
internal sealed class OwnStatus(CommonParts common, IRoleParts role)
{
    /// <summary>Returns the status for users of this replica.</summary>
    public ReplicaStatus Read()
    {
        var (context, lifetime, files, peers, storage, raft) = common;
        var (options, log, fault) = (context.Options, storage.Log, lifetime.Fault.Current);

        // The log's index is read before the state. The state may contain entries that were applied between the two reads, so the higher index counts.
        var applied = log.LastAppliedIndex;
        var state = files.Store.Summary;
        return new()
        {
            ClusterId = options.ClusterId,
            ReplicaId = options.ReplicaId,
            Role = fault is null ? role.Role : ReplicaRole.Stopped,
            MissingVote = role.MissingVote?.Message,
            Leader = role.LeaderId,
            Source = peers.Sources.Nearest,
            StateAge = role.StateAge,
            Term = storage.Term,
            LastIndex = log.LastEntryIndex,
            CommitIndex = log.LastCommittedEntryIndex,
            AppliedIndex = long.Max(applied, state.AppliedIndex),
            Revision = state.Revision,
            Digest = state.Digest,
            StateVersion = state.Version,
            NewestStateVersion = options.Limits.NewestStateVersion,
            HeldStateVersion = options.HoldStateVersion,
            ClusterTime = state.ClusterTime,
            Clock = context.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            SnapshotIndex = storage.Snapshots.Latest?.Index ?? 0,
            LastFlush = log.LastFlush,
            HasClockSkew = raft.Clocks.HasSkew,
            DiskPause = raft.DiskWatch.Pause,
            Divergence = files.Quarantine.Current,
            Fault = fault,
        };
    }

    /// <summary>Returns the status for other replicas: the facts of <see cref="Read"/>, and those that only peers need.</summary>
    /// <param name="credentials">The credentials that are accepted from clients; null while no clients are served.</param>
    /// <param name="token">Cancels the wait for the stored voters.</param>
    public async ValueTask<PeerStatus> ReadForPeersAsync(IClientCredentials? credentials, CancellationToken token)
    {
        var (context, _, files, peers, storage, raft) = common;
        var (voters, version) = await raft.CatchUp.ReadAsync(token).ConfigureAwait(false);
        var (status, state) = (Read(), files.Store.Summary);

        // After a fault, the state may contain only a part of an entry. So its credentials are not reported.
        var accepted = common.IsStateSound ? credentials?.Describe(new(files.Store)) : null;
        var first = context.Certificates.First;
        var (ofCertificates, ofTokens) = (context.Certificates.Problem, credentials?.FileProblem);
        var machines = common.IsStateSound && context.MachineHost is { HasRoutes: true } host
            ? files.Store.Read(host, static (now, of) => of.Describe(now))
            : null;
        var isLeader = raft.Cluster.IsLeading;
        return new()
        {
            ReplicaId = status.ReplicaId,
            Leader = status.Leader,
            Term = status.Term,
            LastIndex = status.LastIndex,
            CommitIndex = status.CommitIndex,
            AppliedIndex = status.AppliedIndex,
            Revision = status.Revision,
            Digest = status.Digest.ToArray(),
            Source = status.Source,
            AgeMs = (long?)status.StateAge?.TotalMilliseconds,
            HasClockSkew = status.HasClockSkew,
            IsDiskPaused = status.DiskPause is not null,
            HasDiverged = status.Divergence is not null,
            SnapshotIndex = status.SnapshotIndex,
            StateVersion = status.StateVersion,
            NewestStateVersion = context.Options.AllowedStateVersion,
            HeldStateVersion = status.HeldStateVersion,
            Fault = status.Fault?.Code,

            Incarnation = peers.Self.Incarnation,
            IsLeader = isLeader,
            Jobs = isLeader ? [.. context.Meter.Jobs.Select(job => job.Key)] : null,
            IsVoter = raft.Cluster.IsVoter,
            MissingVote = role.MissingVote?.Code,
            IsReader = context.Options.Reader,
            ConfigurationIndex = version,
            Voters = voters,
            FoundedWith = files.Folder.Meta!.FoundedWith?.ToArray(),
            IsFetchingSnapshot = storage.Installer.IsFetching,
            InstalledSnapshotIndex = storage.Installer.LastFetchedIndex,
            SnapshotTime = storage.Snapshots.Latest?.ReadTime() ?? 0,
            FoundingId = state.FoundingId,
            OwnBytesMax = context.Options.OwnLimit.BytesMax,
            OwnCallerBytesMax = context.Options.OwnLimit.CallerBytesMax,
            StateBytes = state.Bytes,
            StateBytesMax = state.Limit.BytesMax,
            FullestRoom = state.FullestRoom.Name,
            FullestRoomPercent = state.FullestRoom.Percent,
            ConnectionsPercent = context.ConnectionsPercent(),
            LeaseGraceMs = state.LeaseGraceMs,
            ExpiryHoldMs = state.ExpiryHoldMs,
            BrokenInvariants = storage.Views.Invariants.Broken,
            SecretId = context.Options.SecretId,
            OtherSecretId = context.Options.OtherSecretId,
            AdminTokens = accepted?.AdminTokens,
            WeakTokens = accepted?.WeakTokens,
            ClientAddress = peers.Clients.Own,
            HasUnusableCertificate = ofCertificates is not null,
            HasUnusableTokens = ofTokens is not null,
            FileProblem = ofTokens ?? ofCertificates,
            AddressRange = machines?.Range,
            AddressValue = machines?.ValueName,
            HasEnrolmentSteps = machines?.HasSteps ?? false,
            AddressAdvice = machines?.Advice,
            CertificateUntil = first?.Certificate.Validity.Until.ToUnixTimeMilliseconds(),
            Renewal = first is { Renewal: not Renewal.None } due ? due.Renewal.ToString().ToLowerInvariant() : null,
        };
    }
}
