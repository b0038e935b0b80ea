using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>The kinds of requests that a plan sends.</summary>
public enum PlanStage
{
    /// <summary>The plan has read the members, and looks up a node.</summary>
    Reading,

    /// <summary>The plan sends a dry run.</summary>
    Validation,

    /// <summary>The plan sends its transaction, or a part.</summary>
    Writing,
}

/// <summary>Changes the registry just before chosen requests of a plan.</summary>
internal sealed class PlanInterference(IMembership admin) : ForwardingMembership(admin)
{
    private readonly int[] _counts = new int[Enum.GetValues<PlanStage>().Length];
    private readonly List<(PlanStage Stage, int Request, Func<Task> Change)> _changes = [];

    public int CountOf(PlanStage stage) => _counts[(int)stage];

    /// <summary>Schedules a change. The requests of each stage are numbered from 0.</summary>
    public void Before(PlanStage stage, int request, Func<Task> change) => _changes.Add((stage, request, change));

    public override async Task<ClientOutcome<NodeInfo>> GetNodeAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default)
    {
        await InterfereAsync(PlanStage.Reading);
        return await base.GetNodeAsync(node, options, cancel);
    }

    public override async Task<ClientOutcome<DryRunResult>> DryRunAsync(Transaction transaction, CancellationToken cancel = default)
    {
        await InterfereAsync(PlanStage.Validation);
        return await base.DryRunAsync(transaction, cancel);
    }

    public override async Task<ClientOutcome<TransactionResult>> RunTransactionAsync(Transaction transaction, CancellationToken cancel = default)
    {
        await InterfereAsync(PlanStage.Writing);
        return await base.RunTransactionAsync(transaction, cancel);
    }

    protected override IMembership Wrap(IMembership other) => throw new NotSupportedException();

    private async Task InterfereAsync(PlanStage stage)
    {
        var request = Interlocked.Increment(ref _counts[(int)stage]) - 1;
        foreach (var due in _changes.Where(one => one.Stage == stage && one.Request == request)) await due.Change();
    }
}
