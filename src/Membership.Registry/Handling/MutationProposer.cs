using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Replication;
using Membership.Replication.Requests;

namespace Membership.Registry.Handling;

/// <summary>Proposes an admitted mutation. After two outcomes that may come from this replica's view and not from the request, it proposes once more.</summary>
/// <remarks>Both outcomes say that the first proposal did nothing, so this class never has to doubt whether the change has happened. Thread-safe.</remarks>
internal sealed class MutationProposer(MembershipReplica replica, ClusterSecret secret, Authenticator authenticator)
{
    private readonly Func<CredentialRecords> _credentials = () => replica.Credentials;

    /// <summary>Returns true when <see cref="ProposeAgainAsync"/> may find another outcome.</summary>
    public static bool MayDifferNextTime(in Outcome outcome) => outcome.Code is Code.StaleCredential or Code.RequestIdReused;

    /// <summary>Returns the change that an authenticated request asks for.</summary>
    public RequestedChange Prepare(Request request, MutationCommand command, Identity identity) =>
        new(request, command, identity, identity.Actor!.Value, replica, secret);

    /// <summary>Returns the mutation with the values from the present state in place of its tokens.</summary>
    public Mutation Complete(in RequestedChange change) => change.Command.ReplaceTokens(InputsOf(change));

    /// <summary>Proposes the change, and then lets the connection's next mutation proceed.</summary>
    public Task<Outcome> ProposeAsync(in RequestedChange change, RequestOrder order, PipelineSlot slot, CancellationToken token)
    {
        var proposing = ProposeAsync(change, order.LaneOf(slot, replica), token);
        slot.Pass();
        return proposing;
    }

    /// <summary>Returns the final outcome, and the change with the credential that has led to it.</summary>
    public async Task<(RequestedChange Change, Outcome Outcome)> ProposeAgainAsync(
        RequestedChange change, Outcome outcome, RequestOrder order, PipelineSlot slot, CancellationToken token)
    {
        // The credential was replaced after its check. It is checked against a confirmed state, and the second proposal has the same request id.
        if (outcome.Code == Code.StaleCredential)
        {
            await slot.WaitForEarlierAsync().ConfigureAwait(false);
            await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
            var identity = await authenticator.IdentifyConfirmedAsync(change.Request, token).ConfigureAwait(false);
            change = change with { Identity = identity };
            if (identity.Actor is not { } actor) return (change, new(identity.Code, 0));
            change = change with { Actor = actor };
            outcome = await SendAsync(change, Complete(change), lane: null, token).ConfigureAwait(false);
        }

        // The client's first attempt may have reached a replica that used the other secret, which gives the request another fingerprint and other join keys.
        if (outcome.Code == Code.RequestIdReused && secret.Other is { } other)
        {
            change = new(change.Request, change.Command, change.Identity, ActorUnder(other, change), replica, other);
            outcome = await ProposeAsync(change, order.LaneOf(slot, replica), token).ConfigureAwait(false);
        }

        return (change, outcome);
    }

    // The number of an admin token depends on the secret.
    private static Actor ActorUnder(ClusterSecret other, in RequestedChange change) =>
        change is { Actor.IsAdmin: true, Request.AdminToken: { } shown } ? Actor.Admin(other.AdminTokenId(shown)) : change.Actor;

    private StateInputs InputsOf(in RequestedChange change) => new(_credentials, secret, change.JoinKeys);

    private Task<Outcome> ProposeAsync(in RequestedChange change, ProposalLane? lane, CancellationToken token)
    {
        if (!change.Command.NeedsInputs) return SendAsync(change, change.Command.Mutation, lane, token);
        var inputs = InputsOf(change);
        var mutation = change.Command.ReplaceTokens(inputs);
        if (inputs.HasInvalidToken) return ProposeConfirmedAsync(change, lane, token);
        return SendAsync(change, mutation, lane, token);
    }

    private async Task<Outcome> ProposeConfirmedAsync(RequestedChange change, ProposalLane? lane, CancellationToken token)
    {
        await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
        return await SendAsync(change, Complete(change), lane, token).ConfigureAwait(false);
    }

    // A lane proposes mutations in order. A mutation without a lane needs no order.
    private Task<Outcome> SendAsync(in RequestedChange change, Mutation mutation, ProposalLane? lane, CancellationToken token)
    {
        // The id of a request with a legacy signature is ignored, because the signature does not cover it. An attacker could otherwise choose the id and
        // `settled` so that the state discards outcomes that the node still needs.
        var request = change.Request;
        if (request.RequestId is not { } id || RequestedChange.IsLegacy(request, change.Actor))
            return lane?.ProposeAsync(mutation, change.Actor, token) ?? replica.ProposeAsync(mutation, change.Actor, token);
        var proposal = new Proposal(id, change.Fingerprint, change.Actor, mutation) { Settled = request.Settled, IssuedAt = request.IssuedAt };
        if (change.Keyed is { } keyed) return SendKeyedAsync(proposal, keyed, lane, token);
        if (EmbeddedCallerOf(request) is { } node && HostRenewals.Cover(mutation, node)) return replica.RenewForAsync(node, proposal, token);
        return SendAsync(proposal, lane, token);
    }

    // Only the embedded client numbers the renewals of all nodes together. A request at a host's own endpoint brings the id of its sender.
    private static Actor? EmbeddedCallerOf(Request request) => request.Content == RequestContent.OfOneProcess ? request.Caller : null;

    private Task<Outcome> SendKeyedAsync(Proposal proposal, KeyedContent keyed, ProposalLane? lane, CancellationToken token) =>
        replica.KeyedProposals.SendAsync(proposal, keyed, sent => SendAsync(sent, lane, token), canGoElsewhere: true, token);

    private Task<Outcome> SendAsync(Proposal proposal, ProposalLane? lane, CancellationToken token) =>
        lane?.ProposeAsync(proposal, token) ?? replica.ProposeAsync(proposal, canGoElsewhere: true, token);
}
