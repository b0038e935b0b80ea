using System.Runtime.CompilerServices;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Membership.Registry.Throttling;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Proposes the mutation of a request, and answers with its outcome.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class MutationHandler(
    MembershipReplica replica, RegistryOptions options, ClusterSecret secret, Authenticator authenticator, QueryHandler queries, Gate gate,
    EnrolmentProofs proofs, RefusedKeyLog refusedKeys, TimeProvider time)
{
    private readonly OutcomeAnswers _answers = new(replica, options, time);
    private readonly Func<CredentialRecords> _credentials = () => replica.Credentials;

    /// <summary>Watches the process for pauses.</summary>
    public ProcessPauses Pauses { get; set; } = ProcessPauses.Own;

    /// <summary>Writes the answer and returns the caller's identity.</summary>
    /// <exception cref="ReplicaUnavailableException">The state could not be confirmed. Nothing was proposed.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Identity> HandleAsync(
        Request request, MutationCommand command, RequestSource source, PipelinePosition? position, AnswerWriter writer, CancellationToken token)
    {
        var identity = await authenticator.IdentifyAsync(request, position, token).ConfigureAwait(false);
        if (position is not null && !MayBePipelined(identity))
        {
            await position.WaitForEarlierAsync().ConfigureAwait(false);
            position = null;
            identity = await authenticator.IdentifyAsync(request, position: null, token).ConfigureAwait(false);
        }

        if (position is not null) await position.Turn.ConfigureAwait(false);
        if (MayBeOldCopy(request, identity, source))
        {
            source.History!.IsStale = true;
            throw new ReplicaUnavailableException("The request may have waited during a pause of this process.");
        }

        // A client that numbers its requests sends again at any time. So a refusal of such a request does not extend to later requests.
        var hasOrder = request.Call is null;
        if (identity.Actor is not { } actor) return Refuse(writer, identity, new(identity.Code));
        if (ClaimsPerson(request, command, identity)) return Refuse(writer, identity, new(Code.AdminRequired));
        if (hasOrder && source.History is { IsRejecting: true }) return Refuse(writer, identity, new(Code.Overloaded));
        if (command.Enrols && actor.IsAdmin && proofs.CheckTimes(command) is { } untimely)
        {
            // A repetition gets its stored outcome, although its proof has expired.
            await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
            if (command.IsDryRun || !IsDecided(request, actor)) return Refuse(writer, identity, untimely);
        }

        var cost = Cost.Of(command, actor, IsLegacy(request, actor));
        if (cost.Registers && options.Registration != RegistrationMode.Proof) return Refuse(writer, identity, new(Code.AdminRequired));
        (RequestId, bool)? signed = request is { Claims: not null, RequestId: { } id }
            ? (id, queries.CheckSignature(request, identity).Code == Code.Ok)
            : null;
        using var permit = await gate.EnterAsync(actor, signed, source, cost, token).ConfigureAwait(false);
        if (permit.Refusal is { } refused) return Refuse(writer, identity, refused);

        var change = new RequestedChange(request, command, actor, replica, secret);
        if (command.IsDryRun)
        {
            await DryRunAsync(change, actor, gate.BudgetsOf(source), writer, token).ConfigureAwait(false);
            permit.End(new(writer.Code, 0));
            return identity;
        }

        // Other callers cannot enrol a node. Their work is charged only through the log.
        if (command.Enrols && actor.Kind is ActorKind.Key or ActorKind.Admin
            && await FindRefusalOfEnrolmentAsync(change, actor, token).ConfigureAwait(false) is { } refusal)
        {
            permit.End(refusal);
            refusedKeys.Note(command, refusal);
            await _answers.WriteAsync(change, refusal, actor, writer, token).ConfigureAwait(false);
            return identity;
        }

        var lane = position is null ? null : source.History?.OrderedLane(replica);

        // A caller must not end its turn early by closing the connection.
        var proposing = ProposeAsync(change, actor, lane, permit.HoldsBackOthers ? CancellationToken.None : token);
        position?.MarkProposed();
        var outcome = await proposing.ConfigureAwait(false);
        if (outcome.Code == Code.StaleCredential)
        {
            (identity, outcome) = await RetryAsync(change, position, token).ConfigureAwait(false);
            actor = identity.Actor ?? actor;
        }

        // The first attempt may have reached a replica that used the other secret, which gives the request another fingerprint and other join keys.
        if (outcome.Code == Code.RequestIdReused && secret.Other is { } other)
        {
            if (actor.IsAdmin && request.AdminToken is { } shown) actor = Actor.Admin(other.AdminTokenId(shown));
            change = new(request, command, actor, replica, other);
            outcome = await ProposeAsync(change, actor, lane, token).ConfigureAwait(false);
        }

        permit.End(outcome);
        if (command.ShowsJoinToken) refusedKeys.Note(command, outcome);
        source.History?.RecordChange(outcome.Revision);
        var isRejected = outcome is { Code: Code.Overloaded or Code.Unavailable or Code.OutcomeUnknown, Revision: 0 };
        if (hasOrder && isRejected) source.History?.StartRejecting();
        else if (isRejected) lane?.Resume();

        await _answers.WriteAsync(change, outcome, actor, writer, token).ConfigureAwait(false);
        return identity;
    }

    /// <summary>Returns true when the request has a legacy signature, which covers neither the request id nor a time.</summary>
    public static bool IsLegacy(Request request, Actor actor) => request is { Claims: null, Caller: null } && actor.Kind is (ActorKind.Node or ActorKind.Key);

    private static Identity Refuse(AnswerWriter writer, Identity identity, ErrorAnswer error)
    {
        writer.WriteError(error);
        return identity;
    }

    // Readers of the audit trail rely on the name, so only the host and registry admins may give it.
    private static bool ClaimsPerson(Request request, MutationCommand command, Identity identity) =>
        command.Mutation.OnBehalfOf is not null && request.Caller is null && identity.Actor is { IsAdmin: false };

    private bool MayBeOldCopy(Request request, Identity identity, RequestSource source) =>
        request is { RequestId: not null, IssuedAt: null } && identity.IsProven && source.History is { } history && Pauses.MayHaveDelayed(history.AcceptedAt);

    // A request with a network's admin token is not pipelined. If the token is set again before the mutation is applied, even to the same text, the mutation
    // must be proposed a second time. The second proposal would come after later mutations.
    private static bool MayBePipelined(Identity identity) => identity.Actor is { Kind: ActorKind.Admin or ActorKind.Node };

    private async Task DryRunAsync(RequestedChange change, Actor actor, Budgets? budgets, AnswerWriter writer, CancellationToken token)
    {
        var mutation = await CompleteConfirmedAsync(change, token).ConfigureAwait(false);
        var (outcome, events) = await replica.DryRunAsync(mutation, actor, change.Request.IssuedAt, canGoElsewhere: true, Finish, token).ConfigureAwait(false);
        if (outcome.IsOk) writer.WriteDryRun(change.Request, outcome, events);
        else await _answers.WriteAsync(change, outcome, actor, writer, token).ConfigureAwait(false);

        Events.AppliedEvent[] Finish(DryRun run)
        {
            budgets?.Charge(run.Work, isDryRun: true);
            return [.. new Viewer(run.After, actor, options.DirectoryAccess).Show(run.Events)];
        }
    }

    // Anyone can create a key pair, so an enrolment without a valid join key must not reach the log. Other rejections go into the log, because an earlier
    // attempt that is still on its way could succeed. A repetition gets its stored outcome.
    private async Task<Outcome?> FindRefusalOfEnrolmentAsync(RequestedChange change, Actor actor, CancellationToken token)
    {
        var whole = await CompleteConfirmedAsync(change, token).ConfigureAwait(false);

        // A failing condition or step would hide a wrong key.
        var enrolments = whole is RunTransaction all ? new RunTransaction([.. all.Steps.Where(static step => step.Mutation is EnrolNode)]) : whole;
        var outcome = await TryAsync(enrolments).ConfigureAwait(false);
        if (outcome.Code is Code.Ok or Code.NetworkFull or Code.TooManyMemberships or Code.TooManyNodes) return null;
        if (whole is RunTransaction) outcome = await TryAsync(whole).ConfigureAwait(false);
        return IsDecided(change.Request, actor) || outcome.IsOk ? null : outcome with { Revision = 0 };

        async Task<Outcome> TryAsync(Mutation mutation) =>
            (await replica.DryRunAsync(mutation, actor, change.Request.IssuedAt, canGoElsewhere: true, static _ => [], token).ConfigureAwait(false)).Outcome;
    }

    private bool IsDecided(Request request, Actor actor) =>
        request.RequestId is { } id && replica.Read((actor, id), static (state, of) => new SessionRecords(state).IsDecided(of.actor, of.id));

    // The proof of a join token depends on the state, so the state must be current.
    private async Task<Mutation> CompleteConfirmedAsync(RequestedChange change, CancellationToken token)
    {
        if (change.Command.ShowsJoinToken) await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
        return Complete(change);
    }

    // Called when the credential was replaced after its check. Checks the credential against a confirmed state, and proposes the mutation again with the same
    // request id.
    private async Task<(Identity Identity, Outcome Outcome)> RetryAsync(RequestedChange change, PipelinePosition? position, CancellationToken token)
    {
        if (position is not null) await position.WaitForEarlierAsync().ConfigureAwait(false);
        await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
        var identity = await authenticator.IdentifyConfirmedAsync(change.Request, token).ConfigureAwait(false);
        return identity.Actor is { } actor
            ? (identity, await ProposeAsync(change, Complete(change), actor, lane: null, token).ConfigureAwait(false))
            : (identity, new(identity.Code, 0));
    }

    private Task<Outcome> ProposeAsync(in RequestedChange change, Actor actor, ProposalLane? lane, CancellationToken token)
    {
        if (!change.Command.NeedsInputs) return ProposeAsync(change, change.Command.Mutation, actor, lane, token);
        var inputs = new StateInputs(_credentials, secret, change.JoinKeys);
        var mutation = change.Command.ReplaceTokens(inputs);
        return inputs.HasInvalidToken ? ProposeConfirmedAsync(change, actor, lane, token) : ProposeAsync(change, mutation, actor, lane, token);
    }

    private async Task<Outcome> ProposeConfirmedAsync(RequestedChange change, Actor actor, ProposalLane? lane, CancellationToken token)
    {
        await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
        return await ProposeAsync(change, Complete(change), actor, lane, token).ConfigureAwait(false);
    }

    private Mutation Complete(in RequestedChange change) => change.Command.ReplaceTokens(new StateInputs(_credentials, secret, change.JoinKeys));

    // A lane proposes mutations in order. A mutation without a lane needs no order.
    private Task<Outcome> ProposeAsync(in RequestedChange change, Mutation mutation, Actor actor, ProposalLane? lane, CancellationToken token)
    {
        // The id of a request with a legacy signature is ignored, because the signature does not cover it. An attacker could otherwise choose the id and
        // `settled` so that the state discards outcomes that the node still needs.
        var request = change.Request;
        if (request.RequestId is not { } id || IsLegacy(request, actor))
            return lane?.ProposeAsync(mutation, actor, token) ?? replica.ProposeAsync(mutation, actor, token);
        var proposal = new Proposal(id, change.Fingerprint, actor, mutation) { Settled = request.Settled, IssuedAt = request.IssuedAt };
        return change.Keyed is { } keyed ? SendKeyedAsync(proposal, keyed, lane, token) : SendAsync(proposal, lane, token);
    }

    private Task<Outcome> SendKeyedAsync(Proposal proposal, KeyedContent keyed, ProposalLane? lane, CancellationToken token) =>
        replica.KeyedProposals.SendAsync(proposal, keyed, sent => SendAsync(sent, lane, token), canGoElsewhere: true, token);

    private Task<Outcome> SendAsync(Proposal proposal, ProposalLane? lane, CancellationToken token) =>
        lane?.ProposeAsync(proposal, token) ?? replica.ProposeAsync(proposal, canGoElsewhere: true, token);
}

/// <summary>
/// Provides the values that complete a mutation from the present state, and records whether this state rejects the join token. Each attempt uses a new
/// instance.
/// </summary>
/// <param name="records">Returns the tokens in the state. Called only when they are needed.</param>
/// <param name="secret">The cluster's secret.</param>
/// <param name="keys">Generates join keys; null for a request that creates none.</param>
internal sealed class StateInputs(Func<CredentialRecords> records, ClusterSecret secret, JoinKeySecrets? keys = null) : IProposalInputs
{
    /// <summary>True when the state does not accept the given join token. The state may be behind, so it must be confirmed before the proposal.</summary>
    public bool HasInvalidToken { get; private set; }

    public string ClusterId => records().ClusterId;

    public TokenVerifier MakeVerifier(string token) => secret.MakeVerifier(token);

    public TokenProof? MakeProof(NetworkId network, string token)
    {
        var present = records().JoinToken(network);
        TokenProof? proof = present is { } verifier ? secret.MakeProof(token, verifier) : null;
        HasInvalidToken |= proof?.Mac != present?.Verifier.Mac || present is null;
        return proof;
    }

    public TokenProof? MakeProofFor(TokenVerifier verifier, string token) => secret.MakeProof(token, new(TokenProof.OfEarlierStep, verifier));

    (uint Id, TokenVerifier Verifier) IProposalInputs.MakeJoinKey() => keys!.Create();

    TokenMac IProposalInputs.MakeProof(JoinKeyText key)
    {
        // With one secret, the proof does not depend on the state.
        if (secret.Other is null) return secret.MakeKeyProof(key, stored: null);
        var stored = records().JoinKey(key.Network, key.Id);
        HasInvalidToken |= stored is null;
        return secret.MakeKeyProof(key, stored);
    }
}
