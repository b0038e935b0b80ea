using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Writes the outcome of a mutation. The answer is the same from the leader and from a follower.</summary>
/// <remarks>
/// An outcome contains neither the documents of a network nor the right of the caller to see them. Both are read from the network as it was directly after
/// the mutation. The present state is unsuitable, because a follower may not have applied the mutation yet, and any replica may have applied later mutations.
/// The confirmed present state serves only a repeated request and a rejected transaction. A replaced credential and an old signature get nothing from it.
/// An admission also reports a suspension, which is read from the latest state once the replica has applied the mutation. Thread-safe.
/// </remarks>
internal sealed class OutcomeAnswers(MembershipReplica replica, RegistryOptions options, TimeProvider time)
{
    public Task WriteAsync(in RequestedChange change, in Outcome outcome, AnswerWriter writer, CancellationToken token)
    {
        writer.AsksToSettle = ShouldSettle(change, outcome, isEmbedded: writer.IsTyped);

        // The usual success needs no wait, and so no asynchronous method.
        var command = change.Command;
        if (outcome is not { IsOk: true, Repeated: false } || change.JoinKeys is not null || command.Mutation is RunTransaction)
            return WriteAnyAsync(change, outcome, change.Actor, writer, token);
        NetworkVersion? network = null;
        if (command is { ShowsNetwork: true, Network: { } id } && !replica.TryReadNetwork(id, outcome.Revision, out network))
            return WriteAnyAsync(change, outcome, change.Actor, writer, token);
        if (SuspendedAdmissions.AreReportedBy(command) && MayHaveSuspensions(outcome.Revision))
            return WriteAnyAsync(change, outcome, change.Actor, writer, token);
        writer.WriteOutcome(change.Request, outcome, network);
        return Task.CompletedTask;
    }

    // A client that replaces one outcome with each write is never rejected, so it must be asked in a successful response. Hosts are too few to matter.
    private bool ShouldSettle(in RequestedChange change, in Outcome outcome, bool isEmbedded)
    {
        var lacksMemory = outcome is { Revision: > 0, Code: Code.Overloaded or Code.TooManySessions or Code.TooManyUnsettled };
        if (isEmbedded) return lacksMemory;
        if (change.Request is { Call: null } or { RequestId: null }) return false;
        return lacksMemory || replica.Engine.Store.AreOutcomesUnderPressure(change.Actor);
    }

    private async Task WriteAnyAsync(RequestedChange change, Outcome outcome, Actor actor, AnswerWriter writer, CancellationToken token)
    {
        var request = change.Request;
        var command = change.Command.FindRejected(outcome);
        var repeatsSecret = outcome is { Repeated: true, IsOk: true } && change.JoinKeys is not null;
        if (outcome is { Repeated: false, IsOk: true } && change.JoinKeys is { } keys && command.NeedsKeyDate)
            keys.State = await KeyDates.ReadAsync(replica, outcome.Revision, token).ConfigureAwait(false);
        if (!outcome.Repeated) writer.JoinKeys = change.JoinKeys;
        var isAdmission = outcome.IsOk && SuspendedAdmissions.AreReportedBy(command);
        if (!repeatsSecret && !isAdmission && (command.Network is null || !NeedsNetwork(command, outcome)))
        {
            writer.WriteOutcome(request, outcome, network: null);
            return;
        }

        try
        {
            if (outcome is { Repeated: false, IsOk: true } && !command.ShowsNetwork)
                writer.WriteAnswer(request, outcome, network: null, await FindSuspendedAsync(change, outcome, token).ConfigureAwait(false));
            else if (outcome.Repeated || change.Command.Mutation is RunTransaction || outcome.Code is Code.EnterpriseRequired or Code.NotInviteNetwork)
                await WriteRepeatedAsync(change, command, outcome, actor, writer, token).ConfigureAwait(false);
            else await WriteFirstAsync(change, command, outcome, actor, writer, token).ConfigureAwait(false);
        }
        catch (ReplicaUnavailableException) when (outcome.IsOk)
        {
            // The mutation was applied, but the documents are unavailable. The client can repeat the request with the same id at any replica to receive them.
            writer.WriteOutcome(request, new(Code.OutcomeUnknown, 0), network: null);
        }
    }

    private bool NeedsNetwork(MutationCommand command, Outcome outcome) => outcome.Code switch
    {
        Code.Ok => command.ShowsNetwork,

        // This code reveals that the network exists. In an open directory, every caller may know this, so only the answer to a repeated request depends
        // on the network.
        Code.ActorNotAMember => outcome.Repeated || options.DirectoryAccess != DirectoryAccess.Open,

        // For an invite, these faults are checked first, and the membership of the inviting node later. The codes could therefore reveal to a caller outside
        // the network that it exists.
        Code.EnterpriseRequired or Code.NotInviteNetwork => command.Mutation is InviteToNetwork && options.DirectoryAccess != DirectoryAccess.Open,
        _ => false,
    };

    private async ValueTask WriteFirstAsync(
        RequestedChange change, MutationCommand command, Outcome outcome, Actor actor, AnswerWriter writer, CancellationToken token)
    {
        var request = change.Request;
        var network = await replica.ReadNetworkAsync(command.Network!.Value, outcome.Revision, CanGoElsewhere(request, actor), token).ConfigureAwait(false);
        if (network?.Revision > outcome.Revision)
        {
            // The replica no longer has the network as it was directly after the mutation. The caller may have left the network since then, so the present
            // state determines the answer.
            await WriteRepeatedAsync(change, command, outcome, actor, writer, token).ConfigureAwait(false);
            return;
        }

        if (outcome.IsOk) writer.WriteAnswer(request, outcome, network, await FindSuspendedAsync(change, outcome, token).ConfigureAwait(false));
        else writer.WriteOutcome(request, Hide(outcome, network?.Network?.JoinRule == JoinRule.Open), network);
    }

    private async ValueTask<SuspendedAdmissions?> FindSuspendedAsync(RequestedChange change, Outcome outcome, CancellationToken token)
    {
        if (!SuspendedAdmissions.AreReportedBy(change.Command)) return null;
        await replica.ReachAsync(outcome.Revision, CanGoElsewhere(change.Request, change.Actor), token).ConfigureAwait(false);
        if (!MayHaveSuspensions(outcome.Revision)) return null;
        return replica.Read((change.Command, Outcome: outcome), static (state, sent) => SuspendedAdmissions.Find(state, sent.Command, sent.Outcome));
    }

    // A replica that has not applied the revision cannot know.
    private bool MayHaveSuspensions(ulong revision) => replica.Engine.Store.Revision < revision || replica.Engine.Store.HasSuspensions;

    private async ValueTask WriteRepeatedAsync(
        RequestedChange change, MutationCommand command, Outcome outcome, Actor actor, AnswerWriter writer, CancellationToken token)
    {
        var request = change.Request;
        await replica.Engine.Reads.ConfirmAsync(CanGoElsewhere(request, actor), token).ConfigureAwait(false);
        replica.Read(0, (present, _) =>
        {
            var mayRead = MayRead(present, request, actor);
            if (mayRead && outcome is { Repeated: true, IsOk: true }) writer.JoinKeys = change.FindJoinKeys(present, actor, outcome.Revision);
            writer.JoinKeys?.State = present;
            var isSeen = outcome.IsOk || new Viewer(present, mayRead ? actor : null, options.DirectoryAccess).GetNetwork(command.Network!.Value).IsOk;
            writer.WriteOutcome(request, Hide(outcome, isSeen), mayRead ? present : null, actor);
            return 0;
        });
    }

    // The credential must pass the checks of a query. The authentication before the proposal may have used a state that was behind.
    private bool MayRead(MembershipState present, Request request, Actor actor) =>
        !Authenticator.IsReplaced(actor, new(present))
        && (request.Claims is not { } claims || QueryHandler.CheckSignature(claims, Identity.Proven(actor), present, time).IsProven);

    // A caller that may not see a network must not learn that it exists.
    private static Outcome Hide(Outcome outcome, bool isSeen) => isSeen ? outcome : outcome with { Code = Code.NetworkNotFound };

    // A client can repeat a request at another replica only with a request id. The id of a request with a legacy signature is ignored.
    private static bool CanGoElsewhere(Request request, Actor actor) => request.RequestId is not null && !RequestedChange.IsLegacy(request, actor);
}
