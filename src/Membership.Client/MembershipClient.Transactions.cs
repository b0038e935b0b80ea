using System.Collections.Immutable;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Applies a transaction atomically. Each step requires the same permissions as the standalone command.</summary>
    /// <returns>
    /// On rejection, <see cref="Rejected{T}.Condition"/> or <see cref="Rejected{T}.Step"/> identifies what failed.
    /// <include file="Commands.xml" path="commands/run_transaction/*"/>
    /// </returns>
    public Task<ClientOutcome<TransactionResult>> RunTransactionAsync(Transaction transaction, CancellationToken cancel = default) =>
        MutateAsync(
            Required(transaction).ToCall(
                TransactionCommands.RunTransaction, _options.Cluster, (steps, _) => new TransactionResult(steps) { Tag = transaction.Tag }),
            cancel);

    /// <summary>Previews a transaction's outcome and events against the current state, without applying it.</summary>
    /// <returns>
    /// The returned revision is from before the steps ran, so you can use it in a condition.
    /// <include file="Commands.xml" path="commands/dry_run/*"/>
    /// </returns>
    public Task<ClientOutcome<DryRunResult>> DryRunAsync(Transaction transaction, CancellationToken cancel = default) =>
        AskAsync(
            Required(transaction).ToCall(
                TransactionCommands.DryRun, _options.Cluster, (steps, events) => new DryRunResult(steps, events) { Tag = transaction.Tag }),
            options: null,
            cancel);

    /// <summary>Returns a client that sends every change as a dry run.</summary>
    /// <param name="report">Receives the events of each successful dry run.</param>
    internal MembershipClient WithDryRuns(Action<ImmutableArray<WatchedEvent>> report) => new(this) { ReportDryRun = report };

    // A single change becomes the only step of a transaction.
    private static Call<T> DryRunOf<T>(Call<T> change, Action<ImmutableArray<WatchedEvent>> report) =>
        TransactionCommands.DryRun.With(change.Transaction ?? new([change], [])).Select(answer =>
        {
            var result = change.Finish(change.Transaction is null ? answer.Steps.Single() : answer);
            report(answer.Events);
            return result;
        });
}
