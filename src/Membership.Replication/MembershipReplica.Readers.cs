using Membership.Replication.Transport;
using Membership.State;

namespace Membership.Replication;

// Members for readers: replicas without a vote.
public sealed partial class MembershipReplica
{
    /// <summary>
    /// The age of a reader's state: the state contains every change that was acknowledged longer ago than this. Null for a voter, and for a reader that has no
    /// state yet.
    /// </summary>
    /// <remarks>
    /// Read the age before the state, so that the age holds for that state. The age does not depend on the clocks of other machines. Only between a start and
    /// the first contact with the cluster, it is the difference between this machine's clock and the cluster time of the state.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The replica is not started.</exception>
    public TimeSpan? StateAge => Engine.StateAge;

    /// <summary>
    /// Lists a replica as a reader, so that it may copy the log. The request goes to the leader. The reader can start before or after the call, with
    /// <see cref="MembershipReplicaOptions.Reader"/>. For a listed reader, the call stores the new address. <see cref="RemoveReplicaAsync"/> removes a reader.
    /// </summary>
    /// <remarks>A cluster has at most 100 readers.</remarks>
    /// <param name="reader">The reader, and the address at which the others reach its peer channel.</param>
    /// <param name="token">Cancels the wait. The change may still happen.</param>
    /// <exception cref="ArgumentException">The reader's id does not consist of 1 to 64 characters of <c>a-z 0-9 -</c>, or its address is invalid.</exception>
    /// <exception cref="ClusterChangeException">The change is not possible now. Nothing was changed.</exception>
    /// <exception cref="ReplicaUnavailableException">No leader responded in time. The change may or may not be done.</exception>
    /// <exception cref="InvalidOperationException">The replica is not started.</exception>
    public Task AddReaderAsync(ReplicaAddress reader, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(reader);
        if (!MembershipState.IsClusterId(reader.Id)) throw new ArgumentException("A replica id is 1 to 64 of a-z, 0-9 and '-'.", nameof(reader));
        var address = ReplicaAddress.TryParseEndPoint(reader.PeerAddress) ?? throw new ArgumentException($"'{reader.PeerAddress}' is not host:port.", nameof(reader));
        return Engine.ChangeRouter.RunAsync(ClusterChange.AddReader(new(reader.Id, address)), token);
    }
}
