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

    // With fewer memberships, networks or sessions, their records are usually in the cache anyway.
    private const int MembersMin = 20_000;
    private const int NetworksMin = 2_000;
    private const int SessionsMin = 2_000;

    private const int SessionCacheLines = 5;

    private readonly Node?[] _nodes = new Node?[Prefetch.KeysMax];
    private readonly Network?[] _networks = new Network?[Prefetch.KeysMax];
    private readonly SessionKey[] _keys = new SessionKey[Prefetch.KeysMax];
    private readonly Session?[] _sessions = new Session?[Prefetch.KeysMax];

    /// <summary>Loads the sessions, nodes, networks and memberships of these mutations.</summary>
    /// <param name="proposals">Up to <see cref="Prefetch.KeysMax"/> proposals.</param>
    public void FetchRecords(ReadOnlySpan<DecodedProposal> proposals)
    {
        if (proposals.Length < KeysMin) return;
        if (state.Tables.Sessions.Count >= SessionsMin) FetchSessions(proposals);
        if (state.Tables.Members.Count >= MembersMin) FetchMemberships(proposals);
    }

    private void FetchSessions(ReadOnlySpan<DecodedProposal> proposals)
    {
        var keys = _keys.AsSpan(0, proposals.Length);
        Span<ulong> callers = stackalloc ulong[proposals.Length];
        for (var i = 0; i < keys.Length; i++)
        {
            keys[i] = SessionKey.Of(proposals[i].Header.Actor, proposals[i].Header.RequestId.Client);
            callers[i] = keys[i].Caller;
        }

        var sessions = _sessions.AsSpan(0, keys.Length);
        state.Tables.Sessions.GetMany(keys, sessions);
        foreach (ref var session in sessions) Prefetch.Object(ref session, SessionCacheLines);
        state.Tables.Shares.InSessions.PrefetchMany(callers);
    }

    private void FetchMemberships(ReadOnlySpan<DecodedProposal> proposals)
    {
        Span<NodeNetworkKey> keys = stackalloc NodeNetworkKey[Prefetch.KeysMax];
        var count = 0;
        foreach (ref readonly var proposal in proposals)
        {
            if (proposal.Mutation?.Subject is { Network: { } network, Member: { } member }) keys[count++] = new(member, network);
        }

        if (count < KeysMin) return;
        FetchNodes(keys[..count]);
        if (state.Tables.Networks.Count >= NetworksMin) FetchNetworks(keys[..count]);
        Span<JoinOrderKey> joins = stackalloc JoinOrderKey[Prefetch.KeysMax];
        state.Tables.Members.GetMany(keys[..count], joins);
        state.Tables.MembersByJoin.PrefetchMany(joins[..count]);
    }

    // A membership is in two indexes by the fixed expiry of its node.
    private void FetchEnds(ReadOnlySpan<NodeNetworkKey> keys, ReadOnlySpan<NodeId> nodes)
    {
        Span<StoredNodeExpiry> ends = stackalloc StoredNodeExpiry[keys.Length];
        state.Tables.Ends.Nodes.GetMany(nodes, ends);
        if (state.Tables.Ends.MembersByEnd.Count < MembersMin) return;
        Span<TimeKey> byEnd = stackalloc TimeKey[keys.Length];
        Span<NetworkTimeKey> byNetwork = stackalloc NetworkTimeKey[keys.Length];
        for (var i = 0; i < keys.Length; i++)
        {
            byEnd[i] = new(ends[i].Fixed, keys[i].Network, nodes[i].Number);
            byNetwork[i] = new(keys[i].Network, ends[i].Fixed, nodes[i]);
        }

        state.Tables.Ends.MembersByEnd.PrefetchMany(byEnd);
        state.Tables.Ends.MembersByNetwork.PrefetchMany(byNetwork);
    }

    private void FetchNodes(ReadOnlySpan<NodeNetworkKey> keys)
    {
        Span<NodeId> ids = stackalloc NodeId[Prefetch.KeysMax];
        for (var i = 0; i < keys.Length; i++) ids[i] = keys[i].Node;
        state.Tables.Nodes.GetMany(ids[..keys.Length], _nodes);
        foreach (ref var node in _nodes.AsSpan(0, keys.Length)) Prefetch.Object(ref node);
        if (!state.Tables.Ends.Nodes.IsEmpty) FetchEnds(keys, ids[..keys.Length]);
    }

    private void FetchNetworks(ReadOnlySpan<NodeNetworkKey> keys)
    {
        Span<NetworkId> ids = stackalloc NetworkId[Prefetch.KeysMax];
        for (var i = 0; i < keys.Length; i++) ids[i] = keys[i].Network;
        state.Tables.Networks.GetMany(ids[..keys.Length], _networks);
        foreach (ref var network in _networks.AsSpan(0, keys.Length)) Prefetch.Object(ref network);
        state.Tables.Owners.PrefetchMany(ids[..keys.Length]);
    }
}
