namespace Membership;

/// <summary>The kinds of <see cref="Condition"/>. Entries store the numbers, so a number is never reused.</summary>
public enum ConditionKind : byte
{
    /// <summary>The node, network, member or value exists.</summary>
    Exists = 1,

    /// <summary>The node, network, member or value does not exist.</summary>
    Absent = 2,

    /// <summary>The node, network, member or value exists, and has not changed since a revision.</summary>
    Unchanged = 3,

    /// <summary>The leadership term is still current.</summary>
    Leader = 4,
}

/// <summary>A statement that must be true before the first step of a transaction. Otherwise the outcome is <see cref="Code.ConditionFailed"/>.</summary>
/// <remarks>Source: reference/mutations.md, transactions.</remarks>
public sealed record Condition
{
    internal Condition(ConditionKind kind, Scope scope, string? name, ulong number) => (Kind, Scope, Name, Number) = (kind, scope, name, number);

    /// <summary>The kind.</summary>
    public ConditionKind Kind { get; }

    /// <summary>The node, network or member, or the scope of the value.</summary>
    public Scope Scope { get; }

    /// <summary>The name of the value; null for a condition about the scope itself.</summary>
    public string? Name { get; }

    /// <summary>The revision for <see cref="ConditionKind.Unchanged"/>, and the term for <see cref="ConditionKind.Leader"/>; otherwise 0.</summary>
    public ulong Number { get; }

    /// <summary>Requires that a node, network or member exists. With a name, requires that it has this value.</summary>
    public static Condition Exists(Scope scope, string? name = null) => new(ConditionKind.Exists, scope, name, 0);

    /// <summary>Requires that a node, network or member does not exist. With a name, requires that this value does not exist.</summary>
    public static Condition Absent(Scope scope, string? name = null) => new(ConditionKind.Absent, scope, name, 0);

    /// <summary>Requires that a node, network or member exists and has not changed. With a name, requires this of a value.</summary>
    /// <param name="revision">The revision that a query returned.</param>
    /// <param name="scope">A node (not its renewals), a network (its settings, not its members), or a member (its role, tags and expiry).</param>
    /// <param name="name">The name of a value; null for the scope itself.</param>
    public static Condition UnchangedSince(ulong revision, Scope scope, string? name = null) => new(ConditionKind.Unchanged, scope, name, revision);

    /// <summary>Requires that the leader of this term writes the transaction into the log. A former leader's change then fails.</summary>
    public static Condition LeaderTerm(long term) => new(ConditionKind.Leader, Scope.Cluster, null, (ulong)term);
}
