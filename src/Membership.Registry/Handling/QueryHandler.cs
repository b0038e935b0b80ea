using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Admission;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Answers queries from a state that is as fresh as the request demands.</summary>
/// <remarks>Source: reference/queries.md. Thread-safe.</remarks>
internal sealed class QueryHandler(MembershipReplica replica, RegistryOptions options, Authenticator authenticator, TimeProvider time)
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WaitStep = TimeSpan.FromMilliseconds(10);
    private readonly PinnedStates _held = new(replica, time);
    private readonly double _timestampsPerMs = time.TimestampFrequency / 1000.0;

    // The timestamp at which the last confirmation for a bounded read began; 0 for none.
    private long _confirmedAt;

    /// <summary>Waits until the present state is as fresh as the query demands, or writes the error of a query for the leader.</summary>
    /// <exception cref="ReplicaUnavailableException">The state did not become so fresh.</exception>
    public Task PrepareAsync(Request request, Query query, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        writer.RememberedSigner = request.RememberedSigner;
        if (!IsLinearizable(query)) RequireState();
        return RefusesAsFollower(query, writer) ? Task.CompletedTask : WaitUntilFreshAsync(query, source, token);
    }

    /// <summary>Writes the answer and returns the caller's identity. Call <see cref="PrepareAsync"/> first.</summary>
    /// <exception cref="ReplicaUnavailableException">The state could not be confirmed for the check of a credential.</exception>
    public ValueTask<Identity> HandleAsync(Request request, Query query, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        if (writer.Error is not null) return new(Identity.Nobody);
        var identifying = IdentifyAsync(request, query, token);
        return identifying.IsCompletedSuccessfully
            ? AnswerAsync(identifying.Result, request, source, writer, token)
            : AnswerLaterAsync(identifying, request, source, writer, token);
    }

    /// <summary>Throws while this replica is a reader that has not caught up with its addition.</summary>
    /// <exception cref="ReplicaUnavailableException">The reader has no state yet.</exception>
    public void RequireState()
    {
        if (replica.WaitsForState) throw new ReplicaUnavailableException("The reader has not copied the state yet.");
    }

    /// <summary>
    /// Waits until the present state is as fresh as the request demands, and authenticates the caller. Writes an error if the wait or the authentication fails.
    /// </summary>
    /// <exception cref="ReplicaUnavailableException">The state did not become as fresh as the request demands.</exception>
    public async ValueTask<(Identity Identity, bool IsAnswered)> BeginAsync(
        Request request, Query query, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        if (RefusesAsFollower(query, writer)) return (Identity.Nobody, true);
        await WaitUntilFreshAsync(query, source, token).ConfigureAwait(false);
        var identity = Admit(request, await IdentifyAsync(request, query, token).ConfigureAwait(false), writer);
        return (identity, identity.Code != Code.Ok);
    }

    /// <summary>Tries for a short time to confirm the state. Returns false if this fails. Without a leader, the method returns false at once.</summary>
    public async ValueTask<bool> TryConfirmAsync(CancellationToken token)
    {
        if (replica.Status.Leader is null) return false;
        using var end = new TimeLimit(WaitMax, time, token);
        try
        {
            await replica.ConfirmForClientAsync(end.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is ReplicaUnavailableException or OperationCanceledException && !token.IsCancellationRequested)
        {
            // This exception is not an error here, because operators need the status most when the replica cannot confirm its state.
            return false;
        }
    }

    /// <summary>
    /// Refuses an old signature, and a signature with a replaced key. Only a mutation may have such a signature, because a client may have to repeat a
    /// mutation.
    /// </summary>
    public Identity CheckSignature(Request request, Identity identity)
    {
        if (identity.Code != Code.Ok || request.Claims is not { } claims) return identity;
        var result = replica.Read((claims, identity, time), static (state, of) => CheckSignature(of.claims, of.identity, state, of.time));
        return result.Code.Row().IsAboutClock && replica.HasWrongClock ? Identity.Refused(Code.Unavailable) : result;
    }

    /// <summary>Checks a signature against a given state.</summary>
    public static Identity CheckSignature(SignedClaims claims, Identity identity, MembershipState state, TimeProvider time)
    {
        if (Freshness.Check(claims.IssuedAt, state, time) is var code and not Code.Ok) return Identity.Refused(code);
        return identity.IsByFormerKey ? Identity.Refused(Code.StaleCredential) : identity;
    }

    // Writes the answer. If the credential was replaced after its check, writes an error and returns false.
    private bool TryWrite(MembershipState state, Reading reader)
    {
        var isReplaced = Authenticator.IsReplaced(reader.Caller.Actor, new(state));
        if (isReplaced) reader.Writer.WriteError(new(Code.StaleCredential));
        else Write(state, reader);
        return !isReplaced;
    }

    // Cluster time advances only with entries, so even a confirmed state can be behind the clock.
    private void Write(MembershipState state, Reading reader)
    {
        var viewer = new Viewer(state, reader.Caller.Actor, options.DirectoryAccess);
        if (state.DependsOnClock) viewer = viewer.At(time.GetUtcNow().ToUnixTimeMilliseconds());
        ((QueryDefinition)reader.Request.Definition).WriteAnswer(reader.Writer, reader.Request, viewer);
    }

    private Func<MembershipState, bool> MayRead(Query query, Actor? caller) =>
        kept => !replica.Read(query.Network, (present, network) => LostAccess.Between(kept, present, caller, network, options.DirectoryAccess));

    private static bool IsLinearizable(Query query) => query is { Consistency: Consistency.Linearizable, AtRevision: null };

    private async ValueTask<Identity> AnswerLaterAsync(
        ValueTask<Identity> identifying, Request request, RequestSource source, AnswerWriter writer, CancellationToken token) =>
        await AnswerAsync(await identifying.ConfigureAwait(false), request, source, writer, token).ConfigureAwait(false);

    private ValueTask<Identity> AnswerAsync(Identity identity, Request request, RequestSource source, AnswerWriter writer, CancellationToken token)
    {
        identity = Admit(request, identity, writer);
        if (identity.Code != Code.Ok) return new(identity);
        if (request.RememberOn is { } connection && identity.Actor is { Kind: ActorKind.Node } node) source.Signer?.Remember(node, connection, writer);
        var (query, reader) = ((Query)request.Command, new Reading(this, writer, request, identity));
        if (query.AtRevision is not null) return WritePinnedAsync(query, reader, token);
        if (query.Consistency == Consistency.Stale) writer.Age = replica.StateAge;
        return new(replica.Read(reader, static (state, reader) => reader.Handler.TryWrite(state, reader)) ? identity : Identity.Refused(writer.Code));
    }

    private async ValueTask<Identity> WritePinnedAsync(Query query, Reading reader, CancellationToken token)
    {
        var (revision, isStale, writer) = (query.AtRevision!.Value, query.Consistency == Consistency.Stale, reader.Writer);
        var caller = reader.Caller.Actor;

        // This replica may not have applied the caller's removal yet. Without a leader, the first page is as old as a stale read.
        if (revision == 0 && query.Consistency == Consistency.Linearizable && caller is not { IsAdmin: true })
            await TryConfirmAsync(token).ConfigureAwait(false);
        if (Authenticator.IsReplaced(caller, replica.Credentials))
        {
            writer.WriteError(new(Code.StaleCredential));
        }
        else if (_held.Take(revision, query.MinRevision ?? 0, isStale ? query.MaxLagMs : null, Payer.Of(caller), MayRead(query, caller), out var isFull)
            is var (state, age))
        {
            if (isStale && revision == 0) writer.Age = age;
            Write(state, reader);
        }
        else
        {
            writer.WriteError(isFull ? new(Code.Overloaded) : new(Code.InvalidArgument) { Field = "at_revision" });
        }

        return reader.Caller;
    }

    private bool RefusesAsFollower(Query query, AnswerWriter writer)
    {
        if (query.Consistency != Consistency.Leader || replica.Status.Role == ReplicaRole.Leader) return false;
        writer.WriteError(new(Code.NotLeader) { Leader = replica.Status.Leader });
        return true;
    }

    private Task WaitUntilFreshAsync(Query query, RequestSource source, CancellationToken token)
    {
        if (IsLinearizable(query)) return replica.ConfirmForClientAsync(token);
        if (query.AtRevision is not (null or 0)) return Task.CompletedTask;
        var (isFresh, minRevision) = (IsWithinLag(query.Consistency == Consistency.Stale ? query.MaxLagMs : null), LeastRevision(query, source));
        return isFresh && (minRevision == 0 || replica.Revision >= minRevision) ? Task.CompletedTask : WaitForAsync(isFresh, minRevision, token);
    }

    private ValueTask<Identity> IdentifyAsync(Request request, Query query, CancellationToken token) =>
        IsLinearizable(query) ? authenticator.IdentifyConfirmedAsync(request, token) : authenticator.IdentifyAsync(request, PipelineSlot.None, token);

    // Writes the error for a caller that is refused.
    private Identity Admit(Request request, Identity identity, AnswerWriter writer)
    {
        if (request.Claims is not null) identity = CheckSignature(request, identity);
        if (identity.Code != Code.Ok) writer.WriteError(new(identity.Code));
        return identity;
    }

    // A client never reads a state that is older than its last change on the same connection.
    private static ulong LeastRevision(Query query, RequestSource source) =>
        Math.Max(query.Consistency == Consistency.Stale || query.AtRevision is not null ? query.MinRevision ?? 0 : 0, source.Order.Revision);

    private async Task WaitForAsync(bool isFresh, ulong minRevision, CancellationToken token)
    {
        using var end = new TimeLimit(WaitMax, time, token);
        try
        {
            if (!isFresh)
            {
                var began = time.GetTimestamp();
                await replica.ConfirmForClientAsync(end.Token).ConfigureAwait(false);
                Volatile.Write(ref _confirmedAt, began);
            }

            while (replica.Revision < minRevision) await time.PauseAsync(WaitStep, end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!token.IsCancellationRequested)
        {
            throw new ReplicaUnavailableException($"The state did not become as fresh as asked for within {WaitMax.TotalSeconds} s.", e);
        }
    }

    // Cluster time shows when the state was last known to be equal to the leader's state. In a cluster without changes, that may be long ago although the
    // state is current. The caller then confirms the state, and this confirmation serves later reads. The method also returns false when cluster time is far ahead of the
    // clock, because cluster time then does not show the age of the state. A reader measures the age of its state, and needs no cluster time.
    private bool IsWithinLag(uint? maxLagMs) =>
        maxLagMs is not { } max
        || (Volatile.Read(ref _confirmedAt) is not 0 and var confirmed && time.GetTimestamp() - confirmed < max * _timestampsPerMs)
        || (replica.StateAge?.TotalMilliseconds
            ?? Math.Abs(time.GetUtcNow().ToUnixTimeMilliseconds() - replica.Read(0, static (state, _) => state.ClusterTime))) <= max;

    private readonly record struct Reading(QueryHandler Handler, AnswerWriter Writer, Request Request, Identity Caller);
}
