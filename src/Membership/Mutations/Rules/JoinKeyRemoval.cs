using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Removes join keys. The removal of an expired key always has the cause <c>expired</c>.</summary>
internal static class JoinKeyRemoval
{
    public static void Remove(MutationContext c, JoinKeyName name, JoinKeyRow key, string cause)
    {
        c.State.RemoveJoinKey(name, key);
        c.Emit(new JoinKeyRemoved(name.Network, name.Id, key.End > c.Now ? cause : JoinKeyCause.Expired));
    }

    /// <summary>Removes the keys of a member that no longer manages the network. It knows their secrets, and could return by them.</summary>
    public static void CreatedBy(MutationContext c, NodeId creator, NetworkId network, string cause)
    {
        foreach (var (name, key) in c.State.Tables.Joins.Keys.CopyRange(JoinKeyName.RangeOf(network)))
        {
            if (key.Creator == creator) Remove(c, name, key, cause);
        }
    }

    /// <summary>Removes the keys of a deleted network, without events.</summary>
    public static void InNetwork(MutationContext c, NetworkId network)
    {
        foreach (var (name, key) in c.State.Tables.Joins.Keys.CopyRange(JoinKeyName.RangeOf(network))) c.State.RemoveJoinKey(name, key);
    }

    public static bool HasExpired(Draft state) => state.Tables.Joins.KeysByEnd.TryGetFirst(out var first) && first.Key.Time <= state.Now;

    /// <summary>Removes up to <paramref name="max"/> expired keys, the oldest first.</summary>
    public static void Expired(MutationContext c, int max)
    {
        while (max-- > 0 && HasExpired(c.State))
        {
            var first = c.State.Tables.Joins.KeysByEnd.GetFirst();
            var name = new JoinKeyName(first.Key.Network, first.Key.Id);
            var key = c.State.GetJoinKey(name);
            Remove(c, name, key, JoinKeyCause.Expired);
        }
    }
}
