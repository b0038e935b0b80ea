using Membership.Queries;
using Membership.Simulator.World;
using Membership.State;

namespace Membership.Simulator.Actors;

/// <summary>A table of members outside the cluster. It follows the manual's recipe for a SQL table, and each call stands for one SQL transaction.</summary>
internal sealed class MemberTable
{
    private readonly HashSet<(NetworkId Network, NodeId Node, Role Role, string Tags, bool IsSuspended)> _rows = [];
    private (string History, long Term) _fence = ("", 0);

    /// <summary>Replaces the rows of the changed members by those of the state. Returns false for a former leader.</summary>
    /// <param name="history">The history of the delivery.</param>
    /// <param name="term">The term of the delivery.</param>
    /// <param name="changed">The members that the event has changed; the cluster after a gap.</param>
    /// <param name="state">The state of the delivering replica.</param>
    public bool TryCopy(string history, long term, IReadOnlyList<Scope> changed, MembershipState state)
    {
        if (history != _fence.History) changed = [Scope.Cluster];
        else if (term < _fence.Term) return false;
        _fence = (history, term);
        if (changed.Count == 0) return true;

        _rows.RemoveWhere(row => IsIn(row.Network, row.Node));
        _rows.UnionWith(RowsOf(state).Where(row => IsIn(row.Network, row.Node)));
        return true;

        bool IsIn(NetworkId ofRow, NodeId member) => changed.Any(scope => (scope.Network ?? ofRow) == ofRow && (scope.Node ?? member) == member);
    }

    /// <exception cref="ViolationException">The table differs from the state.</exception>
    public void Require(MembershipState state)
    {
        var different = RowsOf(state).ToHashSet();
        different.SymmetricExceptWith(_rows);

        // During a hold, queries hide an expired member. Its row may stay until the sweep emits the event.
        if (state.HoldsRecords) different.RemoveWhere(row => state.Tables.Ends.IsExpired(row.Network, row.Node));
        if (different.Count > 0) throw new ViolationException($"The subscriber's table and the state differ in {string.Join(", ", different.Order())}.");
    }

    private static IEnumerable<(NetworkId Network, NodeId Node, Role Role, string Tags, bool IsSuspended)> RowsOf(MembershipState state)
    {
        var viewer = new Viewer(state, Actor.Admin());
        return from network in viewer.ListNetworks().Items
               where !network.Id.IsBackbone
               from member in viewer.ListNodes(network.Id).Answer!.Items
               select (network.Id, member.Address.Node, member.Role, string.Join(' ', member.Tags), member.IsSuspended);
    }
}
