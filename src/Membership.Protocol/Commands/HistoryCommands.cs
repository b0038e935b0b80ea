using System.Collections.Immutable;
using Membership.Audit;
using Membership.Client;
using Membership.Events;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Queries;
using static Membership.Protocol.Commands.AnswerParts;

namespace Membership.Protocol.Commands;

/// <summary>The commands for the audit trail and for events.</summary>
internal static class HistoryCommands
{
    private const string UnknownAction = "names an action that no event has: see the event reference";

    private static readonly Field<ulong> AfterNumber = Field.After.As(FieldTypes.ULong);
    private static readonly Field<string> KnownAction = Field.Action.As(new TextType(EventReader.IsAction, UnknownAction));
    private static readonly Field<RequestId> IdOfRequest = Field.RequestId.As(FieldTypes.Text.Map<RequestId>(id => id.ToString(), RequestId.TryParse));

    internal static readonly Shape<AppliedEvent, WatchedEvent> Event = new("Event", a => new(
        a.Take(Field.Revision, e => e.Revision), DateTimeOffset.FromUnixTimeMilliseconds(a.Take(Field.Time, e => e.Time)), a.Take(Field.Actor, e => e.Actor.ToString()),
        a.Take(Field.ActorRole, e => e.ActorRole), a.Maybe(IdOfRequest, e => e.RequestId), a.Take(Field.Action, e => e.Event.Action),
        AttributesType.ToDictionary(a.Take(Field.Attributes, e => e.Event)))
    {
        OnBehalfOf = a.Maybe(Field.OnBehalfOf, e => e.OnBehalfOf),
    });

    private static readonly Shape<AuditEntry, AuditEntry> Record = new("AuditRecord", a => new()
    {
        Number = a.Take(Field.Number, r => r.Number),
        Revision = a.Take(Field.Revision, r => r.Revision),
        Time = a.Take(Field.Time, r => r.Time),
        Actor = a.Take(Field.Actor, r => r.Actor),
        ActorRole = a.Take(Field.ActorRole, r => r.ActorRole),
        RequestId = a.Maybe(IdOfRequest, r => r.RequestId),
        Action = a.Take(Field.Action, r => r.Action),
        Attributes = AttributesType.ToDictionary(a.Take(Field.Attributes, r => r.Attributes)),
        PreviousHash = a.Take(Field.PreviousHash, r => r.PreviousHash),
        Hash = a.Take(Field.Hash, r => r.Hash),
    });

    public static readonly Question<AuditFilter?, GetAudit, AuditAnswer, Client.AuditPage> GetAudit = new(
        "get_audit", "Lists audit records.",
        request: f => new(
            new()
            {
                Network = f.Maybe(Field.NetworkId, i => i?.Network),
                Node = f.Maybe(Field.NodeId, i => i?.Node),
                Action = f.Maybe(KnownAction, i => i?.Action),
                FromRevision = f.Maybe(Field.FromRevision, i => i?.FromRevision),
            },
            f.Limit(),
            f.After(AfterNumber)),
        find: (q, s) => s.State.GetAudit(q.Filter, q.Limit, q.After) is var found && found.IsOk
            ? new Found<AuditAnswer>(found.Answer!)
            : new ErrorAnswer(found.Code) { OldestRevision = found.Answer?.OldestRevision },
        answer: a =>
        {
            var (records, oldest) = (a.List(Field.Records, Record, x => x.Value.Records), a.Take(Field.Oldest, x => x.Value.OldestRevision));
            var isTruncated = a.IfTrue(Field.Truncated, x => x.Value.IsTruncated);
            return new(records, oldest, a.Maybe(Field.Next, x => Cursor(x.Value.Next))) { IsTruncated = isTruncated };
        });

    public static readonly Question<Watch, Watch, FoundEvents, WatchPage> Watch = new(
        "watch", "Waits for events.",
        request: f => new(
            f.Take(Field.FromRevision, w => w.FromRevision), f.Maybe(Field.NetworkId, w => w.Id), f.Maybe(Field.NodeId, w => w.Node),
            Actions(f), f.Take(Field.Max, w => w.Max), f.Take(Field.WaitMs, w => w.WaitMs))
        {
            HistoryOf = f.Maybe(Field.HistoryOf, w => w.HistoryOf),
            IsFollowed = f.IfTrue(Field.Follow, w => w.IsFollowed),
        },
        find: null,
        answer: a => Page(a.Of(x => x.Value)),
        CommandOrder.Waiting)
    {
        IsPlain = false,
    };

    private static ImmutableArray<string> Actions(Fields<Watch> f)
    {
        var actions = f.Maybe(Field.Actions, w => w.Actions.IsEmpty ? null : w.Actions) ?? [];
        if (!actions.Distinct().All(EventReader.IsAction)) f.Message.Refuse(new FieldProblem(Field.Actions.Name, UnknownAction));
        return actions;
    }

    private static WatchPage Page(Fields<FoundEvents> a)
    {
        var cluster = a.Maybe(Field.Cluster, x => x.Cluster);
        a.IfTrue(Field.Gone, x => x.Page.OldestRevision is not null);
        var oldest = a.Maybe(Field.Oldest, x => x.Page.OldestRevision);
        var events = a.Message.TrySendJson(Field.Events, a.Sent(x => x.EventsJson))
            ? []
            : a.List(Field.Events, Event, x => x.Page.OldestRevision is null ? x.Page.Events : null, isRequired: false);
        var next = a.Maybe(Field.NextRevision, x => x.Page.OldestRevision is null ? x.Page.NextRevision : null) ?? oldest;
        a.IfTrue(Field.More, x => x.Page is { OldestRevision: null, IsFollowed: true });
        if (next is null && a.Message.Json is not null) a.Message.Refuse(Field.NextRevision.Name);
        var items = events.Select((happened, i) => happened with { NextRevision = NextAfter(events, i), Cluster = cluster });
        return new([.. items], next ?? 0, oldest) { Cluster = cluster };
    }

    // A watch that resumes within a revision must receive the whole revision again.
    private static ulong NextAfter(ImmutableArray<WatchedEvent> events, int place) =>
        place + 1 < events.Length && events[place + 1].Revision == events[place].Revision ? events[place].Revision : events[place].Revision + 1;
}

/// <summary>A page of a watch.</summary>
/// <param name="Page">The page.</param>
/// <param name="Cluster">The cluster that the revisions belong to; null to omit it.</param>
/// <param name="EventsJson">The events as JSON, which many watchers share; empty to write those of the page.</param>
internal sealed record FoundEvents(WatchAnswer Page, string? Cluster, ReadOnlyMemory<byte> EventsJson = default);
