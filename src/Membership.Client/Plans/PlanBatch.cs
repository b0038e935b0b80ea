namespace Membership.Client;

/// <summary>A step of a plan.</summary>
/// <param name="Place">The field that causes the step.</param>
/// <param name="Add">Adds the step to a transaction. It takes the network, and returns it or the network that it creates.</param>
/// <param name="Guards">The conditions under which the plan of this step holds.</param>
/// <param name="Bytes">An upper bound for the size of the step's documents in a request.</param>
internal sealed record PlanStep(PlanPlace Place, Func<Transaction, NetworkRef, NetworkRef> Add, IReadOnlyList<Condition> Guards, int Bytes)
{
    /// <summary>The member that the step changes; null for a step of the network itself.</summary>
    public NodeId? Node { get; init; } = Place.Member;

    /// <summary>True when the next step must be in the same transaction.</summary>
    public bool NeedsNext { get; init; }

    /// <summary>An estimate of the bytes that the step adds to the state or frees; null when it has none.</summary>
    public int? Growth { get; init; }
}

/// <summary>A node in one network of a plan.</summary>
internal sealed record PlanMember(string Network, NodeId Node);

/// <summary>As many steps of a plan as one transaction holds.</summary>
/// <param name="stepsMax">A lower limit of steps than that of a transaction.</param>
/// <param name="skipped">The members whose steps and conditions are left out.</param>
internal sealed class PlanBatch(int stepsMax = int.MaxValue, IReadOnlySet<PlanMember>? skipped = null)
{
    // The envelope of a request needs some room in the frame of 4 MiB, and so does each step.
    private const int BytesMax = 2_500_000;

    private readonly List<PlanStep> _steps = [];
    private readonly List<(string Network, NodeId? Node)> _conditions = [];
    private readonly Dictionary<string, NetworkRef> _networks = new(StringComparer.Ordinal);
    private int _bytes;

    public Transaction Transaction { get; } = new();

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

            // A skipped step can carry the condition on the network's settings, which the other steps still need.
            var guards = unit.SelectMany(step => step.Guards).Where(guard => !IsSkipped(name, guard.Scope.Node)).ToList();
            var conditions = _conditions.Count + guards.Count;
            var bytes = _bytes + kept.Sum(step => step.Bytes);
            if (Transaction.Count > 0 && (Transaction.Count + kept.Count > Math.Min(max, stepsMax) || conditions > max || bytes > BytesMax)) break;
            foreach (var guard in guards)
            {
                Transaction.Require(guard);
                _conditions.Add((name, guard.Scope.Node));
            }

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

    private string ConflictOf(int condition) => _conditions[condition] switch
    {
        (var network, { } node) => $"member {node} of network {network} has changed since the plan",
        (var network, null) => $"the settings of network {network} have changed since the plan",
    };

    private bool IsSkipped(string network, NodeId? node) => skipped is { Count: > 0 } && node is { } id && skipped.Contains(new(network, id));
}
