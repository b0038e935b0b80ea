using System.Diagnostics.CodeAnalysis;
using System.Net;
using Membership.Protocol.Signing;

namespace Membership.Client;

/// <summary>The tasks that make a machine a member, and follow its peers.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class Follower(MachineClientOptions options, HostRoutes routes, SignedCalls calls, Watched<MachineStage> stage, CancellationToken stop)
{
    private readonly SemaphoreSlim _enrolling = new(1, 1);

    // The pages of an incomplete peer list, and the period and cursor that they build on. Otherwise a slow link would start over after each broken stream.
    private (PeerPages List, object Period, string? Cursor)? _unfinished;

    /// <summary>Returns when no enrolment is under way. After a logout has begun, none starts.</summary>
    public async Task WaitForEnrolmentAsync()
    {
        await _enrolling.WaitAsync(stop).ConfigureAwait(false);
        _enrolling.Release();
    }

    public async Task FollowAsync(Action succeeded)
    {
        var start = await stage.WaitAsync(static next => !next.IsLoggedOut, stop).ConfigureAwait(false);
        await (start.HasNode && routes.CanFollow(start.State) ? StreamAsync(start, succeeded) : JoinAsync(start, succeeded)).ConfigureAwait(false);
    }

    /// <summary>
    /// Enrols a member again, to apply its join key. A rejected key does no harm, because only the peer stream decides if it is still a member.
    /// </summary>
    public async Task PresentKeyAsync(Action succeeded)
    {
        if (!IsKeyDue(stage.Value)) succeeded();
        await stage.WaitAsync(IsKeyDue, stop).ConfigureAwait(false);
        try
        {
            await EnrolAsync().ConfigureAwait(false);
        }
        catch (MembershipRequestException e) when (e.IsFinal)
        {
            stage.Update(static now => now with { JoinKey = JoinKeyStep.Presented });
            Retries.Log(options.Logger, logger => Retries.LogRejectedKey(logger, e.Message));
        }

        succeeded();
    }

    private bool IsKeyDue(MachineStage now) =>
        now is { JoinKey: JoinKeyStep.Due, HasNode: true } && options.JoinKey is not null && !now.IsSuspendedIn(routes.NetworkOfKey);

    // A machine whose key is rejected may still be a member: it awaits approval, is suspended, or an admin has added it. Only its stream can tell.
    private async Task JoinAsync(MachineStage start, Action succeeded)
    {
        MembershipRequestException? denial = null;
        try
        {
            if (options.JoinKey is not null)
            {
                await EnrolAsync().ConfigureAwait(false);
                if (routes.CanFollow(stage.Value.State) || stage.Value.IsLoggedOut) return;
            }
        }
        catch (MembershipRequestException e) when (e.Means(Meaning.Denied))
        {
            denial = e;
            calls.UpdateFor(start, now => now.Denied(e));
        }

        var (isListed, hadNode) = (false, stage.Value.HasNode);
        try
        {
            await StreamAsync(start, () =>
            {
                isListed = true;
                succeeded();
            }).ConfigureAwait(false);
        }
        catch (Exception e) when (!WasAdmitted() && !stop.IsCancellationRequested && FindCause(denial, e) is { } shown)
        {
            if (shown.IsFinal) shown.WaitsForAdmin = true;
            throw shown;
        }

        // The first page of a list gives the machine its node.
        bool WasAdmitted() => isListed || (!hadNode && stage.Value.HasNode);
    }

    // The status already says that a machine waits. Unless the stream is denied for the same reason, its failure is the one to fix.
    private static MembershipRequestException? FindCause(MembershipRequestException? denial, Exception failure)
    {
        if (denial is null) return WithoutKey(failure);
        var isForbidden = failure is HttpRequestException { StatusCode: HttpStatusCode.Forbidden };
        return denial.IsFinal || isForbidden || failure.Means(Meaning.EndsAccess) ? denial : null;
    }

    private static MembershipRequestException? WithoutKey(Exception failure)
    {
        if (failure is MembershipRequestException { NamedNode: not null } replaced) return replaced;
        if (failure is not MembershipRequestException { Code: { } code } || !failure.Means(Meaning.EndsAccess)) return null;
        return new(Rejection.From(code) with { Detail = Remedies.NoJoinKey }, requestId: null);
    }

    private async Task EnrolAsync()
    {
        await calls.FindFormerKeyAsync().ConfigureAwait(false);
        await _enrolling.WaitAsync(stop).ConfigureAwait(false);
        try
        {
            await calls.SendAsync(async key =>
            {
                if (stage.Value.IsLoggedOut) return;
                var sentAt = options.TimeProvider.GetTimestamp();
                var response = await routes.EnrolAsync(key, stop).ConfigureAwait(false);
                stage.Update(now => now.Enrolled(response, routes.Cluster, sentAt));
            }).ConfigureAwait(false);
        }
        finally
        {
            _enrolling.Release();
        }
    }

    // Returns when another task finds that the machine has lost its access, has enrolled the machine in another network, or has moved it to another host.
    private async Task StreamAsync(MachineStage start, Action succeeded)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var stream = calls.SendAsync(key => ReadAsync(key, start, succeeded, ends.Token));
        await Task.WhenAny(stream, stage.WaitAsync(now => now.Period != start.Period || now.Moves != start.Moves, ends.Token)).ConfigureAwait(false);
        var isReplaced = !stream.IsCompleted;
        await ends.CancelAsync().ConfigureAwait(false);
        try
        {
            await stream.ConfigureAwait(isReplaced ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
        }
        catch (Exception e)
        {
            if (e.Means(Meaning.Lasting)) _unfinished = null;
            calls.UpdateFor(start, now => now.Rejected(e));
            throw;
        }
    }

    private Task ReadAsync(NodeKey key, MachineStage start, Action succeeded, CancellationToken cancel)
    {
        var state = stage.Value.State;
        var continues = _unfinished is { } earlier && earlier.Period == start.Period && earlier.Cursor == state.Cursor;
        var list = continues ? _unfinished!.Value.List : new(state, options.IdOfPeer);
        return routes.FollowAsync(new(key, state with { Cursor = list.State.Cursor }), (page, cluster) =>
        {
            _unfinished = null;
            if (!list.Add(page))
            {
                calls.UpdateFor(start, now => now.Listing(list, page, cluster));
                _unfinished = (list, start.Period, stage.Value.State.Cursor);
                return;
            }

            calls.UpdateFor(start, now => now.Listed(list, cluster));
            succeeded();
        }, cancel);
    }
}
