using Membership.State;

namespace Membership.Mutations;

/// <summary>Assigns network ids in ascending order. After the highest id was assigned, it reuses the id that has been free for the longest time.</summary>
/// <remarks>Source: reference/data.md.</remarks>
internal static class NetworkIds
{
    /// <summary>Assigns an id. Returns false and changes nothing when all ids are in use.</summary>
    public static bool TryTake(MutationContext c, out NetworkId id)
    {
        if (c.State.Header.LastNetworkId < c.Limits.MaxNetworkId)
        {
            id = new(++c.State.Header.LastNetworkId);
            return true;
        }

        if (!TryFindFreed(c.State.Tables, out var freed)) return TryFindSkipped(c, out id);

        id = freed.Value;
        c.State.RemoveMembersOf(id, int.MaxValue);
        c.State.RemoveFreedId(freed.Key, id);
        return true;
    }

    // Finds an id that a restore has skipped. Such an id belongs neither to a network nor to the freed ids.
    private static bool TryFindSkipped(MutationContext c, out NetworkId id)
    {
        var hasSkipped = c.StateVersion >= StateVersions.SkippedIds && c.State.Tables.Networks.Count < c.Limits.MaxNetworkId;
        for (var number = 1; hasSkipped && number <= c.Limits.MaxNetworkId; number++)
        {
            if (!c.State.Tables.Networks.ContainsKey(id = new((ushort)number))) return true;
        }

        id = default;
        return false;
    }

    // Prefers the id of a deleted network whose members were all removed. If there is no such id, the caller must first remove the members of the deleted
    // network.
    private static bool TryFindFreed(in Tables tables, out KeyValuePair<ulong, NetworkId> freed)
    {
        if (!tables.FreedIds.TryGetFirst(out freed) || tables.DeletedWithMembers.IsEmpty) return !tables.FreedIds.IsEmpty;
        foreach (var other in tables.FreedIds)
        {
            if (tables.DeletedWithMembers.ContainsKey(other.Value)) continue;
            freed = other;
            break;
        }

        return true;
    }
}
