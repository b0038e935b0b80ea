using Membership.Audit;
using Membership.Events;
using Membership.State;
using Xunit;

namespace Membership.Tests.Model;

/// <summary>Applies the entries of a history to the model, and compares it with the state machine after every entry.</summary>
internal sealed class EquivalenceRun(Limits limits, HitTable hits)
{
    private MembershipModel Model { get; } = new(limits) { Hits = hits };

    private MembershipState State { get; set; } = MembershipState.Founded("model", limits);

    /// <summary>Fails at the first difference, and for a pair of command and outcome that the catalogue does not have.</summary>
    public static void Compare(Log log, HitTable hits)
    {
        var run = new EquivalenceRun(log.Limits, hits);
        if (log.History.Failure is { } failure) Assert.Fail($"The state machine threw an exception: {failure}");
        var differences = log.History.Steps.Where(step => step.Command.WritesEntry).Select(run.Apply);
        if ((differences.FirstOrDefault(found => found is not null) ?? run.CompareAudit()) is { } difference) Assert.Fail(difference);

        var unlisted = hits.Pairs.Where(pair => !SpecPairs.Possible.Contains(pair)).ToList();
        Assert.True(unlisted.Count == 0, $"The log has outcomes or events that the catalogue lacks: {string.Join(", ", unlisted)}");
    }

    /// <summary>Applies an entry to the model. Returns the first difference from the state machine; null when there is none.</summary>
    private string? Apply(Testing.FsCheck.Step applied)
    {
        var before = State;
        var eventsBefore = Model.Events.Count;
        var expected = Model.Apply(LogEntry.Of(applied));
        State = applied.After;
        return Difference("outcomes", expected, applied.Outcomes)
            ?? Difference("events", Model.Events[eventsBefore..].Select(WithoutReason), applied.Events.Select(Seen))
            ?? Difference("state", StateView.Of(Model), StateView.Of(State))
            ?? Difference("invariants", [], Invariants.Check(State))
            ?? Difference("invariants", [], Invariants.CheckStep(before, State));
    }

    /// <summary>Compares both trails with the latest events of the model.</summary>
    private string? CompareAudit()
    {
        var held = new List<ModelEvent>();
        foreach (var (_, record) in State.Tables.Audit)
        {
            var entry = AuditRecordFormat.Decode(record.Encoded);
            var attributes = entry.Attributes.ToLookup(attribute => attribute.Key is "audit_reason" or "on_behalf_of");
            held.Add(new(entry.Revision, entry.Time, entry.Actor, entry.ActorRole, entry.RequestId, EventText.Of(entry.Action, attributes[false]))
            {
                Reason = (string?)entry.Attributes.GetValueOrDefault("audit_reason"),
                Person = (string?)entry.Attributes.GetValueOrDefault("on_behalf_of"),
            });
        }

        var ofValues = State.Tables.Values.Events.From(0).Select(record => Seen(new RecordedEvent(record.Value.Encoded).Read()));
        return Difference("audit", Model.Events.Where(e => !e.IsOfValue).TakeLast(limits.AuditRecordsMax).Select(e => e with { IsAudited = false }), held)
            ?? Difference("value trail", Model.Events.Where(e => e.IsOfValue).TakeLast(limits.ValueEventsMax).Select(WithoutReason), ofValues);
    }

    private static ModelEvent WithoutReason(ModelEvent e) => e with { Reason = null, IsAudited = false };

    private static ModelEvent Seen(AppliedEvent e) =>
        new(e.Revision, e.Time, e.Actor.ToString(), e.ActorRole, e.RequestId, EventText.Of(e.Event)) { Person = e.OnBehalfOf };

    private static string? Difference<T>(string what, IEnumerable<T> expected, IEnumerable<T> actual)
    {
        var (left, right) = (expected.ToList(), actual.ToList());
        if (left.SequenceEqual(right)) return null;
        var missing = left.Where((item, i) => i >= right.Count || !Equals(item, right[i]));
        var extra = right.Where((item, i) => i >= left.Count || !Equals(item, left[i]));
        return $"{what} differ\n  model: {string.Join("\n         ", missing)}\n  real:  {string.Join("\n         ", extra)}";
    }
}
