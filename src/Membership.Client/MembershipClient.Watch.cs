using System.Runtime.CompilerServices;
using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>
    /// Returns all events that the client can see, and then waits for new events. The method returns each event once, in order. If the replicas no longer
    /// have some of the events, the method returns one <see cref="PresentState"/> instead of them, followed by the later events. So the caller always knows
    /// the current state. The same happens when the registry is restored from a backup.
    /// </summary>
    /// <remarks>
    /// A watch has its own connection, because it would delay other requests on a shared one. If its replica fails, the watch continues at another replica
    /// from the same revision.
    /// </remarks>
    /// <param name="fromRevision">
    /// The revision of the first event to return. To continue a watch, use the <see cref="WatchItem.NextRevision"/> of its last item. For all events, use 0.
    /// </param>
    /// <param name="filter">Selects the events; null for all.</param>
    /// <param name="cancel">Ends the watch with an <see cref="OperationCanceledException"/>.</param>
    /// <returns><include file="Commands.xml" path="commands/watch/*"/></returns>
    /// <exception cref="MembershipRequestException">
    /// The registry refused the watch (<c>network_not_found</c> after the watched network was deleted or hidden), or no replica answered within the time
    /// limit of a request. In the second case, start a new watch that continues after the last item. The time limit can also pass while the client reads a
    /// <see cref="PresentState"/>, because the networks change faster than the client can read them. To avoid this, watch fewer networks, or let the replicas
    /// keep more events.
    /// </exception>
    public async IAsyncEnumerable<WatchItem> WatchAsync(
        ulong fromRevision, WatchFilter? filter = null, [EnumeratorCancellation] CancellationToken cancel = default)
    {
        filter ??= new();
        filter = filter with { HistoryOf = filter.HistoryOf ?? "" };
        using var channel = _channel.OpenAnother(_options.AnswerLimit + filter.Wait);
        FollowingAnswers? following = null;
        var client = this;
        while (true)
        {
            var page = await NextPageAsync<WatchPage>(channel, following, HistoryCommands.Watch, filter.Wait, cancel).ConfigureAwait(false);
            if (page is null) (page, following) = await client.BeginAsync(channel, filter.ToCall(fromRevision, isFollowed: true), filter.Wait, cancel).ConfigureAwait(false);

            // Once it has reached the right cluster, a watch continues through a restore, which changes the id. The present state then names the new id.
            if (client.NamedCluster is not null) client = new(this) { NamedCluster = null };
            if (page.Cluster is { } cluster && cluster != filter.HistoryOf) filter = filter with { HistoryOf = cluster };
            if (page.OldestRevision is { } oldest)
            {
                var present = await client.ReadPresentAsync(channel, filter, oldest, cancel).ConfigureAwait(false);
                fromRevision = present.NextRevision;
                yield return present with { Cluster = page.Cluster };
            }
            else
            {
                foreach (var happened in page.Events) yield return happened;
                fromRevision = page.NextRevision;
            }
        }
    }

    // Returns the first page, and the object that receives the later pages. A replica of an older release sends only one page for each request.
    private async Task<(T Page, FollowingAnswers? Following)> BeginAsync<T>(ICommandChannel channel, Call<T> watch, TimeSpan wait, CancellationToken cancel)
    {
        var result = await channel.AskAsync(new(watch, Identity) { Cluster = NamedCluster }, Limit + wait, cancel).ConfigureAwait(false);
        return (result.ToOutcome(watch, sent: null).Require(), result.Following);
    }

    // Returns null when the next page needs a request. If the replica stopped answering, that request goes to another replica. If the replica sent an error,
    // it receives the request, too, and its answer contains the reason.
    private async ValueTask<T?> NextPageAsync<T>(ICommandChannel channel, FollowingAnswers? following, CommandDefinition watch, TimeSpan wait, CancellationToken cancel)
        where T : class
    {
        if (following is null) return null;
        if (await following.NextAsync(_options.AnswerLimit + wait, _options.TimeProvider, cancel).ConfigureAwait(false) is { IsError: false } next)
            return (T)SendResult.Read(watch, next).Answer!;
        if (following.TimedOut) channel.MoveOn();
        return null;
    }

    private async Task<WatchPage> PollAsync(ICommandChannel channel, WatchFilter filter, ulong from, CancellationToken cancel) =>
        (await AskAsync(channel, filter.ToCall(from), options: null, Limit + filter.Wait, cancel).ConfigureAwait(false)).Require();

    private async Task<PresentState> ReadPresentAsync(ICommandChannel channel, WatchFilter filter, ulong oldest, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(Limit, _options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancel);
        var changes = new WatchFilter { Network = filter.Network, Wait = PresentStateReader.ChangesWait };
        try
        {
            var reader = new PresentStateReader(this, filter, (from, stop) => PollAsync(channel, changes, from, stop));
            return await reader.ReadAsync(oldest, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new MembershipRequestException(Rejection.From(Code.Unavailable), requestId: null);
        }
    }
}
