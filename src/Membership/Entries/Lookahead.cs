using Membership.Collections;
using Membership.State;

namespace Membership.Entries;

/// <summary>
/// Loads records into the processor's cache before the next mutations of an entry read them. With a million memberships, most records must come
/// from main memory, and this class overlaps the waits of several mutations. It affects only speed.
/// </summary>
internal sealed class Lookahead(Draft state)
{
    // With fewer keys there are too few waits to overlap.
    private const int KeysMin = 4;

    // With fewer memberships or networks, their records are usually in the cache anyway.
    private const int MembersMin = 20_000;
    private const int NetworksMin = 2_000;

    private readonly Node?[] _nodes = new Node?[Prefetch.KeysMax];
    private readonly Network?[] _networks = new Network?[Prefetch.KeysMax];

    /// <summary>Loads the nodes, networks and memberships of these mutations.</summary>
    /// <param name="proposals">Up to <see cref="Prefetch.KeysMax"/> proposals.</param>
    public void FetchRecords(ReadOnlySpan<DecodedProposal> proposals)
    {
        if (state.Tables.Members.Count < MembersMin) return;
        Span<NodeNetworkKey> keys = stackalloc NodeNetworkKey[Prefetch.KeysMax];
        var count = 0;
        foreach (ref readonly var proposal in proposals)
        {
            if (proposal.Mutation?.Subject is { Network: { } network, Member: { } member }) keys[count++] = new(member, network);
        }

        if (count < KeysMin) return;
        FetchNodes(keys[..count]);
        if (state.Tables.Networks.Count >= NetworksMin) FetchNetworks(keys[..count]);
        Span<JoinKey> joins = stackalloc JoinKey[Prefetch.KeysMax];
        state.Tables.Members.GetMany(keys[..count], joins);
        Span<NodeId> members = stackalloc NodeId[Prefetch.KeysMax];
        state.Tables.MembersByJoin.GetMany(joins[..count], members);
    }

    private void FetchNodes(ReadOnlySpan<NodeNetworkKey> keys)
    {
        Span<NodeId> ids = stackalloc NodeId[Prefetch.KeysMax];
        for (var i = 0; i < keys.Length; i++) ids[i] = keys[i].Node;
        state.Tables.Nodes.GetMany(ids[..keys.Length], _nodes);
        foreach (ref var node in _nodes.AsSpan(0, keys.Length)) Prefetch.Object(ref node);
    }

    private void FetchNetworks(ReadOnlySpan<NodeNetworkKey> keys)
    {
        Span<NetworkId> ids = stackalloc NetworkId[Prefetch.KeysMax];
        for (var i = 0; i < keys.Length; i++) ids[i] = keys[i].Network;
        state.Tables.Networks.GetMany(ids[..keys.Length], _networks);
        foreach (ref var network in _networks.AsSpan(0, keys.Length)) Prefetch.Object(ref network);
        Span<NodeId> owners = stackalloc NodeId[Prefetch.KeysMax];
        state.Tables.Owners.GetMany(ids[..keys.Length], owners);
    }
}
