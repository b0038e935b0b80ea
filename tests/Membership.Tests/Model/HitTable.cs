using System.Text;
using Membership.TestSupport.Catalogue;

namespace Membership.Tests.Model;

/// <summary>Counts the pairs of command and outcome that the tests have reached. Outcomes of session checks are in the row <c>session</c>.</summary>
internal sealed class HitTable
{
    private readonly SortedDictionary<string, SortedDictionary<string, int>> _rows = new(StringComparer.Ordinal);

    public void Add(string row, string outcome)
    {
        if (!_rows.TryGetValue(row, out var hits)) _rows[row] = hits = new(StringComparer.Ordinal);
        hits[outcome] = hits.GetValueOrDefault(outcome) + 1;
    }

    /// <summary>Counts the outcome of a command, and each event with its cause.</summary>
    public void AddDecided(Mutation mutation, Outcome outcome, IEnumerable<ModelEvent> events, bool isNewestVersion)
    {
        if (mutation is UnknownMutation or MalformedMutation)
        {
            Add("entry", outcome.Code.ToName());
            return;
        }

        var changed = false;
        foreach (var e in events)
        {
            changed = true;
            Add("event", EventName(e.Text));
            if (isNewestVersion && mutation is not RunTransaction) Add(mutation.Kind.ToText(), EventName(e.Text));
        }

        if ((mutation.AuditReason ?? mutation.OnBehalfOf) is not null && outcome.Code is Code.Ok or Code.InvalidArgument)
        {
            Add("reason", outcome.IsOk ? "kept" : "invalid");
            return;
        }

        Add(mutation.Kind.ToText(), outcome.IsOk ? Success(mutation, outcome, changed) : RejectionRow.KeyOf(outcome));
        if (outcome.Code == Code.TooManyMemberships) Add("any command", outcome.Code.ToName());
        if (Culprit(outcome) is { } culprit) Add("culprit", culprit);
    }

    public int Count(string row, string outcome) =>
        _rows.TryGetValue(row, out var hits) ? hits.GetValueOrDefault(outcome) : 0;

    public IEnumerable<(string Row, string Outcome)> Pairs => _rows.SelectMany(row => row.Value.Keys.Select(hit => (row.Key, hit)));

    public override string ToString()
    {
        var text = new StringBuilder();
        foreach (var (row, hits) in _rows)
            text.Append(row).Append(": ").AppendJoin(", ", hits.Select(hit => $"{hit.Key} {hit.Value}")).Append('\n');
        return text.ToString();
    }

    /// <summary>Returns the part of a transaction that was rejected; null for any other outcome.</summary>
    private static string? Culprit(Outcome outcome) => outcome switch
    {
        { Transaction.FailedCondition: not null } => $"{outcome.Code.ToName()} (condition)",
        { Transaction.FailedStep: not null, Code: Code.InvalidArgument or Code.Backbone } => $"{outcome.Code.ToName()} (step)",
        { Transaction.FailedStep: { } step } => step == 0 ? "first step rejected" : "later step rejected",
        _ => null,
    };

    /// <summary>Returns the kind of success that a caller can distinguish.</summary>
    private static string Success(Mutation mutation, Outcome outcome, bool changed) => mutation switch
    {
        RegisterNode or EnrolNode when outcome.Results.Flag => "ok, existing",
        DeregisterNode when !outcome.Results.Flag => "ok, not existing",
        InviteToNetwork when outcome.Results.Flag => "ok, already_invited",
        SetValue or RemoveValue => $"ok, {(outcome.Results.Flag ? "existing" : "not existing")}{(changed ? "" : ", no event")}",
        RespondInvite { Accept: false } => "ok, refused",
        JoinNetwork or RespondInvite => $"ok, as {outcome.Results.Role.ToText()}",
        _ => changed ? "ok" : "ok, no change",
    };

    /// <summary>Returns the action, and the cause if there is one.</summary>
    public static string EventName(string text)
    {
        var action = text[..text.IndexOf('{', StringComparison.Ordinal)];
        const string marker = "cause=\"";
        var at = text.IndexOf(marker, StringComparison.Ordinal);
        if (at < 0) return action;
        var cause = text[(at + marker.Length)..];
        return EventRow.KeyOf(action, cause[..cause.IndexOf('"', StringComparison.Ordinal)]);
    }
}
