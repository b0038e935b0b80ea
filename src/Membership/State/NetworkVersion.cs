using System.ComponentModel;
using Membership.State;

namespace Membership;

/// <summary>A network as it was after one revision. Later changes create new versions.</summary>
/// <param name="Id">The network.</param>
/// <param name="Revision">The revision of the mutation that changed the network, or of the state that contained it.</param>
/// <param name="Network">The record of the network; null when the mutation deleted it.</param>
/// <param name="ExprPolicy">The expression policy; empty when there is none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkVersion(NetworkId Id, ulong Revision, Network? Network, ReadOnlyMemory<byte> ExprPolicy)
{
    /// <summary>Returns the networks of a state, ordered by id.</summary>
    public static IEnumerable<NetworkVersion> AllOf(MembershipState state)
    {
        ArgumentNullException.ThrowIfNull(state);
        foreach (var (id, network) in state.Tables.Networks)
            yield return new(id, state.Revision, network, PolicyIn(state.Tables, id));
    }

    /// <summary>Returns a network of a state; null when it does not exist.</summary>
    public static NetworkVersion? Find(MembershipState state, NetworkId id)
    {
        ArgumentNullException.ThrowIfNull(state);
        return state.Tables.Networks.TryGetValue(id, out var network) ? new(id, state.Revision, network, PolicyIn(state.Tables, id)) : null;
    }

    internal static ReadOnlyMemory<byte> PolicyIn(in Tables tables, NetworkId id) =>
        tables.ExprPolicies.TryGetValue(id, out var document) ? document : default;
}
