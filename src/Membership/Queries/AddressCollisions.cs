using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>Finds the peers whose address a machine would be sent twice.</summary>
/// <remarks>A number is unique within a network, so only a machine in several networks can have any. Source: reference/machines.md.</remarks>
internal static class AddressCollisions
{
    private const int ReportedMax = 10;

    // Peer rules can keep many machines from seeing the numbers that their networks share, and a query must not examine them all.
    private const int MachinesExaminedMax = 1_000;

    /// <summary>Returns the memberships that the view must leave out, in ascending order.</summary>
    public static ImmutableArray<NumberKey> Find(PeerView view, AddressPlan plan) => Losers(view, FindRepeated(view.State.Tables, plan, view.Networks));

    /// <summary>Returns the first few conflicts of the whole registry.</summary>
    public static ImmutableArray<AddressConflict> FindSome(MembershipState state, AddressPlan plan)
    {
        if (state.Tables.Machines.Shared.IsEmpty) return [];
        List<AddressConflict> conflicts = [];
        SortedSet<string> withoutRepeats = new(StringComparer.Ordinal);
        var examined = 0;
        foreach (var machine in NodesInSeveralNetworks(state))
        {
            var view = new PeerView(state, new(machine));
            var networks = string.Join(' ', view.Networks);
            var repeated = withoutRepeats.Contains(networks) ? [] : FindRepeated(state.Tables, plan, view.Networks);
            if (repeated is []) withoutRepeats.Add(networks);
            else examined++;

            var losers = Losers(view, repeated).Take(ReportedMax - conflicts.Count);
            conflicts.AddRange(losers.Select(loser => new AddressConflict(machine, loser.Network, loser.Node, plan.AddressOf(loser.Number))));
            if (conflicts.Count == ReportedMax || examined == MachinesExaminedMax) break;
        }

        return [.. conflicts];
    }

    private static IEnumerable<NodeId> NodesInSeveralNetworks(MembershipState state)
    {
        NodeId previous = default, returned = default;
        foreach (var ((node, _), _) in state.Tables.Members)
        {
            if (node == previous && node != returned) yield return returned = node;
            previous = node;
        }
    }

    // The machine's own address wins, and otherwise that of its oldest membership.
    private static ImmutableArray<NumberKey> Losers(PeerView view, List<NumberKey[]> repeated)
    {
        if (repeated is []) return [];
        var self = view.Selection.Node;
        List<NumberKey> losers = [];
        foreach (var holders in repeated)
        {
            var seen = Array.FindAll(holders, holder => holder.Node == self || view.IsConnectedTo(holder.Network, holder.Node));
            if (seen is []) continue;
            var winner = seen.MinBy(holder => holder.Node == self ? 0 : view.OwnMember(holder.Network).JoinRevision).Node;
            losers.AddRange(seen.Where(holder => holder.Node != winner));
        }

        return [.. losers.Order()];
    }

    // Returns the holders of each number that several nodes have in these networks.
    private static List<NumberKey[]> FindRepeated(in Tables t, AddressPlan plan, ImmutableArray<NetworkId> networks)
    {
        var isIndexed = plan == t.Machines.Plan;
        if (networks.Length < 2 || (isIndexed && t.Machines.Shared.IsEmpty)) return [];

        var byJoin = t.MembersByJoin;
        var largest = networks.MaxBy(SizeOf);
        var isSharedFewer = isIndexed && (long)t.Machines.Shared.Count * networks.Length < networks.Sum(SizeOf) - SizeOf(largest);
        var holders = isSharedFewer ? OfSharedNumbers(t, plan, networks) : OfSmallerNetworks(t, plan, networks, largest);
        var byNumber = holders.Where(holder => plan.Contains(holder.Number)).GroupBy(static holder => holder.Number);
        return [.. byNumber.Where(static same => same.Any(holder => holder.Node != same.First().Node)).Select(static same => same.Distinct().ToArray())];

        int SizeOf(NetworkId network) => byJoin.CountBetween(Ranges.ByJoin(network).From, Ranges.ByJoin(network).To);
    }

    private static List<NumberKey> OfSharedNumbers(in Tables t, AddressPlan plan, ImmutableArray<NetworkId> networks)
    {
        List<NumberKey> holders = [];
        foreach (var (number, _) in t.Machines.Shared)
        {
            foreach (var network in networks)
            {
                if (Addresses.HolderIn(t, plan.ValueName, network, number) is { } node) holders.Add(new(number, node, network));
            }
        }

        return holders;
    }

    // Every collision involves a network other than the largest, so that one is only searched.
    private static List<NumberKey> OfSmallerNetworks(in Tables t, AddressPlan plan, ImmutableArray<NetworkId> networks, NetworkId largest)
    {
        List<NumberKey> holders = [];
        foreach (var network in networks.Remove(largest))
        {
            foreach (var holder in Addresses.HoldersIn(t, plan.ValueName, network))
            {
                holders.Add(holder);
                if (Addresses.HolderIn(t, plan.ValueName, largest, holder.Number) is { } node) holders.Add(new(holder.Number, node, largest));
            }
        }

        return holders;
    }
}
