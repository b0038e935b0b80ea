using Membership.Replication.Transport;

namespace Membership.Cluster.Tests;

/// <summary>Forwards batches. An <see cref="RpcClient"/> skips the checks of a <see cref="PeerClient"/>.</summary>
internal static class Forwarding
{
    public static Task<ForwardResult> ForwardAsync(
        this PeerClient peer, IReadOnlyList<ReadOnlyMemory<byte>> proposals, TimeSpan deadline, CancellationToken token = default) =>
        peer.ForwardAsync(proposals, [proposals.Count], deadline, token);

    public static Task<byte[]> ForwardAsync(this RpcClient peer, byte[] batch, int deadlineMs) => peer.ForwardGroupsAsync(batch, [1], deadlineMs);

    public static Task<byte[]> ForwardGroupsAsync(this RpcClient peer, byte[] batch, int[] groups, int deadlineMs) =>
        peer.CallAsync(PeerCalls.ForwardWithCommit, (batch, groups, deadlineMs), default);
}
