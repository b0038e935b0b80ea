using System.Collections.Immutable;
using Membership.Events;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Admission;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Handling;

/// <summary>Answers <c>watch_peers</c> with a page as soon as the peers differ from the cursor. If the client asked for them, further pages follow.</summary>
/// <remarks>
/// Source: reference/queries.md. The replica confirms its state before the first page, and again after each wait, however many pages it has sent
/// meanwhile. Pages are paced by one delivery queue for all streams. Thread-safe.
/// </remarks>
internal sealed class PeerWatchHandler(
    MembershipReplica replica, QueryHandler queries, Authenticator authenticator, Gate gate, TimeProvider time, ILogger logger)
{
    // Pages are small, because each stays in memory until its client has read it, and thousands of streams may receive their lists at once. A followed stream
    // needs no extra request for the further pages.
    private const int FollowedListBytes = 48 * 1024;

    private readonly StreamChecks _checks = new(replica.ConfirmUnlessCutOffAsync, time);
    private readonly PeerPages _pages = new(replica, Math.Min(ProcessResources.Own.BufferBytes, 64L << 20));

    /// <summary>Sends all pages except the last one. Writes the last page as the response, and returns the caller's identity.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped, or cannot confirm its state.</exception>
    public async ValueTask<Identity> HandleAsync(Request request, WatchPeers watch, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        if (FindInvalidField(watch, out var cursor) is { } field) return End(writer, new(Code.InvalidArgument) { Field = field }, Identity.Nobody);
        if (watch.Consistency != Consistency.Linearizable) queries.RequireState();
        using var queued = await gate.QueueAsync(gate.Load.Streams, request, source, token).ConfigureAwait(false);
        if (queued.Refusal is { } overload) return End(writer, overload, Identity.Nobody);
        var (identity, isAnswered) = await queries.BeginAsync(request, watch, source, writer, token).ConfigureAwait(false);
        queued.Dispose();
        if (ForeignCursors.Includes(watch.Cursor, replica)) return End(writer, ForeignCursors.Refusal, Identity.Refused(Code.WrongCluster));
        if (isAnswered) return identity;

        // The response may take a long time, and until then the connection would count as unauthenticated.
        if (identity.IsProven) source.History?.SetAuthenticated(identity.Actor);
        using var permit = gate.EnterStream(identity.Actor, source);
        if (permit.Refusal is { } refused) return End(writer, refused, identity);
        if (watch.Consistency == Consistency.Stale) writer.Age = replica.StateAge;
        try
        {
            var consumer = new Consumer(watch, identity, source.Rendering, watch.IsFollowed ? source.SendPage : null)
            {
                Conditions = source.Conditions,
                Feed = source.Rendering is { } rendering ? new(new(rendering.Version, item => TextOf(item, rendering)), FollowedListBytes) : null,
                Sent = source.Rendering is null ? null : StartRecord(source.Rendering),
            };
            return await StreamAsync(request, consumer, cursor, writer, token).ConfigureAwait(false);
        }
        finally
        {
            // The caller's code must not run inside the loop that serves streams.
            await default(ThreadPoolYield);
        }
    }

    // A stale state could keep a kicked node among the peers forever. So only a request that does not wait may choose its consistency.
    private static string? FindInvalidField(WatchPeers watch, out PeerCursor? cursor)
    {
        cursor = watch.Cursor is { } text && PeerCursor.TryParse(text, out var parsed) ? parsed : null;
        return watch is { Consistency: not Consistency.Linearizable } and not { WaitMs: 0, IsFollowed: false } ? Field.Consistency.Name
            : watch.AtRevision is not null ? Field.AtRevision.Name
            : watch.Cursor is not null && cursor is null ? Field.Cursor.Name
            : null;
    }

    // The events of the stream's own networks wake it anyway. Without a selected network, these are all networks of the node.
    private static NetworkId[] OtherRequiredNetworks(Consumer consumer) => consumer.Watch.Selection.Network is { } own
        ? [.. consumer.Conditions.Select(static condition => condition.Network).Where(network => network != own).Distinct()]
        : [];

    private static bool Selects(Consumer consumer, Event e) => e.PeerEffect == PeerEffect.OwnRecord
        ? consumer.Sent is not null
        : PeerStream.Follows(e) && (e is not ValueEvent value || consumer.Watch.Selection.Includes(value.Name));

    private static long? Earlier(long? one, long? other) => one is null || other < one ? other : one;

    private static Identity End(AnswerWriter writer, ErrorAnswer error, Identity identity)
    {
        writer.WriteError(error);
        return identity;
    }

    private async ValueTask<Identity> StreamAsync(Request request, Consumer consumer, PeerCursor? cursor, AnswerWriter writer, CancellationToken token)
    {
        var (watch, identity, rendering, send) = consumer;
        var wait = TimeSpan.FromMilliseconds(send is null ? watch.WaitMs : Math.Max(watch.WaitMs, WatchHandler.FollowedWaitMinMs));
        var isDue = watch.IsFollowed || watch.WaitMs == 0;
        SeenNode[]? seen = null;
        Func<Event, bool> follows = e => Selects(consumer, e) && !PeerStream.IsOutOfSight(e, watch.Selection.Node, seen);
        var required = OtherRequiredNetworks(consumer);
        using var period = new StreamWait(_checks, wait, isFollowed: send is not null, time, token);
        if (!isDue) period.Restart();
        await replica.Delivery.WaitForDeliveryAsync(watch.Selection.Node).ConfigureAwait(false);
        while (true)
        {
            token.ThrowIfCancellationRequested();
            isDue |= period.IsConfirmed();
            var read = await ReadAsync(consumer, cursor, token).ConfigureAwait(false);

            // An actor without a key version stands for the node with any key.
            if (request.Caller is not { MeansCurrentKey: true } && authenticator.HasEnded(request, identity.Actor))
                return End(writer, new(Code.StaleCredential), Identity.Refused(Code.StaleCredential));
            if (read.Page is not { } page) return End(writer, read.Error!, identity);
            if (consumer.Feed is { } feed) page = feed.Confirm(page, cursor);
            if (page is null) continue;
            if (read.Own is not null) page = consumer.Sent!.AddTo(page, read.Own);
            if (!page.IsIdle) seen = page.Seen;
            var (next, isSent, networks, expiry) = (page.Cursor, isDue || !page.IsEmpty, read.Networks, read.NextExpiry);
            if (isSent && (!PeerCommands.WatchPeers.Write(writer, request, next.NextRevision - 1, new(new(Render(page, rendering), send is not null)))
                || send is null))
            {
                return identity;
            }

            // A waiting stream must not keep its peers in memory.
            (read, page) = (null, null);
            if (isSent)
            {
                await send!(writer.Json).ConfigureAwait(false);
                writer.Rest();

                // Only a confirmed page restarts the wait, because a lagging replica can keep sending old changes.
                if (isDue) period.Restart();
            }

            (isDue, cursor) = (false, next);
            if (!next.ListedUntil.IsNobody || consumer.Feed is { HasBacklog: true })
            {
                await replica.Delivery.WaitForDeliveryAsync(watch.Selection.Node).ConfigureAwait(false);
                continue;
            }

            var end = period.Begin(expiry - replica.ClockMs);
            replica.Meter.WatchConsumers.Add(1);
            try
            {
                var unread = await replica.Delivery.WaitForPeersAsync(next.NextRevision, watch.Selection.Node, networks, follows, end, required)
                    .ConfigureAwait(false);
                cursor = next with { NextRevision = unread };
            }
            finally
            {
                replica.Meter.WatchConsumers.Add(-1);
            }
        }
    }

    // A peer that the host fails to render counts as removed. Otherwise one bad value would close all its network's streams, and block later removals.
    private PeerPage Render(PeerPage page, PeerRendering? rendering)
    {
        if (rendering is null) return page;
        var hidden = page.Items.Where(item => TextOf(item, rendering).Length == 0).Select(static item => item.Peer.Node).ToArray();
        return hidden.Length == 0 ? page : page with
        {
            Items = [.. page.Items.Where(static item => item.Text!.Length > 0)],
            Removed = page.IsReset ? [] : [.. page.Removed.Concat(hidden).Order()],
        };
    }

    private SentRecord StartRecord(PeerRendering rendering) => new(rendering.RenderSelf is { } render ? self => TryRender(self, render) : null);

    private byte[] TextOf(SharedPeer item, PeerRendering rendering) => item.Text ??= TryRender(item.Peer, rendering.Render);

    private byte[] TryRender(Peer peer, Func<Peer, byte[]> render)
    {
        try
        {
            return render(peer);
        }
        catch (Exception e)
        {
            logger.PeerNotRendered(peer.Node, e);
            return [];
        }
    }

    private async ValueTask<Reading> ReadAsync(Consumer consumer, PeerCursor? cursor, CancellationToken token)
    {
        while (true)
        {
            var next = replica.Events.NextRevision;
            var read = replica.Read((Handler: this, consumer, cursor), static (state, of) => of.Handler.Read(state, of.consumer, of.cursor));
            replica.Events.ThrowIfRefused();
            if (read is not null) return read;
            await replica.Events.WaitForRevisionAsync(next, token).ConfigureAwait(false);
        }
    }

    // Returns null when the events of the state are not available yet.
    private Reading? Read(MembershipState state, Consumer consumer, PeerCursor? cursor)
    {
        replica.Events.ThrowIfRefused();
        if (replica.Events.NextRevision <= state.Revision) return null;
        var now = replica.ClockMs;
        var (code, view) = new Viewer(state, consumer.Identity.Actor).At(now).ViewPeers(consumer.Watch.Selection);
        if (view is null) return new(null, new(code));
        if (!MemberCondition.AllHold(consumer.Conditions, view.State)) return new(null, MemberCondition.Lost);
        if (view.SelectsQuietValue()) return new(null, new(Code.InvalidArgument) { Field = Field.ValueNames.Name, Detail = "a quiet value has no changes to watch" });

        // A machine that has lost its last network must learn that, also on a route for all networks.
        var own = consumer.Sent is null ? null : OwnRecord.Of(view);
        if (consumer.Sent is not null && own is null) return new(null, new(Code.NotAMember));
        var page = _pages.Continue(view, cursor, consumer.Rendering, consumer.Feed, consumer.Send is null ? PeerView.PageBytes : FollowedListBytes);
        var expiry = Earlier(view.NextExpiry(now), MemberCondition.NextExpiry(consumer.Conditions, state, now));

        // A machine paces its renewals by this, and so learns of a shorter lease before it lapses.
        if (consumer.Rendering is not null) page = page with { LifetimeS = state.Tables.Ends.LifetimeOf(view.Selection.Node) };
        return new(page, null) { Networks = view.Networks, NextExpiry = expiry, Own = own };
    }

    private sealed record Consumer(WatchPeers Watch, Identity Identity, PeerRendering? Rendering, Func<ReadOnlyMemory<byte>, ValueTask>? Send)
    {
        public required IReadOnlyList<MemberCondition> Conditions { get; init; }

        public PeerFeed? Feed { get; init; }

        public SentRecord? Sent { get; init; }
    }

    private sealed record Reading(PeerPage? Page, ErrorAnswer? Error)
    {
        public ImmutableArray<NetworkId> Networks { get; init; }

        public long? NextExpiry { get; init; }

        public OwnRecord? Own { get; init; }
    }
}
