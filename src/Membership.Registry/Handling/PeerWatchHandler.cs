using System.Collections.Immutable;
using Membership.Events;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Registry.Throttling;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Answers <c>watch_peers</c> with a page as soon as the peers differ from the cursor. If the client asked for them, further pages follow.</summary>
/// <remarks>Source: command specification, section 6. The replica confirms its state before the first page, and before each empty one. Thread-safe.</remarks>
internal sealed class PeerWatchHandler(MembershipReplica replica, QueryHandler queries, Authenticator authenticator, TimeProvider time)
{
    private static readonly TimeSpan WaitStep = TimeSpan.FromMilliseconds(1);

    private readonly PeerSignals _signals = new(replica, time);

    /// <summary>Sends all pages except the last one. Writes the last page as the answer, and returns the caller's identity.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped, or cannot confirm its state.</exception>
    public async ValueTask<Identity> HandleAsync(Request request, WatchPeers watch, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        if (FindInvalidField(watch, out var cursor) is { } field) return End(writer, new(Code.InvalidArgument) { Field = field }, Identity.Nobody);
        var (identity, isAnswered) = await queries.BeginAsync(request, watch, source, writer, token).ConfigureAwait(false);
        if (isAnswered) return identity;

        // The answer may be far away, and until then the connection would count as one without a credential.
        if (identity.IsProven) source.History?.SetAuthenticated(identity.Actor);
        using var permit = Gate.EnterStream(identity.Actor, source);
        if (permit.Refusal is { } refused) return End(writer, refused, identity);

        var send = watch.IsFollowed ? source.SendPage : null;
        var wait = TimeSpan.FromMilliseconds(send is null ? watch.WaitMs : Math.Max(watch.WaitMs, WatchHandler.FollowedWaitMinMs));
        var (isDue, since) = (watch.IsFollowed || watch.WaitMs == 0, time.GetTimestamp());
        using var listener = _signals.Listen(watch.Selection);
        while (true)
        {
            var unread = listener.Take();
            if (cursor is { } known && known.NextRevision < unread) cursor = known with { NextRevision = unread };
            Reading? read;
            while ((read = replica.Read((this, watch.Selection, identity.Actor, cursor), Read)) is null) await time.PauseAsync(WaitStep, token).ConfigureAwait(false);
            replica.Events.ThrowIfRefused();

            // An actor without a key version stands for the node with any key.
            if (request.Caller is not { MeansCurrentKey: true } && authenticator.HasEnded(request, identity.Actor))
                return End(writer, new(Code.StaleCredential), Identity.Refused(Code.StaleCredential));
            if (read.Page is not { } page) return End(writer, read.Error!, identity);

            cursor = page.Cursor;
            if (isDue || !page.IsEmpty)
            {
                if (!PeerCommands.WatchPeers.Write(writer, request, page.Cursor.NextRevision - 1, new(new(page, send is not null))) || send is null) return identity;
                await send(writer.Take()).ConfigureAwait(false);
                writer.Rest();
                since = time.GetTimestamp();
            }

            // A waiting stream must not keep its list in memory.
            var (isPartial, expiry) = (page.IsPartial, read.NextExpiry);
            listener.Follow(read.Networks);
            (read, page) = (null, null);
            var left = wait - time.GetElapsedTime(since);
            isDue = left <= TimeSpan.Zero;
            if (isDue || !replica.HasLeader) await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
            if (isDue || isPartial) continue;

            replica.Meter.WatchConsumers.Add(1);
            var limit = TimeSpan.FromMilliseconds(Math.Clamp(expiry - replica.ClockMs ?? long.MaxValue, 1, (long)left.TotalMilliseconds + 1));
            await listener.WaitAsync().WaitAsync(limit, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            replica.Meter.WatchConsumers.Add(-1);
            token.ThrowIfCancellationRequested();
        }
    }

    // An old state would keep a kicked node among the peers without end.
    private static string? FindInvalidField(WatchPeers watch, out PeerCursor? cursor)
    {
        cursor = watch.Cursor is { } text && PeerCursor.TryParse(text, out var parsed) ? parsed : null;
        return watch.Consistency != Consistency.Linearizable ? Field.Consistency.Name
            : watch.AtRevision is not null ? Field.AtRevision.Name
            : watch.Cursor is not null && cursor is null ? Field.Cursor.Name
            : null;
    }

    private static Identity End(AnswerWriter writer, ErrorAnswer error, Identity identity)
    {
        writer.WriteError(error);
        return identity;
    }

    private static Reading? Read(MembershipState state, (PeerWatchHandler Handler, PeerSelection Selection, Actor? Caller, PeerCursor? Cursor) of) =>
        of.Handler.Read(state, of.Selection, of.Caller, of.Cursor);

    // Returns null when the events of the state are not available yet. They follow shortly after it.
    private Reading? Read(MembershipState state, PeerSelection selection, Actor? caller, PeerCursor? cursor)
    {
        replica.Events.ThrowIfRefused();
        if (replica.Events.NextRevision <= state.Revision) return null;
        var now = replica.ClockMs;
        var (code, view) = new Viewer(state, caller).At(now).ViewPeers(selection);
        if (view is null) return new(null, new(code));
        if (view.SelectsQuietValue()) return new(null, new(Code.InvalidArgument) { Field = Field.ValueNames.Name, Detail = "a quiet value has no changes to watch" });
        return new(view.Continue(cursor, from => ReadEvents(view, from)), null) { Networks = view.Networks, NextExpiry = view.NextExpiry(now) };
    }

    private ImmutableArray<AppliedEvent>? ReadEvents(PeerView view, ulong from)
    {
        var positions = new List<long>();
        var next = replica.Events.ReadSubjects(from, (position, subjects) =>
        {
            if (view.MayConcern(subjects)) positions.Add(position);
        });
        return next is null ? null : replica.Events.ReadAt(positions);
    }

    private sealed record Reading(PeerPage? Page, ErrorAnswer? Error)
    {
        public ImmutableArray<NetworkId> Networks { get; init; }

        public long? NextExpiry { get; init; }
    }
}
