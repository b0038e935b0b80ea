namespace Membership.State;

/// <summary>Reads the numbers of members, and chooses new ones. <see cref="AddressPlan"/> turns a number into an IP address.</summary>
/// <remarks>Source: reference/machines.md.</remarks>
internal static class Addresses
{
    // A node can have thousands of memberships, and a join must not take a step for each.
    private const int OwnNetworksMax = 64;

    /// <summary>The registry has one pool for all networks. Member values don't otherwise use the backbone's.</summary>
    public static PoolKey PoolOf(AddressPlan plan) => new(NetworkId.Backbone, plan.ValueName);

    /// <summary>Returns null when a member has no usable number.</summary>
    public static uint? NumberOf(in Tables t, AddressPlan plan, NetworkId network, NodeId node)
    {
        if (!t.Values.Rows.TryGetValue(new(Scope.Of(network, node), plan.ValueName), out var row)) return null;
        var number = ValueContent.ReadNumber(row.Bytes);
        return plan.Contains(number) ? number : null;
    }

    /// <summary>Returns the stored member that has a number in a network, even an expired one.</summary>
    public static NodeId? HolderIn(in Tables t, string valueName, NetworkId network, uint number) =>
        t.Values.Unique.TryGetValue(UniqueKey.Of(new(network, valueName), number), out var place) ? new((uint)place) : null;

    /// <summary>Returns the stored members with a number, by network and number. Null stands for all networks.</summary>
    public static List<NumberKey> HoldersIn(in Tables t, string valueName, NetworkId? network)
    {
        List<NumberKey> holders = [];
        foreach (var (key, place) in t.Values.Unique.From(UniqueKey.Of(new(network ?? new(1), valueName), 0)))
        {
            if (key.Name != valueName || key.Network != (network ?? key.Network)) break;
            if (key.Number is { } number) holders.Add(new(number, new((uint)place), key.Network));
        }

        return holders;
    }

    /// <summary>Returns the live members that have a number under the stored range, ordered by node.</summary>
    public static List<NumberKey> HoldersOf(in Tables t, uint number)
    {
        List<NumberKey> holders = [];
        var (from, to) = NumberKey.RangeOf(number, number);
        foreach (var (holder, _) in t.Machines.Holders.Between(from, to))
        {
            if (IsLive(t, holder)) holders.Add(holder);
        }

        return holders;
    }

    /// <summary>Returns false for a member that has expired or whose network is deleted. It keeps its number until the sweep.</summary>
    public static bool IsLive(in Tables t, NumberKey holder) => t.Networks.ContainsKey(holder.Network) && t.HasMember(holder.Network, holder.Node);

    /// <summary>Counts the addresses of the stored range that a member has.</summary>
    public static int CountUsed(in Tables t, AddressPlan plan) => t.Machines.Taken.CountBetween(1, plan.Last + 1);

    /// <summary>Returns true when a node has a number in one of its networks.</summary>
    public static bool HasAny(in Tables t, AddressPlan plan, NodeId node) => OwnNumbers(t, plan, node).Count > 0;

    /// <summary>Returns the number that a member without one gets from the stored range; null when none is free.</summary>
    public static uint? Choose(in Tables t, AddressPlan plan, NetworkId network, NodeId node, uint first, uint last)
    {
        (first, last) = (Math.Max(first, 1), Math.Min(last, plan.Last));
        if (first > last) return null;
        var own = OwnNumbers(t, plan, node).FindAll(number => number >= first && number <= last);
        foreach (var number in own)
        {
            if (!t.Machines.Shared.ContainsKey(number)) return number;
        }

        var history = t.Values.Pools.GetValueOrDefault(PoolOf(plan));
        var start = Numbers.StartAfter(history, first, last);
        var taken = t.Machines.Taken;
        if (Numbers.FindFree(bound => taken.CountLess((uint)bound), first, last, start, history?.Released ?? []) is { } unique) return unique;

        foreach (var number in own)
        {
            if (HolderIn(t, plan.ValueName, network, number) is null) return number;
        }

        return FindFreeInOwnNetworks(t, plan, node, start, last) ?? FindFreeInOwnNetworks(t, plan, node, first, last);
    }

    /// <summary>Returns another member with this number whose network shares a node with the given one; null for none.</summary>
    /// <remarks>It ignores peer rules and suspensions, because a change to them must not cause a collision.</remarks>
    public static NumberKey? FindCollision(in Tables t, NetworkId network, NodeId node, uint number)
    {
        foreach (var holder in HoldersOf(t, number))
        {
            if (holder.Node != node && ShareMember(t, network, holder.Network)) return holder;
        }

        return null;
    }

    // Returns the numbers in the order of the memberships' age.
    private static List<uint> OwnNumbers(in Tables t, AddressPlan plan, NodeId node)
    {
        List<(ulong JoinRevision, uint Number)> own = [];
        foreach (var network in t.Members.NetworksOf(node).Take(OwnNetworksMax))
        {
            if (NumberOf(t, plan, network, node) is { } number && t.Members.TryGetValue(network, node, out var member)) own.Add((member.JoinRevision, number));
        }

        own.Sort();
        return own.ConvertAll(static one => one.Number);
    }

    // Each network moves the candidate to its next free number, until all accept the same one.
    private static uint? FindFreeInOwnNetworks(in Tables t, AddressPlan plan, NodeId node, uint from, uint to)
    {
        List<TakenBelow> counters = [];
        foreach (var network in t.Members.NetworksOf(node))
        {
            if (t.Networks.ContainsKey(network)) counters.Add(Numbers.CounterOf(t.Values, new(network, plan.ValueName)));
        }

        var candidate = from;
        for (int next = 0, accepted = 0; accepted < counters.Count; next = (next + 1) % counters.Count)
        {
            if (Numbers.FindFirstFree(counters[next], candidate, to) is not { } free) return null;
            accepted = free == candidate ? accepted + 1 : 1;
            candidate = free;
        }

        return candidate;
    }

    // Reads the smaller network.
    private static bool ShareMember(in Tables t, NetworkId one, NetworkId other)
    {
        var ((from, to), (otherFrom, otherTo)) = (Ranges.ByJoin(one), Ranges.ByJoin(other));
        if (t.MembersByJoin.CountBetween(from, to) > t.MembersByJoin.CountBetween(otherFrom, otherTo)) (from, to) = (otherFrom, otherTo);
        foreach (var (_, node) in t.MembersByJoin.Between(from, to))
        {
            if (t.HasMember(one, node) && t.HasMember(other, node)) return true;
        }

        return false;
    }
}
