namespace Membership.State;

internal sealed partial class Draft
{
    /// <summary>Finds a join key that was not removed yet, live or expired.</summary>
    public bool TryGetJoinKey(JoinKeyName name, out JoinKeyRow key) => Tables.Joins.Keys.TryGetValue(name, out key!);

    public JoinKeyRow GetJoinKey(JoinKeyName name) => Tables.Joins.Keys.Get(name);

    /// <summary>Adds a join key, or replaces one with the same end.</summary>
    public void PutJoinKey(JoinKeyName name, JoinKeyRow key)
    {
        ref var joins = ref Tables.Joins;
        if (TryGetJoinKey(name, out var old)) Subtract(_hasher.Hash(name, old));
        else if (key.End != ExpiryTables.Never) joins.KeysByEnd = joins.KeysByEnd.Set(new(key.End, name.Network, name.Id), default, _mark);
        Add(_hasher.Hash(name, key));
        joins.Keys = joins.Keys.Set(name, key, _mark);
    }

    public void RemoveJoinKey(JoinKeyName name, JoinKeyRow key)
    {
        ref var joins = ref Tables.Joins;
        Subtract(_hasher.Hash(name, key));
        joins.Keys = joins.Keys.Remove(name, _mark);
        joins.KeysByEnd = joins.KeysByEnd.Remove(new(key.End, name.Network, name.Id), _mark);
        foreach (var (pair, _) in joins.RemovedPairs.CopyRange(KeyAndPair.RangeOf((name, name with { Id = name.Id + 1 })))) RemoveRemovedPair(pair);
    }

    public Removal? FindRemoval(in RemovalKey key) => Tables.Joins.Removals.TryGetValue(key, out var removal) ? removal : null;

    /// <summary>Adds or replaces a removal.</summary>
    public void PutRemoval(in RemovalKey key, Removal removal)
    {
        TakeRemoval(key);
        ref var joins = ref Tables.Joins;
        Add(_hasher.Hash(key, removal));
        joins.Removals = joins.Removals.Set(key, removal, _mark);
        joins.RemovalsByAge = joins.RemovalsByAge.Set(RemovalAgeKey.Of(key, removal), default, _mark);
        if (removal.Cause == RemovalCause.Suspended) joins.SuspendedPairs = joins.SuspendedPairs.Set(PairAndNetwork.Of(key), default, _mark);
        if (removal.IsKeyless) joins.KeylessPairs = joins.KeylessPairs.Set(PairAndNetwork.Of(key), default, _mark);
    }

    /// <summary>Stores a removal, and forgets the oldest one of a full group. Forgetting gives a machine no more than a new key pair does.</summary>
    public void StoreRemoval(RemovalKey key, Removal removal)
    {
        PutRemoval(key, removal);
        var group = RemovalAgeKey.RangeOf(key.Network, removal.Group);
        var max = removal.Group == RemovalGroup.OnlyKeys ? (Limits.RemovedKeyPairsMax + 9) / 10 : Limits.RemovedKeyPairsMax;
        if (Tables.Joins.RemovalsByAge.CountBetween(group.From, group.To) <= max) return;
        var oldest = Tables.Joins.RemovalsByAge.CopyRange(group, 1)[0].Key;
        TakeRemoval(new(key.Network, oldest.Pair));
    }

    /// <summary>Deletes a removal, and returns it; null when there is none.</summary>
    public Removal? TakeRemoval(in RemovalKey key)
    {
        if (FindRemoval(key) is not { } removal) return null;
        ref var joins = ref Tables.Joins;
        Subtract(_hasher.Hash(key, removal));
        joins.Removals = joins.Removals.Remove(key, _mark);
        joins.RemovalsByAge = joins.RemovalsByAge.Remove(RemovalAgeKey.Of(key, removal), _mark);
        if (removal.Cause == RemovalCause.Suspended) joins.SuspendedPairs = joins.SuspendedPairs.Remove(PairAndNetwork.Of(key), _mark);
        if (removal.IsKeyless) joins.KeylessPairs = joins.KeylessPairs.Remove(PairAndNetwork.Of(key), _mark);
        return removal;
    }

    /// <summary>Stores an expiry if a caller has set it and it is in the future. At the limit, the network drops its earliest one.</summary>
    public void KeepExpiry(in PairAndNetwork key, KeptExpiry expiry)
    {
        if (expiry.End == ExpiryTables.Never || expiry.End <= Now || expiry.Setter.YieldsToKey) return;
        PutKeptExpiry(key, expiry);
        var range = KeptExpiryKey.RangeOf(key.Network);
        if (Tables.Joins.KeptExpiriesByEnd.CountBetween(range.From, range.To) <= Limits.RemovedKeyPairsMax) return;
        var earliest = Tables.Joins.KeptExpiriesByEnd.CopyRange(range, 1)[0].Key;
        RemoveKeptExpiry(new(earliest.Pair, key.Network));
    }

    public void PutKeptExpiry(in PairAndNetwork key, KeptExpiry expiry)
    {
        RemoveKeptExpiry(key);
        ref var joins = ref Tables.Joins;
        Add(_hasher.Hash(key, expiry));
        joins.KeptExpiries = joins.KeptExpiries.Set(key, expiry, _mark);
        joins.KeptExpiriesByEnd = joins.KeptExpiriesByEnd.Set(new(key.NetworkNumber, expiry.End, key.Pair), default, _mark);
    }

    public void RemoveKeptExpiry(in PairAndNetwork key)
    {
        ref var joins = ref Tables.Joins;
        if (!joins.KeptExpiries.TryGetValue(key, out var expiry)) return;
        Subtract(_hasher.Hash(key, expiry));
        joins.KeptExpiries = joins.KeptExpiries.Remove(key, _mark);
        joins.KeptExpiriesByEnd = joins.KeptExpiriesByEnd.Remove(new(key.NetworkNumber, expiry.End, key.Pair), _mark);
    }

    /// <summary>Replaces what a join key remembers of a key pair. A pair without an end needs no record.</summary>
    public void PutRemovedPair(KeyAndPair pair, RemovedPair removed)
    {
        RemoveRemovedPair(pair);
        if (removed.End == ExpiryTables.Never) return;
        Add(_hasher.Hash(pair, removed));
        Tables.Joins.RemovedPairs = Tables.Joins.RemovedPairs.Set(pair, removed, _mark);
    }

    public void RemoveRemovedPair(KeyAndPair pair)
    {
        if (!Tables.Joins.RemovedPairs.TryGetValue(pair, out var old)) return;
        Subtract(_hasher.Hash(pair, old));
        Tables.Joins.RemovedPairs = Tables.Joins.RemovedPairs.Remove(pair, _mark);
    }

    public bool HasLiveJoinRequest(NetworkId network, NodeId node) =>
        Tables.Joins.Requests.TryGetValue(new(node, network), out var createdAt) && createdAt >= LiveSince;

    public void AddJoinRequest(NetworkId network, NodeId node, long createdAt)
    {
        ref var joins = ref Tables.Joins;
        Add(_hasher.HashJoinRequest(new(node, network), createdAt));
        joins.Requests = joins.Requests.Set(new(node, network), createdAt, _mark);
        joins.RequestsByNetwork = joins.RequestsByNetwork.Set(new(network, node), createdAt, _mark);
        joins.RequestsByAge = joins.RequestsByAge.Set(new(createdAt, network, node.Number), default, _mark);
    }

    public void RemoveJoinRequest(NetworkId network, NodeId node, long createdAt)
    {
        ref var joins = ref Tables.Joins;
        Subtract(_hasher.HashJoinRequest(new(node, network), createdAt));
        joins.Requests = joins.Requests.Remove(new(node, network), _mark);
        joins.RequestsByNetwork = joins.RequestsByNetwork.Remove(new(network, node), _mark);
        joins.RequestsByAge = joins.RequestsByAge.Remove(new(createdAt, network, node.Number), _mark);
    }
}
