using System.Collections.Immutable;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Commands;

/// <summary>The commands for operators.</summary>
internal static class ClusterCommands
{
    private static readonly Field<string> ReplicaRole = new(
        "role", FieldTypes.Text, "One of leader, follower, reader, standby, stopped, removed and unreachable.", "\"leader\"");

    private static readonly Shape<ReplicaAnswer, ReplicaAnswer> Replica = new("Replica", a => new()
    {
        Replica = a.Take(Field.Replica, r => r.Replica),
        RaftAddress = a.Take(Field.RaftAddress, r => r.RaftAddress),
        PeerAddress = a.Take(Field.PeerAddress, r => r.PeerAddress),
        ClientAddress = a.Maybe(Field.ClientAddress, r => r.ClientAddress),
        Role = a.Take(ReplicaRole, r => r.Role),
        IsVoter = a.IfTrue(Field.Voter, r => r.IsVoter),
        IsReader = a.IfTrue(Field.Reader, r => r.IsReader),
        Source = a.Maybe(Field.Source, r => r.Source),
        AgeMs = a.Maybe(Field.AgeMs, r => r.AgeMs),
        Progress = a.Group<ReplicaProgress, ReplicaProgress>(Field.Term, r => r.Progress, Progress),
        SecretId = a.Maybe(Field.SecretId, r => r.SecretId),
        OtherSecretId = a.Maybe(Field.OtherSecretId, r => r.OtherSecretId),
        AdminTokens = a.Maybe(Field.AdminTokens, r => r.AdminTokens),
        WeakTokens = a.Maybe(Field.WeakTokens, r => r.WeakTokens),
        HeldVersion = a.Maybe(Field.HeldVersion, r => r.HeldVersion),
        FoundingId = a.Maybe(Field.FoundingId, r => r.FoundingId),
        StateBytes = a.Maybe(Field.StateBytes, r => r.StateBytes),
        StateBytesMax = a.Maybe(Field.StateBytesMax, r => r.StateBytesMax),
        OwnStateBytesMax = a.Maybe(Field.OwnStateBytesMax, r => r.OwnStateBytesMax),
        FullestRoom = a.Maybe(Field.FullestRoom, r => r.FullestRoom),
        FullestRoomPercent = a.Maybe(Field.FullestRoomPercent, r => r.FullestRoomPercent),
        ConnectionsPercent = a.Maybe(Field.ConnectionsPercent, r => r.ConnectionsPercent),
        LeaseGraceMs = a.Maybe(Field.LeaseGraceMs, r => r.LeaseGraceMs),
        ExpiryHoldMs = a.Maybe(Field.ExpiryHoldMs, r => r.ExpiryHoldMs),
        BrokenInvariants = a.Maybe(Field.BrokenInvariants, r => r.BrokenInvariants),
        FileProblem = a.Maybe(Field.FileProblem, r => r.FileProblem),
        AddressAdvice = a.Maybe(Field.AddressAdvice, r => r.AddressAdvice),
        CertificateUntil = a.Maybe(Field.CertificateUntil, r => r.CertificateUntil),
        Renewal = a.Maybe(Field.Renewal, r => r.Renewal),
        Health = a.Take(Field.Health, r => r.Health),
    });

    public static readonly Change<bool, CorrectClusterTime, TimeSpan> CorrectClusterTime = new(
        "correct_cluster_time", "Sets cluster time back to match the replicas' clocks.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new CorrectClusterTime { Confirms = f.IfTrue(Field.Confirm, confirms => confirms) },
        answer: a => TimeSpan.FromSeconds(a.Take(Field.SetBackS, x => x.Results.SetBackS)))
    {
        IsStep = false,
    };

    public static readonly Question<None, GetStatus, StatusAnswer, StatusAnswer> Status = new(
        "status", "Returns the status of the replica that receives the request.",
        request: _ => new(),
        find: null,
        answer: a => new()
        {
            Revision = a.Revision(),
            Cluster = a.Take(Field.Cluster, x => x.Value.Cluster),
            Replica = a.Take(Field.Replica, x => x.Value.Replica),
            Leader = a.Maybe(Field.Leader, x => x.Value.Leader),
            Term = a.Take(Field.Term, x => x.Value.Term),
            CommitIndex = a.Take(Field.Commit, x => x.Value.CommitIndex),
            AppliedIndex = a.Take(Field.Applied, x => x.Value.AppliedIndex),
            Digest = a.Take(Field.Digest, x => x.Value.Digest),
            Lag = a.Take(Field.Lag, x => x.Value.Lag),
            LagMs = a.Maybe(Field.LagMs, x => x.Value.LagMs),
            Version = a.Take(Field.Version, x => x.Value.Version),
            ClusterTime = a.Maybe(Field.ClusterTime, x => x.Value.ClusterTime),
            Clock = a.Maybe(Field.Clock, x => x.Value.Clock),
        })
    {
        IsPlain = false,
        IsAboutReplica = true,
    };

    public static readonly Question<None, ClusterStatus, IReadOnlyList<ReplicaAnswer>, ImmutableArray<ReplicaAnswer>> ClusterStatus = new(
        "cluster_status", "Returns the status of all replicas.",
        request: _ => new(),
        find: null,
        answer: a =>
        {
            var tolerance = a.Of(x => ReplicaAnswer.ToleranceOf(x.Value));
            tolerance.Maybe(Field.Voters, t => t?.Voters);
            tolerance.Maybe(Field.HealthyVoters, t => t?.HealthyVoters);
            tolerance.Maybe(Field.FailuresTolerated, t => t?.Failures);
            return a.List(Field.Replicas, Replica, x => x.Value);
        },
        CommandOrder.Exclusive)
    {
        IsPlain = false,
    };

    public static readonly Question<ClusterAdd, ClusterAdd, object, ulong> Add = ChangeOf<ClusterAdd>(
        "cluster_add", "Adds a running, empty replica as a voter.",
        f => new(f.Take(Field.Replica, c => c.Replica), f.Take(Field.RaftAddress, c => c.RaftAddress), f.Take(Field.PeerAddress, c => c.PeerAddress)));

    public static readonly Question<ClusterAddReader, ClusterAddReader, object, ulong> AddReader = ChangeOf<ClusterAddReader>(
        "cluster_add_reader", "Adds a replica as a reader, which copies the log but does not vote.",
        f => new(f.Take(Field.Replica, c => c.Replica), f.Take(Field.PeerAddress, c => c.PeerAddress)));

    public static readonly Question<ClusterRemove, ClusterRemove, object, ulong> Remove = ChangeOf<ClusterRemove>(
        "cluster_remove", "Removes a replica permanently.", f => new(f.Take(Field.Replica, c => c.Replica)));

    public static readonly Question<ClusterTransfer, ClusterTransfer, object, ulong> Transfer = ChangeOf<ClusterTransfer>(
        "cluster_transfer", "Transfers leadership to another replica.", f => new(f.Maybe(Field.Replica, c => c.Replica)));

    public static readonly Question<SnapshotRead, SnapshotRead, SnapshotPieceAnswer, SnapshotPieceAnswer> SnapshotRead = new(
        "snapshot_read", "Reads a snapshot chunk for a backup.",
        request: f => new((ulong?)f.Maybe(Field.Index, r => (long?)r.Index), (ulong)f.Take(Field.Offset, r => (long)r.Offset), f.Take(Field.Length, r => r.Length)),
        find: null,
        answer: a => new(
            a.Take(Field.Index, x => x.Value.Index), a.Take(Field.Size, x => x.Value.Size), a.Take(Field.Sha256, x => x.Value.Sha256),
            a.Take(Field.Offset, x => x.Value.Offset), a.Take(Field.Data, x => x.Value.Data), a.Take(Field.More, x => x.Value.HasMore)),
        CommandOrder.Exclusive)
    {
        IsPlain = false,
        IsAboutReplica = true,
    };

    // The answer to a change of the cluster has only its revision.
    private static Question<T, T, object, ulong> ChangeOf<T>(string name, string summary, Form<T, T> request)
        where T : Query => new(name, summary, request, find: null, answer: a => a.Revision(), CommandOrder.Exclusive) { IsPlain = false };

    private static ReplicaProgress Progress(Fields<ReplicaProgress> a) => new()
    {
        Term = a.Take(Field.Term, p => p.Term),
        CommitIndex = a.Take(Field.Commit, p => p.CommitIndex),
        AppliedIndex = a.Take(Field.Applied, p => p.AppliedIndex),
        Lag = a.Take(Field.Lag, p => p.Lag),
        Revision = a.Take(Field.Revision, p => p.Revision),
        Digest = a.Take(Field.Digest, p => p.Digest),
        SnapshotIndex = a.Take(Field.Snapshot, p => p.SnapshotIndex),
        Version = a.Take(Field.Version, p => p.Version),
    };
}
