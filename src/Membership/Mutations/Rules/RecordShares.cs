using Membership.State;

namespace Membership.Mutations;

/// <summary>The shares of lasting records. They shrink when a limit is more than half used, so that a few callers cannot take the rest.</summary>
/// <remarks>Source: reference/limits.md. Admins have no share, and the last eighth of a limit is left to them.</remarks>
internal static class RecordShares
{
    /// <summary>The size with which each join key counts towards its network's share. It is enough for the longest label and tags.</summary>
    public const int JoinKeyBytes = 2_000;

    /// <summary>Returns true when the caller may add a record to those of its kind in a network.</summary>
    public static bool HasRoomInNetwork(MutationContext c, int held, int bytesOfEach) =>
        c.Actor.IsAdmin || !AreUsed(c.State) || (held + 1L) * bytesOfEach <= InState(c.State, c.State.Header.Limit.BytesMax / (Share.Parts + 1));

    /// <summary>Returns the size that the values of one writer may have now.</summary>
    public static long OfValues(Draft state)
    {
        var share = state.Header.Limit.CallerBytesMax;
        return AreUsed(state) ? Math.Min(InState(state, share), Shrink(share, state.Tables.Values.Bytes, state.Limits.ValuesBytesMax)) : share;
    }

    private static bool AreUsed(Draft state) => state.Header is { StateVersion: >= StateVersions.Shares, Limit.BytesMax: > 0 };

    private static long InState(Draft state, long share) => Shrink(share, state.Tables.LastingBytes, state.Header.Limit.BytesMax);

    // The share falls from its whole size at half of the limit to nothing at seven eighths.
    private static long Shrink(long share, long used, long max) =>
        used <= max / 2 ? share : (long)((Int128)share * Math.Max(0, max - (max / 8) - used) / Math.Max(1, max - (max / 8) - (max / 2)));
}
