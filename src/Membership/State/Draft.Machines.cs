namespace Membership.State;

internal sealed partial class Draft
{
    /// <summary>Stores the settings. If they name other numbers than before, this takes a step for each number.</summary>
    public void PutMachineSettings(MachineSettings settings)
    {
        ref var machines = ref Tables.Machines;
        var indexed = machines.Plan?.ValueName;
        if (machines.Settings is { } old) Subtract(_hasher.Hash(old));
        Add(_hasher.Hash(settings));
        machines.Settings = settings;
        if (settings.Plan?.ValueName == indexed) return;

        (machines.Holders, machines.Taken, machines.Shared) = (default, default, default);
        if (settings.Plan is null) return;
        foreach (var holder in Addresses.HoldersIn(Tables, settings.ValueName, network: null)) IndexNumber(holder);
    }

    /// <summary>Sets the time at which a node without a lease was last seen; null removes it.</summary>
    public void PutSeen(NodeId node, long? time)
    {
        ref var seen = ref Tables.Machines.Seen;
        if (seen.TryGetValue(node, out var old)) Subtract(_hasher.HashSeen(node, old));
        else if (time is null) return;

        if (time is not null) Add(_hasher.HashSeen(node, time.Value));
        seen = time is null ? seen.Remove(node, _mark) : seen.Set(node, time.Value, _mark);
    }

    /// <summary>Forgets the renewals that a wrong clock has dated after a time.</summary>
    public void ForgetSeenAfter(long time)
    {
        if (IsPreview) return;
        foreach (var (node, seen) in Tables.Machines.Seen.CopyRange((default, new(uint.MaxValue))))
        {
            if (seen > time) PutSeen(node, time: null);
        }

        // Without this, the nodes that have lost their time would count as unseen since their registration.
        if (StateVersion >= StateVersions.Machines && !Tables.Nodes.IsEmpty) PutSeen(NodeId.Nobody, time);
    }

    /// <summary>Sets the host name that a machine claims; null removes it.</summary>
    public void PutClaim(NodeId node, string? hostName)
    {
        ref var claims = ref Tables.Machines.Claims;
        if (claims.TryGetValue(node, out var old)) Subtract(_hasher.HashClaim(node, old));
        else if (hostName is null) return;

        if (hostName is not null) Add(_hasher.HashClaim(node, hostName));
        claims = hostName is null ? claims.Remove(node, _mark) : claims.Set(node, hostName, _mark);
    }

    /// <summary>Sets the name of a member; null removes it.</summary>
    public void PutName(NodeNetworkKey member, string? name)
    {
        ref var machines = ref Tables.Machines;
        if (machines.Names.TryGetValue(member, out var old))
        {
            Subtract(_hasher.HashName(member, old));
            machines.Names = machines.Names.Remove(member, _mark);
            machines.ByName = machines.ByName.Remove(new(old, member.Network), _mark);
        }

        if (name is null) return;
        Add(_hasher.HashName(member, name));
        machines.Names = machines.Names.Set(member, name, _mark);
        machines.ByName = machines.ByName.Set(new(name, member.Network), member.Node, _mark);
    }

    /// <summary>Sets what a membership still waits for; null for nothing.</summary>
    public void PutPending(NodeNetworkKey member, PendingEnrolment? pending)
    {
        ref var machines = ref Tables.Machines;
        if (machines.Pending.TryGetValue(member, out var old))
        {
            Subtract(_hasher.Hash(member, old));
            machines.Pending = machines.Pending.Remove(member, _mark);
            machines.Due = machines.Due.Remove(member, _mark);
        }

        if (pending is null) return;
        Add(_hasher.Hash(member, pending));
        machines.Pending = machines.Pending.Set(member, pending, _mark);
        if (pending.IsDue) machines.Due = machines.Due.Set(member, default, _mark);
    }

    // Returns null unless the value is a member's number under the stored range.
    private NumberKey? HolderOf(in ValueKey key, in ValueRow row)
    {
        if (key.Name != Tables.Machines.Plan?.ValueName || key.Scope is not { Network: { } network, Node: { } node }) return null;
        return ValueContent.ReadNumber(row.Bytes) is { } number ? new(number, node, network) : null;
    }

    private void IndexNumber(NumberKey holder)
    {
        ref var machines = ref Tables.Machines;
        machines.Holders = machines.Holders.Set(holder, default, _mark);
        if (!machines.Taken.ContainsKey(holder.Number)) machines.Taken = machines.Taken.Set(holder.Number, default, _mark);
        else if (HasSeveralNodes(holder.Number)) machines.Shared = machines.Shared.Set(holder.Number, default, _mark);
    }

    private void UnindexNumber(NumberKey holder)
    {
        ref var machines = ref Tables.Machines;
        var (from, to) = NumberKey.RangeOf(holder.Number, holder.Number);
        machines.Holders = machines.Holders.Remove(holder, _mark);
        if (!HasSeveralNodes(holder.Number)) machines.Shared = machines.Shared.Remove(holder.Number, _mark);
        if (machines.Holders.CountBetween(from, to) > 0) return;

        machines.Taken = machines.Taken.Remove(holder.Number, _mark);
        var pool = Addresses.PoolOf(machines.Plan!);
        if (Tables.Values.Pools.TryGetValue(pool, out var history)) PutPool(pool, history.AfterReleasing(holder.Number));
    }

    private bool HasSeveralNodes(uint number)
    {
        var (from, to) = NumberKey.RangeOf(number, number);
        foreach (var (first, _) in Tables.Machines.Holders.Between(from, to))
            return Tables.Machines.Holders.CountBetween(new(number, new(first.Node.Number + 1), default), to) > 0;
        return false;
    }
}
