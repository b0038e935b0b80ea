namespace Membership.Legacy;

/// <summary>How state version 11 divides the deduplication memory among callers.</summary>
internal static class Version11Outcomes
{
    /// <summary>Returns true when a caller holds less than its share. The share is small even while the room is empty.</summary>
    public static bool IsWithinShare(ActorKind kind, long held, long free) =>
        Share.Allows(held, free, kind switch { ActorKind.Admin => 0, ActorKind.Key => 1, _ => Share.Parts });
}
