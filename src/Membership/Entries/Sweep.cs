using System.Buffers;
using System.Collections.Immutable;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership.Entries;

/// <summary>Removes expired memberships, nodes, join keys and join requests, in the name of the system.</summary>
/// <remarks>
/// Source: reference/time.md. An entry removes only a limited number of records. While further ones wait, the records that a mutation names are
/// removed directly before it. So no mutation needs code for expired nodes and members. Each method returns true when it has taken a revision. The context
/// then has the events.
/// </remarks>
internal sealed class Sweep(MutationContext c) : IIdSubstitution
{
    // Indexing a membership costs less than removing it. The indexes should catch up well before the sweep, because queries are slower until then.
    private const long IndexedPerRemoval = 8;

    private readonly ArrayBufferWriter<byte> _fields = new();
    private readonly List<NetworkId> _networks = [];
    private readonly List<NodeId> _nodes = [];
    private bool _hasBegun;
    private bool _onlyLooks;

    /// <summary>True while expired nodes or memberships wait for their removal.</summary>
    public bool IsBehind => Ends.First <= Ends.FixedNow;

    private ref readonly ExpiryTables Ends => ref c.State.Tables.Ends;

    /// <summary>Removes up to <paramref name="max"/> expired join keys, and as many expired join requests.</summary>
    public bool RemoveKeysAndRequests(int max)
    {
        if (!JoinKeyRemoval.HasExpired(c.State) && !JoinRequestRemoval.HasExpired(c.State)) return false;
        Begin();
        JoinKeyRemoval.Expired(c, max);
        JoinRequestRemoval.Expired(c, max);
        return End();
    }

    /// <summary>
    /// Removes expired memberships, and then expired nodes, up to <paramref name="max"/>. So a node with many memberships takes several entries.
    /// </summary>
    public bool RemoveOldest(int max)
    {
        c.State.IndexLeases(after: -1, Ends.Now, IndexedPerRemoval * max);
        if (c.State.Header.Hold.IsActive) return RemoveThoseNotHeld(max);
        for (var left = max; left > 0 && Ends.First <= Ends.Now; left--)
        {
            // The order of removals is part of the digest, so no deferred lease may come before the first indexed membership.
            IndexAhead(after: -1, max, () => Math.Min(Ends.FirstOfMembers, Ends.Now));
            if (Ends.MembersByEnd.TryGetFirst(out var first) && first.Key.Time <= Ends.Now) RemoveMember(first.Key.Network, OwnerOr(first.Key));
            else if (Ends.NodesByEnd.TryGetFirst(out first)) RemoveNode(new(first.Key.Id));
        }

        return End();
    }

    /// <summary>Returns true when <see cref="RemoveThoseOf"/> would remove a record.</summary>
    public bool NamesExpired(Actor actor, Mutation mutation)
    {
        _onlyLooks = true;
        var isFound = RemoveThoseOf(actor, mutation);
        _onlyLooks = false;
        return isFound;
    }

    /// <summary>Removes the expired records that a mutation would read.</summary>
    public bool RemoveThoseOf(Actor actor, Mutation? mutation)
    {
        RemoveNode(actor.Node);
        if (mutation is RunTransaction transaction)
        {
            foreach (var condition in transaction.Conditions) RemoveScope(condition.Scope, actor.Node);
            for (var step = 0; step < transaction.Steps.Length; step++) RemoveNamed(transaction.Steps[step].Mutation, actor.Node, transaction.Steps, step);
        }
        else if (mutation is not null)
        {
            RemoveNamed(mutation, actor.Node, steps: [], step: 0);
        }

        return End();
    }

    NetworkId IIdSubstitution.Replace(NetworkId network)
    {
        _networks.Add(network);
        return network;
    }

    NodeId IIdSubstitution.Replace(NodeId node)
    {
        _nodes.Add(node);
        return node;
    }

    // Held records stay at the start of the indexes. So the sweep looks only at the expiries since its last complete run.
    private bool RemoveThoseNotHeld(int max)
    {
        var hold = c.State.Header.Hold;
        IndexAhead(hold.SweptUntil, max, () => FindMembersNotHeld(hold, max) is var found && found.Count == max ? found[^1].Time : Ends.Now);
        var due = FindMembersNotHeld(hold, max);
        foreach (var (key, _) in Ends.NodesByEnd.Between(TimeKey.After(hold.SweptUntil), TimeKey.After(Ends.Now)))
        {
            if (due.Count == max) break;
            if (!hold.Keeps(c.State.Tables, new(key.Id))) due.Add(key);
        }

        foreach (var key in due)
        {
            if (key.Network.IsBackbone) RemoveNode(new(key.Id));
            else RemoveMember(key.Network, new(key.Id));
        }

        if (due.Count < max) c.State.Header.Hold = hold with { SweptUntil = Ends.Now };
        return End();
    }

    private List<TimeKey> FindMembersNotHeld(in ExpiryHold hold, int max)
    {
        List<TimeKey> due = [];
        foreach (var (key, _) in Ends.MembersByEnd.Between(TimeKey.After(hold.SweptUntil), TimeKey.After(Ends.Now)))
        {
            if (due.Count == max) break;

            // This membership has expired earlier, with a deferred lease.
            if (Ends.EndOf(new NodeId(key.Id)) < key.Time) continue;
            if (!hold.Keeps(c.State.Tables, key.Network, new(key.Id))) due.Add(key);
        }

        return due;
    }

    // Indexes the deferred leases up to a time, which may become earlier with each batch. A preview discards its work, and needs no exact order.
    private void IndexAhead(long after, int batch, Func<long> until)
    {
        var hasMore = !c.State.IsPreview && Ends.FirstDeferred <= Ends.Now;
        for (long size = batch; hasMore; size *= 2) hasMore = c.State.IndexLeases(after, until(), size);
    }

    private void RemoveNamed(Mutation mutation, NodeId actor, ImmutableArray<TransactionStep> steps, int step)
    {
        CollectIds(mutation);
        if (mutation.RegisteredKey is { } key) _nodes.Add(HolderAt(key, steps, step));
        if (mutation is LiftRemoval lift) _nodes.Add(HolderAt(lift.PublicKey, steps, step));
        foreach (var named in _nodes)
        {
            var node = NodeAt(named, steps, step);
            RemoveNode(node);
            foreach (var network in mutation.AffectsAllNetworks(c.State) ? Departure.NetworksOf(c, node) : _networks)
                RemoveScope(new(network, node), actor);
        }

        foreach (var network in _networks) RemoveScope(network, actor);
        if (mutation is RotateNodeKey rotation) RemoveNode(HolderOf(rotation.PublicKey));
        if (mutation is not SetValue value) return;

        var content = UniqueKey.Of(new(value.Scope, value.Name), value.Content.Bytes.ToArray());
        if (c.State.Tables.Values.Unique.TryGetValue(content, out var place)) RemoveScope(new ValueKey(place, value.Name).Scope, actor);
    }

    // Finds the ids in the fields by encoding and decoding them, so that no mutation needs code for this.
    private void CollectIds(Mutation mutation)
    {
        _networks.Clear();
        _nodes.Clear();
        _fields.ResetWrittenCount();
        var w = new FieldWriter(_fields);
        mutation.WriteFields(ref w);
        w.Flush();
        var r = new FieldReader(_fields.WrittenMemory) { Ids = this };
        MutationTable.Read(mutation.Kind, ref r);
    }

    // An expired owner goes first, because queries must search for its successor while it waits.
    private NodeId OwnerOr(TimeKey member) =>
        c.State.Tables.Owners.TryGetValue(member.Network, out var owner) && Ends.IsExpired(member.Network, owner) ? owner : new(member.Id);

    // A step that registers a known key stands for the node with that key.
    private NodeId NodeAt(NodeId named, ImmutableArray<TransactionStep> steps, int step)
    {
        if (TransactionStep.StepOf(named) is not { } source || source >= steps.Length) return named;
        return steps[source].Mutation.RegisteredKey is { } key ? HolderAt(key, steps, Math.Min(source, step)) : named;
    }

    // The sweep runs before the first step, so the state does not yet show the keys that earlier steps rotate to.
    private NodeId HolderAt(PublicKey key, ImmutableArray<TransactionStep> steps, int step)
    {
        if (c.StateVersion < StateVersions.RotatedKeysInTransactions) return HolderOf(key);
        for (var earlier = step - 1; earlier >= 0; earlier--)
        {
            if (steps[earlier].Mutation is RotateNodeKey rotation && rotation.PublicKey == key) return NodeAt(rotation.Node, steps, earlier);
        }

        return HolderOf(key);
    }

    private NodeId HolderOf(PublicKey key) => c.State.TryGetKeyHolder(key, out var holder) ? holder.Node : default;

    private void RemoveScope(Scope scope, NodeId actor)
    {
        var node = scope.Node ?? default;
        RemoveNode(node);
        if (scope.Network is not { } network) return;
        if (c.State.Tables.Owners.TryGetValue(network, out var owner)) RemoveMember(network, owner);
        RemoveSettersOfTokens(network);
        RemoveMember(network, actor);
        RemoveMember(network, node);

        // An invite ends with its inviter.
        if (!c.State.TryGetHeldInvite(node, network, out var invite)) return;
        RemoveNode(invite.Inviter);
        RemoveMember(network, invite.Inviter);
    }

    private void RemoveSettersOfTokens(NetworkId id)
    {
        if (!c.State.TryGetNetwork(id, out var network)) return;
        if (network.AdminToken is { } admin && c.State.Tables.HaveTokensExpired(id, admin.Setter)) RemoveMember(id, admin.Setter);
        if (network.JoinToken is { } join && c.State.Tables.HaveTokensExpired(id, join.Setter)) RemoveMember(id, join.Setter);
    }

    private void RemoveMember(NetworkId network, NodeId node)
    {
        if (!Ends.IsExpired(network, node) || !c.State.IsMember(network, node) || !Begin()) return;
        Departure.End(c, network, node, InviteRevokeCause.InviterLeft, DepartureCause.Expired);
        c.EndStep();
    }

    private void RemoveNode(NodeId id)
    {
        if (!Ends.IsExpired(id) || !c.State.IsRegistered(id)) return;
        foreach (var network in Departure.NetworksOf(c, id)) RemoveMember(network, id);
        if (!Begin()) return;
        Departure.Deregister(c, id, DepartureCause.Expired);
        c.EndStep();
    }

    // All removals of one call share a revision. Returns false when the call must not remove anything.
    private bool Begin()
    {
        if (!_hasBegun && !_onlyLooks)
        {
            c.State.Header.Revision++;
            c.Begin(Actor.System);
        }

        _hasBegun = true;
        return !_onlyLooks;
    }

    private bool End()
    {
        var hadBegun = _hasBegun;
        _hasBegun = false;
        return hadBegun;
    }
}
