using System.Collections.Immutable;
using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A peer that a machine does not get. Removing the peer's value <paramref name="ValueName"/> gives it a new address.</summary>
internal sealed record ConflictView(NodeLabel Machine, ushort Network, string? NetworkName, NodeLabel Peer, string IpAddress, string ValueName)
{
    public static ConflictView Of(AddressConflict conflict, AddressPlan plan, Names names) => new(
        names.OfNode(conflict.Network, conflict.Machine),
        conflict.Network.Value,
        names.OfNetwork(conflict.Network),
        names.OfNode(conflict.Network, conflict.Peer),
        conflict.IpAddress,
        plan.ValueName);
}

/// <summary>Finds the registry's first address conflicts. While nodes share an address, that reads every membership, so all pages reuse one result.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class AddressConflicts(TimeProvider time)
{
    private static readonly TimeSpan Validity = TimeSpan.FromSeconds(30);

    private (AddressPlan Plan, long FoundAt, ImmutableArray<AddressConflict> Conflicts)? _last;

    public List<ConflictView> Read(Viewer viewer, MembershipState state)
    {
        if (state.Tables.Machines is not { Plan: { } plan, Shared.IsEmpty: false })
        {
            _last = null;
            return [];
        }

        var isValid = _last is { } last && last.Plan == plan && time.GetElapsedTime(last.FoundAt) < Validity;
        if (!isValid) _last = (plan, time.GetTimestamp(), viewer.GetAddressRange().Answer!.Conflicts);
        return [.. _last!.Value.Conflicts.Select(conflict => ConflictView.Of(conflict, plan, new(state)))];
    }
}
