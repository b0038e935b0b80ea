using Membership.Protocol.Requests;
using Membership.Registry.Throttling;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Lets a mutation or a dry run wait for its caller's share of the work, or refuses it.</summary>
/// <remarks>Source: command specification, section 7. Thread-safe.</remarks>
internal sealed class WorkAdmission(MembershipReplica replica, TimeProvider time)
{
    // A short wait slows a busy program down, so that it needs no code for `rate_limited`.
    private static readonly TimeSpan DebtWaitMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TurnWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>Returns whether the mutation may run. Always end the turn of the result.</summary>
    /// <exception cref="ReplicaUnavailableException">This replica has not applied the caller's last transaction in time.</exception>
    public ValueTask<(Code Code, WorkTurn Turn)> EnterAsync(Request request, Actor actor, WorkAccounts? accounts, CancellationToken token)
    {
        // A node in debt must not expire. Anyone can repeat a legacy signature, so it has only its own limit for each address.
        var command = (MutationCommand)request.Command;
        var isFree = actor.Kind is not (ActorKind.Node or ActorKind.NetworkAdmin)
            || (actor.Kind == ActorKind.Node && command.Mutation is RenewNode)
            || MutationHandler.IsLegacy(request, actor);
        if (accounts is null || isFree) return default;
        accounts.Follow(replica);
        if (command.Mutation is RunTransaction) return EnterInTurnAsync(actor, accounts, token);
        return accounts.DebtOf(actor) is var debt && debt == TimeSpan.Zero ? default : EnterInDebtAsync(debt, token);
    }

    /// <summary>Delays the refusals of a caller's transactions when they add up. A caller that repeats them would otherwise keep a core busy with parsing.</summary>
    /// <remarks>Call it after the answer is written, because the request may lose its steps.</remarks>
    public Task DelayRefusalAsync(Request request, Actor actor, WorkAccounts? accounts, CancellationToken token)
    {
        if (accounts is null || request.Command is not MutationCommand { Mutation: RunTransaction transaction } command) return Task.CompletedTask;
        var pause = accounts.CountRefusal(actor, transaction.Steps.Length + transaction.Conditions.Length, request.Content.Parts.Sum(static part => part.Length));
        if (pause == TimeSpan.Zero) return Task.CompletedTask;

        // Waiting steps would survive garbage collections, and so lengthen their pauses for all callers.
        request.Command = new MutationCommand(command.Definition, new RunTransaction([]), complete: null, challenge: null);
        return time.PauseAsync(pause, token);
    }

    private async ValueTask<(Code, WorkTurn)> EnterInDebtAsync(TimeSpan debt, CancellationToken token) =>
        (await TryPayAsync(debt, token).ConfigureAwait(false) ? Code.Ok : Code.RateLimited, default);

    // A rejected transaction can repeat its work without end. So the next one waits until the last one is charged.
    private async ValueTask<(Code, WorkTurn)> EnterInTurnAsync(Actor actor, WorkAccounts accounts, CancellationToken token)
    {
        WorkAccount account;
        try
        {
            using var end = new TimeLimit(TurnWaitMax, time, token);
            account = await accounts.TakeTurnAsync(actor, end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return (Code.RateLimited, default);
        }

        var isAdmitted = false;
        try
        {
            await replica.ReachAsync(account.Revision, canGoElsewhere: true, token).ConfigureAwait(false);
            isAdmitted = await TryPayAsync(accounts.DebtOf(actor), token).ConfigureAwait(false);
            return isAdmitted ? (Code.Ok, new(accounts, account)) : (Code.RateLimited, default);
        }
        finally
        {
            if (!isAdmitted) accounts.EndTurn(account, revision: 0);
        }
    }

    private async ValueTask<bool> TryPayAsync(TimeSpan debt, CancellationToken token)
    {
        if (debt > DebtWaitMax) return false;
        if (debt > TimeSpan.Zero) await time.PauseAsync(debt, token).ConfigureAwait(false);
        return true;
    }
}

/// <summary>The right of a caller to run one transaction. The default value stands for a request that needs none.</summary>
internal struct WorkTurn(WorkAccounts accounts, WorkAccount account)
{
    private WorkAccount? _account = account;

    public readonly bool IsHeld => _account is not null;

    /// <summary>Ends the turn. Further calls have no effect.</summary>
    /// <param name="revision">The revision of the outcome; 0 when nothing was proposed.</param>
    public void End(ulong revision = 0)
    {
        if (_account is not null) accounts.EndTurn(_account, revision);
        _account = null;
    }
}
