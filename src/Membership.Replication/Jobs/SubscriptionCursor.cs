using System.Globalization;
using Membership.Queries;
using Membership.State;

namespace Membership.Replication.Jobs;

/// <summary>The position of a subscription. It is a quiet value of the cluster, so the next leader continues from it.</summary>
/// <remarks>The value has a fixed length, so it can be replaced even when the values have reached their total size.</remarks>
/// <param name="Next">The first revision that is not handled; null when the subscription must restart from the current state.</param>
/// <param name="StoredAt">The revision at which the value was stored; 0 when there is none.</param>
internal readonly record struct SubscriptionCursor(ulong? Next, ulong StoredAt)
{
    /// <summary>Returns the name of a subscription's value.</summary>
    public static string NameOf(string subscription) => $"subscription.{subscription}";

    public static SubscriptionCursor Read(MembershipState state, string subscription) =>
        new Viewer(state, Actor.Admin()).GetValue(Scope.Cluster, NameOf(subscription)).Answer is { Content.Bytes.Span: var text } stored
            ? new(text is [(byte)'-', ..] ? null : ulong.Parse(text, CultureInfo.InvariantCulture), stored.Revision)
            : new(1, 0);

    public static SetValue MoveTo(string subscription, ulong next) =>
        new(Scope.Cluster, NameOf(subscription), next.ToString("D20", CultureInfo.InvariantCulture));

    /// <summary>Returns the change that asks for a restart.</summary>
    /// <remarks>The revision makes it differ from a restart in progress. The reason gives it an event, which wakes the subscription.</remarks>
    public static SetValue Restart(string subscription, ulong revision) =>
        new(Scope.Cluster, NameOf(subscription), "-" + revision.ToString("D19", CultureInfo.InvariantCulture)) { AuditReason = "restart of the subscription" };

    /// <summary>Returns the condition that the value is still this one.</summary>
    public Condition IsUnchanged(string subscription) =>
        StoredAt == 0 ? Condition.Absent(Scope.Cluster, NameOf(subscription)) : Condition.UnchangedSince(StoredAt, Scope.Cluster, NameOf(subscription));
}
