using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Replication;
using Membership.Replication.Transport;

namespace Membership.Registry.Handling;

/// <summary>Reports the status of all replicas, and changes the cluster. Any replica can answer these commands of operators.</summary>
/// <remarks>Thread-safe. The caller must have checked that the request comes from an admin.</remarks>
internal sealed class ClusterHandler(MembershipReplica replica, TimeProvider time)
{
    private const int ReplicaLengthMax = 64;
    private const int AddressLengthMax = 300;

    // The maximum duration of a change. It is long, because a new replica must first receive the state. Clients wait a little longer than this time.
    private static readonly TimeSpan ChangeMax = TimeSpan.FromMinutes(2);

    /// <summary>Writes the answer.</summary>
    /// <exception cref="ReplicaUnavailableException">The leader is unknown or does not answer.</exception>
    public async Task HandleAsync(Request request, AnswerWriter writer, CancellationToken token)
    {
        if (request.Command is ClusterStatus)
        {
            writer.WriteCluster(request, replica.Status.Revision, [.. (await replica.ClusterStatusAsync(token).ConfigureAwait(false)).Select(ToAnswer)]);
            return;
        }

        if (AddressFaultOf(request.Command) is { } field)
        {
            writer.WriteError(new(Code.InvalidArgument) { Field = field });
            return;
        }

        await ChangeAsync(request, writer, token).ConfigureAwait(false);
    }

    private async Task ChangeAsync(Request request, AnswerWriter writer, CancellationToken token)
    {
        using var end = new TimeLimit(ChangeMax, time, token);
        try
        {
            var change = request.Command switch
            {
                ClusterAdd add => ClusterChange.Add(AddressOf(add)),
                ClusterAddReader add => ClusterChange.AddReader(new(add.Replica, ReplicaAddress.TryParseEndPoint(add.PeerAddress)!)),
                ClusterRemove remove => ClusterChange.Remove(remove.Replica),
                ClusterTransfer transfer => ClusterChange.Transfer(transfer.Replica),
                _ => throw new ArgumentException($"{request.Type} does not change the cluster.", nameof(request)),
            };
            await replica.ChangeClusterAsync(change with { AdminToken = request.AdminToken }, end.Token).ConfigureAwait(false);
            writer.WriteDone(request, replica.Status.Revision);
        }
        catch (ClusterChangeException e)
        {
            writer.WriteError(new(e.Code) { Detail = e.Message.Length > 0 ? e.Message : null });
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            writer.WriteError(new(Code.OutcomeUnknown));
        }
    }

    private static ReplicaAddress AddressOf(ClusterAdd add) => new(
        add.Replica, ReplicaAddress.TryParseEndPoint(add.RaftAddress)!, ReplicaAddress.TryParseEndPoint(add.PeerAddress)!);

    private static string? AddressFaultOf(Command command) => command switch
    {
        ClusterAdd add when !State.MembershipState.IsClusterId(add.Replica) => "replica",
        ClusterAdd add when !IsAddress(add.RaftAddress) => "raft_address",
        ClusterAdd add when !IsAddress(add.PeerAddress) => "peer_address",
        ClusterAddReader add when !State.MembershipState.IsClusterId(add.Replica) => "replica",
        ClusterAddReader add when !IsAddress(add.PeerAddress) => "peer_address",

        // Errors and log messages repeat the id.
        ClusterRemove { Replica.Length: > ReplicaLengthMax } or ClusterTransfer { Replica.Length: > ReplicaLengthMax } => "replica",
        _ => null,
    };

    private static bool IsAddress(string text) => text.Length <= AddressLengthMax && ReplicaAddress.TryParseEndPoint(text) is not null;

    private static ReplicaAnswer ToAnswer(ReplicaReport report) => new()
    {
        Replica = report.Address.Id,
        RaftAddress = report.Address.RaftAddress,
        PeerAddress = report.Address.PeerAddress,
        ClientAddress = report.ClientAddress,
        Role = report.Role.ToString().ToLowerInvariant(),
        IsVoter = report.IsVoter,
        IsReader = report.IsReader,
        Source = report.Source,
        AgeMs = (long?)report.StateAge?.TotalMilliseconds,
        Progress = report.Digest is not { } digest ? null : new()
        {
            Term = report.Term,
            CommitIndex = report.CommitIndex,
            AppliedIndex = report.AppliedIndex,
            Lag = report.Lag,
            Revision = report.Revision,
            Digest = digest.ToString(),
            SnapshotIndex = report.SnapshotIndex,
            Version = report.StateVersion,
        },
        SecretId = report.SecretId,
        OtherSecretId = report.OtherSecretId,
        AdminTokens = report.AdminTokens,
        WeakTokens = report.WeakTokens,
        HeldVersion = report.HeldStateVersion,
        FoundingId = report.FoundingId,
        StateBytes = report.StateBytes,
        StateBytesMax = report.StateBytesMax,
        OwnStateBytesMax = report.OwnStateBytesMax,
        FullestRoom = report.FullestRoom?.Name,
        FullestRoomPercent = report.FullestRoom?.Percent,
        ConnectionsPercent = report.ConnectionsPercent,
        LeaseGraceMs = (long?)report.LeaseGrace?.TotalMilliseconds,
        ExpiryHoldMs = (long?)report.ExpiryHold?.TotalMilliseconds,
        BrokenInvariants = report.BrokenInvariants,
        FileProblem = report.FileProblem,
        AddressAdvice = report.Machines?.Advice,
        CertificateUntil = report.CertificateUntil?.ToUnixTimeMilliseconds(),
        Renewal = report.Renewal,
        Health = report.Health,
    };
}
