using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Membership.State;

namespace Membership.Queries;

/// <summary>What a host's peer stream tells a machine about itself.</summary>
/// <param name="Self">The node in the form of a peer, with its own selected values.</param>
/// <param name="Networks">The rest of each membership, in the order of the node's networks.</param>
internal sealed record OwnRecord(Peer Self, ImmutableArray<OwnNetwork> Networks)
{
    /// <summary>The host name that the machine has claimed; empty for none. Null unless the stream's host accepts claims.</summary>
    public string? HostName { get; init; }

    /// <inheritdoc cref="PeerView.Colliding"/>
    public ImmutableArray<NumberKey> Colliding { get; init; } = [];

    /// <summary>Returns null when the node has no selected network.</summary>
    public static OwnRecord? Of(PeerView view)
    {
        if (view.FindSelf() is not { } self) return null;
        var (networks, room) = (ImmutableArray.CreateBuilder<OwnNetwork>(self.Networks.Length), PeerView.ValueBytesMax);
        foreach (var membership in self.Networks) networks.Add(Describe(view.State, membership, self.Node, ref room));
        var acceptsClaims = view.Selection.IsOfMachine && view.State.Version >= StateVersions.Machines;
        var hostName = acceptsClaims ? view.State.Tables.Machines.Claims.GetValueOrDefault(self.Node) ?? "" : null;
        return new(self, networks.MoveToImmutable()) { HostName = hostName, Colliding = view.Colliding };
    }

    /// <summary>Returns a hash that changes with the record. A waiting stream keeps only this.</summary>
    public ulong Stamp()
    {
        var stamp = Add(PeerStream.AddColliding(PeerStream.AddSelf(0, Self), Colliding), HostName);
        foreach (var own in Networks)
        {
            stamp = Add(Add(PeerStream.Add(stamp, own.Membership.Network.Value), own.Name), own.Membership.Name);
            stamp = PeerStream.Add(stamp, (ulong)(own.ExpiresAtS ?? 0));
            stamp = PeerStream.Add(stamp, (own.IsSuspended ? 1UL : 0) | (own.AwaitsApproval ? 2UL : 0) | (own.IsTruncated ? 4UL : 0));
            foreach (var value in own.Values) stamp = PeerStream.Add(stamp, value.Revision);
        }

        return stamp;
    }

    private static ulong Add(ulong stamp, string? text) => text is null ? stamp : XxHash64.HashToUInt64(MemoryMarshal.AsBytes(text.AsSpan()), (long)stamp);

    private static OwnNetwork Describe(MembershipState state, SharedNetwork membership, NodeId node, ref int room)
    {
        ref readonly var tables = ref state.Tables;
        var network = membership.Network;
        var nodeEnd = tables.Ends.Nodes.TryGetValue(node, out var ofNode) ? ofNode.Fixed : ExpiryTables.Never;
        var expiresAt = ClusterClock.DateOf(state.Header, Math.Min(tables.Ends.OwnEndOf(network, node), nodeEnd));
        var own = new OwnNetwork(membership, tables.Networks.Get(network).Name, expiresAt / 1000);
        if (!tables.IsIsolated(network, node)) return WithValues(own, tables, node, ref room);

        // To the machine, its enrolment steps are part of the approval.
        var isWaiting = tables.AwaitsApproval(network, node) || !tables.IsSuspended(network, node);
        return own with { IsSuspended = true, AwaitsApproval = isWaiting };
    }

    // A quiet value has no events, so the stream would miss its changes.
    private static OwnNetwork WithValues(OwnNetwork own, in Tables tables, NodeId node, ref int room)
    {
        Scope scope = own.Membership.Network;
        var (from, to) = ValueKey.RangeOf(scope);
        foreach (var (key, row) in tables.Values.Rows.Between(from, to))
        {
            if (tables.Values.DeclarationOf(key.Name) is not { Quiet: false } declaration) continue;
            if (!Access.Grants(tables, Actor.ForNode(node), scope, declaration.Readers)) continue;
            var value = new StoredValue(scope, key.Name, row.Content, row.Revision);
            if (PeerView.BytesOf(value) > room)
            {
                own = own with { IsTruncated = true };
                continue;
            }

            room -= PeerView.BytesOf(value);
            own = own with { Values = own.Values.Add(value) };
        }

        return own;
    }
}

/// <summary>A membership as its own machine sees it.</summary>
/// <param name="Membership">The network, the role and the tags.</param>
/// <param name="Name">The network's name.</param>
/// <param name="ExpiresAtS">The earlier of the membership's and the node's fixed expiry, in Unix seconds; null for none.</param>
internal readonly record struct OwnNetwork(SharedNetwork Membership, string Name, long? ExpiresAtS)
{
    public bool IsSuspended { get; init; }

    public bool AwaitsApproval { get; init; }

    /// <summary>The network's values that the node may read. A suspended member gets none.</summary>
    public ImmutableArray<StoredValue> Values { get; init; } = [];

    /// <summary>True when values are missing, because those of all the node's networks exceed <see cref="PeerView.ValueBytesMax"/>.</summary>
    public bool IsTruncated { get; init; }
}
