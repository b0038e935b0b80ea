using System.Runtime.CompilerServices;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Registry.Admission;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Takes the request for a mutation through four steps: authenticate, admit, propose, answer.</summary>
/// <remarks>The usual waits stand in one method, because each further method that waits costs an allocation. Thread-safe.</remarks>
internal sealed class MutationHandler(
    Authenticator authenticator, MutationAdmission admission, MutationProposer proposer, DryRuns dryRuns, OutcomeAnswers answers, RefusedKeyLog refusedKeys)
{
    /// <summary>Writes the answer and returns the caller's identity.</summary>
    /// <exception cref="ReplicaUnavailableException">The state could not be confirmed. Nothing was proposed.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Identity> HandleAsync(
        Request request, MutationCommand command, RequestSource source, PipelineSlot slot, AnswerWriter writer, CancellationToken token)
    {
        // 1. Authenticate, unless the replica is overloaded.
        using var queued = await admission.QueueAsync(request, command, source, token).ConfigureAwait(false);
        if (queued.Refusal is { } overload)
        {
            source.Order.Record(request, slot, new(overload.Code, 0));

            // The delay must end well within a client's default timeout. Otherwise a fleet would time out together, and come back together.
            writer.WriteError(overload with { RetryAfter = overload.RetryAfter / 3 });
            return Identity.Nobody;
        }

        var identity = await authenticator.IdentifyAsync(request, slot, token).ConfigureAwait(false);
        if (slot.IsPipelined && !MayBePipelined(identity))
        {
            await slot.WaitForEarlierAsync().ConfigureAwait(false);
            slot = PipelineSlot.None;
            identity = await authenticator.IdentifyAsync(request, slot, token).ConfigureAwait(false);
        }

        // 2. Admit.
        await slot.Begun.ConfigureAwait(false);
        using var permit = await admission.AdmitAsync(request, command, identity, source, token).ConfigureAwait(false);
        if (permit.Refusal is { } refusal)
        {
            writer.WriteError(refusal);
            return identity;
        }

        // 3. Propose. A dry run and an enrolment with a wrong join key do not reach the log.
        var change = proposer.Prepare(request, command, identity);
        if (command.IsDryRun) return await AnswerDryRunAsync(change, source, permit, writer, token).ConfigureAwait(false);
        if (await dryRuns.FindRefusalOfEnrolmentAsync(change, token).ConfigureAwait(false) is not { } outcome)
        {
            // A caller must not let its next transaction begin early by closing the connection.
            outcome = await proposer.ProposeAsync(change, source.Order, slot, permit.HoldsBackOthers ? CancellationToken.None : token).ConfigureAwait(false);
            if (MutationProposer.MayDifferNextTime(outcome))
                (change, outcome) = await proposer.ProposeAgainAsync(change, outcome, source.Order, slot, token).ConfigureAwait(false);
            source.Order.Record(request, slot, outcome);
        }

        // 4. Answer.
        permit.End(outcome);
        if (command.ShowsJoinToken) refusedKeys.Note(command, outcome);
        await answers.WriteAsync(change, outcome, writer, token).ConfigureAwait(false);
        return change.Identity;
    }

    // A request with a network's admin token is not pipelined. If the token is set again before the mutation is applied, even to the same text, the mutation
    // must be proposed a second time. The second proposal would come after later mutations.
    private static bool MayBePipelined(Identity identity) => identity.Actor is { Kind: ActorKind.Admin or ActorKind.Node };

    private async Task<Identity> AnswerDryRunAsync(RequestedChange change, RequestSource source, Permit permit, AnswerWriter writer, CancellationToken token)
    {
        var (outcome, events, suspended) = await dryRuns.RunAsync(change, source, token).ConfigureAwait(false);
        if (outcome.IsOk) writer.WriteDryRun(change.Request, outcome, events, suspended);
        else await answers.WriteAsync(change, outcome, writer, token).ConfigureAwait(false);
        permit.End(new(writer.Code, 0));
        return change.Identity;
    }
}
