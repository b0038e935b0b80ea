namespace Membership.Mutations;

/// <summary>What a mutation adds to the state, from least to most. As the state fills up, the greatest need is rejected first.</summary>
internal enum CapacityNeed
{
    /// <summary>The mutation deletes records.</summary>
    Removal,

    /// <summary>The mutation adds no record, but its outcome is stored.</summary>
    Outcome,

    /// <summary>The mutation adds a few bytes to restrict access or to keep a service running, so it may use the reserve above the limit.</summary>
    Reserve,

    /// <summary>The mutation adds or enlarges records.</summary>
    Growth,
}

/// <summary>Recognizes the values in which subscriptions store their position. They must remain writable in a full state.</summary>
internal static class CursorValue
{
    public const int BytesMax = 32;

    public static bool IsName(string name) => name.StartsWith("subscription.", StringComparison.Ordinal);
}
