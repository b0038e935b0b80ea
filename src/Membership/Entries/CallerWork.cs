using System.ComponentModel;
using Membership.State;

namespace Membership;

/// <summary>The work that one mutation of a node or of a network's admin token has caused, whether it succeeded or not. It is not part of the state.</summary>
/// <param name="Actor">The caller.</param>
/// <param name="Units">
/// The number of records that the mutation has added or removed, even if it was undone, and at least the number of its steps and conditions. A step with a new
/// public key counts as 20. Each KiB of the mutation and of these records adds a unit. Units above 200 count twice.
/// </param>
/// <param name="Time">The leader's time in the entry, in Unix ms.</param>
/// <remarks>Source: reference/limits.md.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct CallerWork(Actor Actor, int Units, long Time)
{
    private const int BytesOfUnit = 1 << 10;

    // A large mutation delays all later ones, so its further units count twice.
    private const int SmallUnitsMax = 200;

    /// <summary>The records that the mutation has added to the two trails. A large audit record counts for more than one.</summary>
    internal double TrailRecords { get; init; }

    /// <summary>Returns the units of a mutation.</summary>
    /// <param name="mutation">The mutation; null when it is unreadable.</param>
    /// <param name="bytes">The size of the encoded proposal.</param>
    /// <param name="edits">The edits of the mutation.</param>
    internal static int UnitsOf(Mutation? mutation, int bytes, in EditCount edits)
    {
        var units = Math.Max(mutation?.WorkUnits ?? 1, Math.Max(edits.Added, edits.Removed)) + (int)((bytes + edits.Bytes) / BytesOfUnit);
        return units + Math.Max(0, units - SmallUnitsMax);
    }
}
