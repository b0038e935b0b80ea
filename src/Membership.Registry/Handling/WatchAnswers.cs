using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Replication;
using Membership.Replication.Watch;

namespace Membership.Registry.Handling;

/// <summary>Writes pages of events. Watchers that receive equal answers share the same bytes.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class WatchAnswers(MembershipReplica replica)
{
    /// <summary>
    /// Writes a page. A page that is too large for a frame is reduced to the events of its first revision. When these are too large as well, the answer reports
    /// them as discarded.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="writer">Writes the answer.</param>
    /// <param name="shared">The page.</param>
    /// <param name="isFollowed">
    /// True when the replica sends another page without waiting for another request. No page follows an answer that reports discarded events.
    /// </param>
    /// <returns>The written page.</returns>
    public EventPage Write(Request request, AnswerWriter writer, SharedPage shared, bool isFollowed)
    {
        if (TryWrite(request, writer, shared, isFollowed)) return shared.Page;
        var (all, first) = (shared.Page.Events, shared.Page.Events[0].Revision);
        var cut = new SharedPage(new(all.RemoveAll(applied => applied.Revision != first), first + 1));
        if (TryWrite(request, writer, cut, isFollowed)) return cut.Page;
        var gone = new SharedPage(new([], first + 1, first + 1));
        TryWrite(request, writer, gone, isFollowed: false);
        return gone.Page;
    }

    private bool TryWrite(Request request, AnswerWriter writer, SharedPage shared, bool isFollowed)
    {
        var page = shared.Page;
        if (page.OldestRevision is not null) return writer.WriteEvents(request, replica.Revision, new([], page.NextRevision, page.OldestRevision));
        if (writer.IsTyped) return writer.WriteEvents(request, replica.Revision, new(page.Events, page.NextRevision));
        if (writer is not { Call: null, EndPoints: null })
            return writer.WriteEvents(request, replica.Revision, new(page.Events, page.NextRevision) { IsFollowed = isFollowed }, shared.Text ??= AnswerWriter.ToText(page.Events));
        if ((isFollowed ? shared.FollowedAnswer : shared.Answer) is { } answer)
        {
            writer.Repeat(answer);
            return true;
        }

        if (!writer.WriteEvents(request, replica.Revision, new(page.Events, page.NextRevision) { IsFollowed = isFollowed })) return false;
        if (isFollowed) shared.FollowedAnswer = writer.Take();
        else shared.Answer = writer.Take();
        return true;
    }
}
