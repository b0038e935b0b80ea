using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Membership.Events;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Admission;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Replication;
using Membership.Replication.Watch;

namespace Membership.Registry.Handling;

/// <summary>Answers <c>watch</c> with a page of events as soon as there are events. If the client asked for them, further pages follow.</summary>
/// <remarks>
/// Source: reference/queries.md. Any replica can answer, because each replica has the events of its own state. Before a replica returns an empty
/// page, it checks that its state is as fresh as the request demands. Thread-safe.
/// </remarks>
internal sealed class WatchHandler(
    MembershipReplica replica, RegistryOptions options, QueryHandler queries, Authenticator authenticator, Gate gate, TimeProvider time)
{
    /// <summary>The minimum wait for events before the replica sends a further page without events. It limits the rate of such pages.</summary>
    public const int FollowedWaitMinMs = 1_000;

    // A lagging replica can keep sending old events, and would then never have an empty page to confirm.
    private static readonly TimeSpan UnconfirmedMax = TimeSpan.FromSeconds(10);

    private readonly WatchAnswers _answers = new(replica);
    private long _confirmedAt = time.GetTimestamp();
    private string? _cluster;

    /// <summary>Sends all pages except the last one. Writes the last page as the answer, and returns the caller's identity.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped, or its state is not as fresh as the request demands.</exception>
    public async ValueTask<Identity> HandleAsync(
        Request request, Watch watch, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        // A replica without a leader receives no events, so it confirms its state at once. The confirmation fails, and the watcher goes to another replica.
        var mayWait = watch.Consistency == Consistency.Linearizable && replica.HasLeader;
        if (watch.Consistency != Consistency.Linearizable) queries.RequireState();
        var begun = mayWait ? watch with { Consistency = Consistency.Stale, MaxLagMs = null, MinRevision = null } : watch;
        var (identity, isAnswered) = await queries.BeginAsync(request, begun with { AtRevision = null }, source, writer, token).ConfigureAwait(false);
        if (isAnswered) return identity;

        // The answer may be far away, and until then the connection would count as one without a credential.
        if (identity.IsProven) source.History?.SetAuthenticated(identity.Actor);
        using var permit = gate.EnterStream(identity.Actor, source);
        if (permit.Refusal is { } refused)
        {
            writer.WriteError(refused);
            return identity;
        }

        // With any consistency other than Linearizable, the client must send a request for each page.
        var send = watch is { IsFollowed: true, Consistency: Consistency.Linearizable } ? source.SendPage : null;
        var filter = new WatchFilter { Network = watch.Id, Node = watch.Node, Actions = watch.Actions.ToFrozenSet(StringComparer.Ordinal) };
        writer.Cluster = _cluster ??= replica.Credentials.ClusterId;
        if (watch.HistoryOf is { Length: > 0 } former && former != _cluster)
        {
            // The registry was restored, so the watcher's revisions belong to another history. The watcher must read the present state.
            var next = await ConfirmAsync(watch, token).ConfigureAwait(false) + 1;
            _answers.Write(request, writer, new(new([], next, next)), isFollowed: false);
            return identity;
        }

        // A watcher that asks for the cluster receives the first page at once.
        var waitMs = watch.WaitMs;
        if (watch.HistoryOf is "") watch = watch with { WaitMs = 0 };
        using var wait = new PageTimeout(time, token);
        while (true)
        {
            if (time.GetElapsedTime(Volatile.Read(ref _confirmedAt)) >= UnconfirmedMax) await ConfirmAsync(watch, token).ConfigureAwait(false);
            if (await FindRefusalAsync(watch, identity.Actor, token).ConfigureAwait(false) is { } refusal)
            {
                writer.WriteError(new(refusal));
                return identity;
            }

            var shown = await ReadAsync(watch, filter, identity.Actor, isPrompt: send is not null, wait, token).ConfigureAwait(false);

            // The credential may have been replaced or withdrawn during the wait.
            if (authenticator.HasEnded(request, identity.Actor)) return Refuse(writer, Code.StaleCredential);
            if (!MemberCondition.AllHold(source.Conditions, replica))
            {
                writer.WriteError(MemberCondition.Lost);
                return identity;
            }

            var page = _answers.Write(request, writer, shown, isFollowed: send is not null);
            if (send is null || page.OldestRevision is not null) return identity;
            await send(writer.Take()).ConfigureAwait(false);
            writer.Rest();
            watch = watch with { FromRevision = page.NextRevision, WaitMs = Math.Max(waitMs, FollowedWaitMinMs) };
            if (!replica.HasLeader) await ConfirmAsync(watch, token).ConfigureAwait(false);
        }
    }

    private static Identity Refuse(AnswerWriter writer, Code code)
    {
        writer.WriteError(new(code));
        return Identity.Refused(code);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<SharedPage> ReadAsync(
        Watch watch, WatchFilter filter, Actor? requester, bool isPrompt, PageTimeout wait, CancellationToken token)
    {
        var end = wait.Begin(TimeSpan.FromMilliseconds(watch.WaitMs));
        ulong? confirmed = null;
        var from = watch.FromRevision;
        while (true)
        {
            var shown = Show(await replica.ReadEventsAsync(from, watch.Max, filter, isPrompt, end, token).ConfigureAwait(false), requester, watch.Id);
            token.ThrowIfCancellationRequested();
            from = shown.Page.NextRevision;
            if (shown.Page is { OldestRevision: not null } or { Events.IsEmpty: false } || from > confirmed) return shown.For(watch.Id);
            if (end.IsCancellationRequested) confirmed ??= await ConfirmAsync(watch, token).ConfigureAwait(false);
        }
    }

    // Returns the revision up to which events must be checked before the answer can be empty. When the request demands a confirmed state, this revision
    // includes every acknowledged change. The events of a revision become available shortly after its state, so the method waits for them.
    private async ValueTask<ulong> ConfirmAsync(Watch watch, CancellationToken token)
    {
        if (watch.Consistency == Consistency.Linearizable)
        {
            var askedAt = time.GetTimestamp();
            await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
            Volatile.Write(ref _confirmedAt, askedAt);
        }

        var revision = replica.Revision;
        while (replica.Events.NextRevision is var next && next <= revision) await replica.Events.WaitForRevisionAsync(next, token).ConfigureAwait(false);
        return revision;
    }

    // Removes events that the caller has no right to see. The state that determines this right is at least as new as the events.
    private SharedPage Show(SharedPage shared, Actor? requester, NetworkId? network)
    {
        var page = shared.Page;
        if (requester is { IsAdmin: true } || page.Events.IsEmpty) return shared;
        var visible = replica.Read((page, requester, network, options.DirectoryAccess), static (state, of) =>
        {
            // After a restart, the replica no longer knows who could see a deleted network. The watcher then reads the present state.
            var viewer = new Viewer(state, of.requester, of.DirectoryAccess);
            var events = of.network is { } id ? HideMemberships(of.page.Events, id, viewer) : of.page.Events;
            return events.All(viewer.CanJudge)
                ? of.page with { Events = viewer.Show(events) }
                : new([], of.page.NextRevision, of.page.NextRevision);
        });
        return visible.Events == page.Events ? shared : new(visible);
    }

    // In a network's watch, a node's suspension also reveals that the node was a member. That needs the same right as a member's suspension.
    private static ImmutableArray<AppliedEvent> HideMemberships(ImmutableArray<AppliedEvent> events, NetworkId network, Viewer viewer) =>
        events.RemoveAll(applied =>
            applied.Event is NodeSuspensionSet set && !viewer.MaySee(applied with { Event = new MemberSuspensionSet(network, set.Node, set.Suspended) }));

    // Returns the reason to refuse the request; null when there is none. Confirms the state before a refusal, because the state may be behind.
    private async ValueTask<Code?> FindRefusalAsync(Watch watch, Actor? requester, CancellationToken token)
    {
        if (FindRefusal(watch, requester) is null) return null;
        await ConfirmAsync(watch, token).ConfigureAwait(false);
        return FindRefusal(watch, requester);
    }

    private Code? FindRefusal(Watch watch, Actor? requester)
    {
        if (watch.Node is { IsNobody: true }) return Code.NodeNotFound;
        if (watch.Id is not { } network || (requester is { IsAdmin: true } && !network.IsBackbone)) return null;
        if (network.IsBackbone) return Code.NetworkNotFound;
        var maySee = replica.Read(
            (network, requester, options.DirectoryAccess), static (state, of) => new Viewer(state, of.requester, of.DirectoryAccess).MaySee(of.network));
        return maySee ? null : Code.NetworkNotFound;
    }
}

/// <summary>Limits the wait for a page of events. The same object is used for all pages of a request.</summary>
/// <param name="time">The clock.</param>
/// <param name="gone">Cancelled when the client has disconnected.</param>
internal sealed class PageTimeout(TimeProvider time, CancellationToken gone) : IDisposable
{
    private TimeLimit? _end;

    /// <summary>Starts the wait for the next page.</summary>
    /// <returns>A token that is cancelled at the end of the wait.</returns>
    public CancellationToken Begin(TimeSpan limit)
    {
        if (_end?.TryReset() == true)
        {
            _end.Restart(limit);
            return _end.Token;
        }

        Dispose();
        _end = new(limit, time, gone);
        return _end.Token;
    }

    public void Dispose() => _end?.Dispose();
}
