using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Registry.Admission;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Decides whether a mutation may be proposed, after its authentication. The last check is the <see cref="Gate"/>.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class MutationAdmission(MembershipReplica replica, RegistryOptions options, QueryHandler queries, Gate gate, EnrolmentProofs proofs)
{
    /// <summary>Watches the process for pauses.</summary>
    public ProcessPauses Pauses { get; set; } = ProcessPauses.Own;

    /// <summary>Queues a machine's enrolment before its authentication. Dispose the result when the mutation has its outcome.</summary>
    public ValueTask<Permit> QueueAsync(Request request, MutationCommand command, RequestSource source, CancellationToken token) =>
        command.Mutation is EnrolNode ? gate.QueueAsync(gate.Load.Enrolments, request, source, token) : new(Permit.Free);

    /// <summary>Returns the decision. Dispose it when the mutation has its outcome.</summary>
    /// <exception cref="ReplicaUnavailableException">The request may be an old copy, or the state could not be confirmed.</exception>
    public ValueTask<Permit> AdmitAsync(Request request, MutationCommand command, Identity identity, RequestSource source, CancellationToken token)
    {
        if (identity.Actor is not { } actor) return Refuse(identity.Code);
        if (source.History is { } connection && MayBeOldCopy(request, connection))
        {
            connection.IsStale = true;
            throw new ReplicaUnavailableException("The request may have waited during a pause of this process.");
        }

        if (ClaimsPerson(request, command, actor)) return Refuse(Code.AdminRequired);
        if (source.Order.Rejects(request)) return Refuse(Code.Overloaded);
        if (FindUntimelyProof(command, actor) is { } untimely) return AdmitRepetitionAsync(request, command, identity, source, untimely, token);
        return EnterGateAsync(request, command, identity, source, token);
    }

    private static ValueTask<Permit> Refuse(Code code) => new(new Permit { Refusal = new(code) });

    // Readers of the audit trail trust the name in on_behalf_of, so only the host and registry admins may set it.
    private static bool ClaimsPerson(Request request, MutationCommand command, Actor actor) =>
        command.Mutation.OnBehalfOf is not null && request.Caller is null && !actor.IsAdmin;

    private bool MayBeOldCopy(Request request, ConnectionHistory connection) =>
        request is { RequestId: not null, IssuedAt: null } && Pauses.MayHaveDelayed(connection.AcceptedAt);

    private ErrorAnswer? FindUntimelyProof(MutationCommand command, Actor actor) => command.Enrols && actor.IsAdmin ? proofs.CheckTimes(command) : null;

    // A retry gets its stored outcome, although its proof has expired.
    private async ValueTask<Permit> AdmitRepetitionAsync(
        Request request, MutationCommand command, Identity identity, RequestSource source, ErrorAnswer untimely, CancellationToken token)
    {
        await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
        var isRepetition = !command.IsDryRun && RequestedChange.IsDecided(request, identity.Actor!.Value, replica);
        if (!isRepetition) return new() { Refusal = untimely };
        return await EnterGateAsync(request, command, identity, source, token).ConfigureAwait(false);
    }

    private ValueTask<Permit> EnterGateAsync(Request request, MutationCommand command, Identity identity, RequestSource source, CancellationToken token)
    {
        var actor = identity.Actor!.Value;
        var cost = Cost.Of(command, actor, RequestedChange.IsLegacy(request, actor));
        if (cost.Registers && options.Registration != RegistrationMode.Proof) return Refuse(Code.AdminRequired);
        if (request is not { Claims: not null, RequestId: { } id }) return gate.EnterAsync(actor, signed: null, source, cost, token);
        var isFresh = queries.CheckSignature(request, identity).Code == Code.Ok;
        return gate.EnterAsync(actor, (id, isFresh), source, cost, token);
    }
}
