using Membership.State;

namespace Membership.Former;

/// <summary>The rules of stored outcomes before state version 12.</summary>
/// <remarks>An outcome stays in its session until the client settles it or the session ends. A renewal is stored like any other change.</remarks>
internal static class FormerOutcomes
{
    /// <summary>Returns true when the state follows these rules.</summary>
    public static bool ApplyTo(Draft state) => state.Header.StateVersion < StateVersions.RecentOutcomes;

    /// <summary>Returns true when a caller holds less than its share. The share is small even while the room is empty.</summary>
    public static bool IsWithinShare(ActorKind kind, long held, long free) =>
        Share.Allows(held, free, kind switch { ActorKind.Admin => 0, ActorKind.Key => 1, _ => Share.Parts });
}
