namespace Membership.TestSupport.Catalogue;

/// <summary>The rules of one command on the newest state version. The texts are Markdown, with links from the command's page.</summary>
/// <param name="Name">The name on the wire.</param>
internal sealed record CommandEntry(string Name)
{
    /// <summary>The sentences that follow the summary of the command's row in the table of commands.</summary>
    public required string Purpose { get; init; }

    /// <summary>The words that follow "Allowed for". They have no links, because the XML documentation has them, too.</summary>
    public required string Callers { get; init; }

    /// <summary>The methods of <c>MembershipClient</c>.</summary>
    public required string[] Methods { get; init; }

    /// <summary>The commands of the tool, each with the option that selects this command, if it needs one.</summary>
    public required string[] Tool { get; init; }

    /// <summary>The meanings of those fields of the request that have a special meaning or limit in this command.</summary>
    public Dictionary<string, string> Fields { get; init; } = [];

    /// <summary>The rejections in the order of the checks.</summary>
    public required RejectionRow[] Rejections { get; init; }

    /// <summary>The condition for <c>state_full</c>; null for a mutation that never gets this code. A query ignores it.</summary>
    public string? WhenFull { get; init; } = FullState.Growth;

    /// <summary>True when the common checks let a suspended caller pass.</summary>
    public bool IsOpenToSuspended { get; init; }

    /// <summary>The changes of a mutation, or the further rules of a query.</summary>
    public string Effects { get; init; } = "";

    /// <summary>The events that a success can yield, in their order.</summary>
    public EventRow[] Events { get; init; } = [];

    /// <summary>True when a mutation can succeed without an event.</summary>
    public bool MayYieldNoEvent { get; init; }

    /// <summary>True when the command also has the rejections and the events of its steps.</summary>
    public bool HasSteps { get; init; }

    /// <summary>The same as <see cref="Fields"/> for the answer. The key of a field within a list is its path, such as <c>nodes[].role</c>.</summary>
    public Dictionary<string, string> Answer { get; init; } = [];

    /// <summary>The rejections that the command's scenario or the generated queries must reach.</summary>
    public IEnumerable<RejectionRow> RejectionsToReach => Rejections.Where(row => row.ShownBy is null);
}

/// <summary>One check of a command.</summary>
/// <param name="Code">The code; null for the code of a transaction's step.</param>
/// <param name="When">The condition under which the command is rejected.</param>
internal sealed record RejectionRow(Code? Code, string When)
{
    /// <summary>The key of the row without a code.</summary>
    public const string StepKey = "the code of a step";

    /// <summary>True when the check refuses a guest. The outcome then has the guest's expiry.</summary>
    public bool RefusesGuest { get; init; }

    /// <summary>The class of tests that shows a rejection which neither scenarios nor generated queries can reach; otherwise null.</summary>
    public string? ShownBy { get; init; }

    /// <summary>The text by which tests compare the row with an outcome.</summary>
    public string Key => Code is { } code ? KeyOf(code, RefusesGuest) : StepKey;

    /// <summary>Returns the key of the row that a rejected mutation needs.</summary>
    public static string KeyOf(Outcome outcome)
    {
        var isOfFields = outcome.Code is Membership.Code.InvalidArgument or Membership.Code.Backbone;
        if (outcome.Transaction?.FailedStep is not null && !isOfFields) return StepKey;
        return KeyOf(outcome.Code, refusesGuest: outcome.Results.Number != 0);
    }

    // Two codes have the name not_a_member.
    private static string KeyOf(Code code, bool refusesGuest)
    {
        if (code == Membership.Code.ActorNotAMember) return "not_a_member (the caller)";
        return refusesGuest ? $"{code.ToName()} (a guest)" : code.ToName();
    }
}

/// <summary>One event of a mutation.</summary>
/// <param name="Action">The action.</param>
/// <param name="When">The condition under which the mutation yields the event.</param>
/// <param name="Cause">The attribute <c>cause</c>; null for an event without one.</param>
internal sealed record EventRow(string Action, string When, string? Cause = null)
{
    /// <summary>The text by which tests compare the row with an event.</summary>
    public string Key => KeyOf(Action, Cause);

    public static string KeyOf(string action, string? cause) => cause is null ? action : $"{action} ({cause})";
}
