namespace Membership;

/// <summary>The property by which a managed network prunes its links.</summary>
public enum PruneBy : byte
{
    /// <summary>The rules do not specify a value.</summary>
    Unset = 0,

    /// <summary>By <c>score</c>.</summary>
    Score = 1,

    /// <summary>By <c>age</c>.</summary>
    Age = 2,

    /// <summary>By <c>activity</c>.</summary>
    Activity = 3,
}

/// <summary>The way in which a managed network fills its links.</summary>
public enum FillHow : byte
{
    /// <summary>The rules do not specify a value.</summary>
    Unset = 0,

    /// <summary>At <c>random</c>.</summary>
    Random = 1,
}

/// <summary>A duration as the request wrote it, in the syntax of Go, and its value.</summary>
/// <param name="Text">The text, such as <c>24h</c> or <c>1h30m</c>. Queries return it unchanged.</param>
/// <param name="Nanoseconds">The value.</param>
public readonly record struct RuleDuration(string Text, long Nanoseconds);

/// <summary>
/// The rules of a managed network. Replicas store them for clients but do not apply them. A replica parses and validates the rules before it proposes the
/// mutation.
/// </summary>
/// <param name="Links">The value of <c>links</c>, at least 1.</param>
/// <param name="Cycle">The value of <c>cycle</c>, at least one minute.</param>
/// <param name="Prune">The value of <c>prune</c>, 0 to <paramref name="Links"/>.</param>
/// <param name="Fill">The value of <c>fill</c>, 0 to <paramref name="Links"/>.</param>
/// <param name="PruneBy">The property by which links are pruned.</param>
/// <param name="FillHow">The way in which links are filled.</param>
/// <param name="Grace">The value of <c>grace</c>, at least 0; null when the request has none.</param>
/// <remarks>Source: reference/data.md.</remarks>
public sealed record RuleSet(
    uint Links, RuleDuration Cycle, uint Prune, uint Fill, PruneBy PruneBy, FillHow FillHow, RuleDuration? Grace)
{
    /// <summary>Returns true when all fields are within their limits.</summary>
    internal bool IsValid(Limits limits) =>
        Links >= 1
        && Cycle.Nanoseconds >= limits.RulesCycleNsMin
        && Prune <= Links
        && Fill <= Links
        && PruneBy <= PruneBy.Activity
        && FillHow <= FillHow.Random
        && Grace is not { Nanoseconds: < 0 }
        && Cycle.Text.Length + (Grace?.Text.Length ?? 0) <= limits.RulesBytesMax;
}
