namespace Membership.Client;

/// <summary>A step of a plan.</summary>
/// <param name="Place">The field that causes the step.</param>
/// <param name="Add">Adds the step to a transaction. It takes the network, and returns it or the network that it creates.</param>
/// <param name="Guards">The members that the step writes. Nobody else may have changed them.</param>
/// <param name="Bytes">An upper bound for the size of the step's documents in a request.</param>
internal sealed record PlanStep(PlanPlace Place, Func<Transaction, NetworkRef, NetworkRef> Add, IReadOnlyList<NodeId> Guards, int Bytes)
{
    /// <summary>The member that the step changes; null for a step of the network itself.</summary>
    public NodeId? Node { get; init; } = Place.Member;

    /// <summary>True when the step adds <see cref="Node"/> to the network.</summary>
    public bool Joins { get; init; }

    /// <summary>True when the next step must be in the same transaction.</summary>
    public bool NeedsNext { get; init; }

    /// <summary>An estimate of the bytes that the step adds to the state or frees; null when it has none.</summary>
    public int? Growth { get; init; }
}

/// <summary>A node in one network of a plan.</summary>
internal sealed record PlanMember(string Network, NodeId Node);

/// <summary>As many steps of a plan as one transaction holds, with conditions on their network's settings and on the members that they write.</summary>
/// <param name="basis">The revision that the plan has read, and the limit of steps.</param>
/// <param name="skipped">The members whose steps and conditions are left out.</param>
/// <param name="earlier">The revision of the last part that guarded each member or, without a node, each network.</param>
internal sealed class PlanBatch(
    PlanBasis basis, IReadOnlySet<PlanMember>? skipped = null, IReadOnlyDictionary<(string Network, NodeId? Node), ulong>? earlier = null)
{
    // The envelope of a request needs some room in the frame of 4 MiB, and so does each step.
    private const int BytesMax = 2_500_000;

    private readonly List<PlanStep> _steps = [];
    private readonly List<(string Network, NodeId? Node)> _conditions = [];
    private readonly Dictionary<string, NetworkRef> _networks = new(StringComparer.Ordinal);
    private int _bytes;

    public Transaction Transaction { get; } = new();

    /// <summary>The id of each network before the transaction; the default value for a network that it creates.</summary>
    public Dictionary<string, NetworkId> Networks { get; } = new(StringComparer.Ordinal);

    /// <summary>The members and networks that only this transaction has changed, once it has succeeded.</summary>
    public HashSet<(string Network, NodeId? Node)> Guarded { get; } = [];

    /// <summary>The members that the transaction changes.</summary>
    public IEnumerable<PlanMember> Members => _steps.Select(step => MemberOf(step.Place.Network, step.Node)).OfType<PlanMember>().Distinct();

    /// <summary>Adds steps of one network, and returns the number that fitted or were skipped.</summary>
    /// <param name="steps">The steps.</param>
    /// <param name="id">The network; the default value when the first step creates it.</param>
    public int Fill(IEnumerable<PlanStep> steps, NetworkId id)
    {
        var (network, taken, max) = ((NetworkRef)id, 0, Limits.Production.TransactionStepsMax);
        List<PlanStep> unit = [];
        foreach (var next in steps)
        {
            unit.Add(next);
            if (next.NeedsNext) continue;
            var name = next.Place.Network;
            var kept = unit.FindAll(step => !IsSkipped(name, step.Node));
            var members = kept.SelectMany(step => step.Guards).Select(node => (NodeId?)node);
            var guards = members.Prepend(null).Distinct().Where(node => !Guarded.Contains((name, node))).ToList();
            var conditions = _conditions.Count + (id.IsBackbone ? 0 : guards.Count);
            var bytes = _bytes + kept.Sum(step => step.Bytes);
            var stepsMax = Math.Min(max, basis.StepsMax);
            if (Transaction.Count > 0 && (Transaction.Count + kept.Count > stepsMax || conditions > max || bytes > BytesMax)) break;
            Networks[name] = id;
            foreach (var node in guards) Guard(name, new(id, node), joins: kept.Exists(step => step.Joins && step.Node == node));
            foreach (var step in kept) _networks[name] = network = step.Add(Transaction, network);
            _steps.AddRange(kept);
            _bytes = bytes;
            taken += unit.Count;
            unit.Clear();
        }

        return taken;
    }

    /// <summary>Returns the id that a network of this batch has after the transaction.</summary>
    public NetworkId IdOf(string name, TransactionResult result) => result.IdOf(_networks[name]);

    /// <summary>Returns the member whose step or condition was rejected; null for any other outcome.</summary>
    public PlanMember? FindRejected<T>(ClientOutcome<T> outcome) => outcome switch
    {
        Rejected<T> { Step: { } step } => MemberOf(_steps[step].Place.Network, _steps[step].Node),
        Rejected<T> { Condition: { } index } => MemberOf(_conditions[index].Network, _conditions[index].Node),
        _ => null,
    };

    /// <summary>Returns the answer to the transaction or its dry run.</summary>
    /// <exception cref="PlanException">A step was rejected.</exception>
    /// <exception cref="MembershipRequestException">The request failed in another way.</exception>
    public T Require<T>(ClientOutcome<T> outcome) => outcome switch
    {
        Rejected<T> { Step: { } step, Code: { } code } => throw new PlanException(PlaceOf(_steps[step].Place, code), code),
        Rejected<T> { Condition: { } index, Code: Code.ConditionFailed } failed =>
            throw new MembershipRequestException(failed.Reason with { Detail = ConflictOf(index) }, failed.RequestId),
        _ => outcome.Require(),
    };

    private static PlanMember? MemberOf(string network, NodeId? node) => node is { } id ? new(network, id) : null;

    // Some steps have several fields. The code then shows which one is meant.
    private static PlanPlace PlaceOf(PlanPlace place, Code code) => code switch
    {
        Code.ExprPolicyInvalid => place with { Field = "expr_policy" },
        Code.RulesInvalid => place with { Field = "rules" },
        Code.NodeNotFound when place.Member is null => place with { Field = "members" },
        _ => place,
    };

    // A node that has joined since the plan could have an expiry or another role. A network that this transaction creates needs no conditions.
    private void Guard(string network, Scope scope, bool joins)
    {
        Guarded.Add((network, scope.Node));
        if (scope.Network is { IsBackbone: true }) return;
        var revision = earlier?.GetValueOrDefault((network, scope.Node), basis.Revision) ?? basis.Revision;
        Transaction.Require(joins ? Condition.Absent(scope) : Condition.UnchangedSince(revision, scope));
        _conditions.Add((network, scope.Node));
    }

    private string ConflictOf(int condition) => _conditions[condition] switch
    {
        (var network, { } node) => $"member {node} of network {network} has changed since the plan",
        (var network, null) => $"the settings of network {network} have changed since the plan",
    };

    private bool IsSkipped(string network, NodeId? node) => skipped is { Count: > 0 } && node is { } id && skipped.Contains(new(network, id));
}
