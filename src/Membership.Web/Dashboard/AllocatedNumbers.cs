using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>An allocated number. <paramref name="Number"/> is null if the value was overwritten with something else, which is never shown.</summary>
internal readonly record struct NumberView(string Name, uint? Number, bool IsOfNode);

/// <summary>Reads the allocated numbers of a network's members and of their nodes, except the one that stands for the IP address.</summary>
/// <remarks>Any other value may be an application's secret, even a unique numeric one. So only names that <c>allocate_value</c> has used are read.</remarks>
internal sealed class AllocatedNumbers(MembershipState state, NetworkId network)
{
    private readonly HashSet<string> _ofMembers = network.IsBackbone ? [] : PoolNames(state, network);
    private readonly HashSet<string> _ofNodes = PoolNames(state, NetworkId.Backbone);

    public bool IsEmpty => _ofMembers.Count + _ofNodes.Count == 0;

    public List<NumberView> Of(NodeId node)
    {
        List<NumberView> numbers = [];
        Add(numbers, Scope.Of(network, node), _ofMembers);
        Add(numbers, Scope.Of(node), _ofNodes);
        return numbers;
    }

    private void Add(List<NumberView> numbers, Scope scope, HashSet<string> names)
    {
        if (names.Count == 0) return;
        var (from, to) = ValueKey.RangeOf(scope);
        foreach (var (key, row) in state.Tables.Values.Rows.Between(from, to))
        {
            if (names.Contains(key.Name)) numbers.Add(new(key.Name, UniqueKey.Of(key, row.Bytes).Number, IsOfNode: scope.Network is null));
        }
    }

    private static HashSet<string> PoolNames(MembershipState state, NetworkId network) =>
    [
        .. from pool in state.Tables.Values.Pools.CopyRange(PoolKey.RangeOf(network))
           where state.Tables.Values.DeclarationOf(pool.Key.Name) is { Unique: true }
           where pool.Key.Name != state.Tables.Machines.Plan?.ValueName
           select pool.Key.Name,
    ];
}
