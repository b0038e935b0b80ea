using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>Applies a description in parts, and records the pairs of peers after each part.</summary>
internal sealed class PartRecorder(IMembership admin, NodeId[] nodes) : ForwardingMembership(admin)
{
    private const int PlansMax = 100;

    private readonly List<List<(NodeId, NodeId)>> _states = [];
    private bool _interrupts;

    public List<Plan> Plans { get; } = [];

    public bool WasWarned => Plans.SelectMany(plan => plan.Remarks).Any(remark => remark.Text.Contains("between the parts", StringComparison.Ordinal));

    public static async Task<List<(NodeId, NodeId)>> ReadPeersAsync(IMembership membership, IEnumerable<NodeId> nodes)
    {
        List<(NodeId, NodeId)> pairs = [];
        foreach (var node in nodes)
            pairs.AddRange((await membership.GetPeersAsync(new(node))).Require().Where(peer => peer.Node.Value > node.Value).Select(peer => (node, peer.Node)));
        return pairs;
    }

    /// <summary>Applies the description. An interruption follows each part, and a new plan then continues.</summary>
    public async Task ApplyAsync(IReadOnlyList<NetworkDescription> wanted, int stepsMax, bool interrupts)
    {
        _interrupts = interrupts;
        _states.Add(await ReadPeersAsync(Inner, nodes));
        while (true)
        {
            Assert.True(Plans.Count < PlansMax, "The plans make no progress.");
            Plans.Add(await MembershipPlans.MakePlanAsync(this, wanted, prune: true, stepsMax, default));
            var plan = Plans[^1];
            if (await Record.ExceptionAsync(() => plan.IsAtomic ? plan.ApplyAsync() : plan.ApplyInPartsAsync()) is not { } error) return;
            Assert.True(error is OperationCanceledException, $"{error}");
        }
    }

    /// <summary>Checks that no part has granted a pair that neither end has, or dropped one of both ends without a warning.</summary>
    /// <param name="transient">The machines that came or went meanwhile.</param>
    public void AssertSafe(params NodeId[] transient)
    {
        foreach (var state in _states) state.RemoveAll(pair => transient.Contains(pair.Item1) || transient.Contains(pair.Item2));
        Assert.All(_states, state => Assert.Empty(state.Except(_states[0]).Except(_states[^1])));
        if (!WasWarned) Assert.All(_states, state => Assert.Empty(_states[0].Intersect(_states[^1]).Except(state)));
    }

    public override async Task<ClientOutcome<TransactionResult>> RunTransactionAsync(Transaction transaction, CancellationToken cancel = default)
    {
        var outcome = await base.RunTransactionAsync(transaction, cancel);
        _states.Add(await ReadPeersAsync(Inner, nodes));
        return _interrupts && outcome.IsDone ? throw new OperationCanceledException() : outcome;
    }

    protected override IMembership Wrap(IMembership other) => throw new NotSupportedException();
}
