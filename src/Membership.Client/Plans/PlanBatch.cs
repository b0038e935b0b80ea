namespace Membership.Client;

/// <summary>A step of a plan.</summary>
/// <param name="Place">The field that causes the step.</param>
/// <param name="Add">Adds the step to a transaction. It takes the network, and returns it or the network that it creates.</param>
/// <param name="Guards">The conditions under which the plan of this step holds.</param>
/// <param name="Bytes">An upper bound for the size of the step's documents in a request.</param>
internal sealed record PlanStep(PlanPlace Place, Func<Transaction, NetworkRef, NetworkRef> Add, IReadOnlyList<Condition> Guards, int Bytes)
{
    /// <summary>True when the next step must be in the same transaction.</summary>
    public bool NeedsNext { get; init; }

    /// <summary>An estimate of the bytes that the step adds to the state or frees; null when it has none.</summary>
    public int? Growth { get; init; }
}

/// <summary>As many steps of a plan as one transaction holds.</summary>
/// <param name="stepsMax">A lower limit of steps than that of a transaction.</param>
internal sealed class PlanBatch(int stepsMax = int.MaxValue)
{
    // The envelope of a request needs some room in the frame of 4 MiB, and so does each step.
    private const int BytesMax = 2_500_000;

    private readonly List<PlanPlace> _places = [];
    private readonly Dictionary<string, NetworkRef> _networks = new(StringComparer.Ordinal);
    private int _conditions;
    private int _bytes;

    public Transaction Transaction { get; } = new();

    /// <summary>Adds steps of one network, and returns the number that fitted.</summary>
    /// <param name="steps">The steps.</param>
    /// <param name="id">The network; the default value when the first step creates it.</param>
    public int Fill(IEnumerable<PlanStep> steps, NetworkId id)
    {
        var (network, before, max) = ((NetworkRef)id, Transaction.Count, Limits.Production.TransactionStepsMax);
        List<PlanStep> unit = [];
        foreach (var next in steps)
        {
            unit.Add(next);
            if (next.NeedsNext) continue;
            var conditions = _conditions + unit.Sum(step => step.Guards.Count);
            var bytes = _bytes + unit.Sum(step => step.Bytes);
            if (Transaction.Count > 0 && (Transaction.Count + unit.Count > Math.Min(max, stepsMax) || conditions > max || bytes > BytesMax)) break;
            foreach (var step in unit)
            {
                foreach (var guard in step.Guards) Transaction.Require(guard);
                _networks[step.Place.Network] = network = step.Add(Transaction, network);
                _places.Add(step.Place);
            }

            _conditions = conditions;
            _bytes = bytes;
            unit.Clear();
        }

        return Transaction.Count - before;
    }

    /// <summary>Returns the id that a network of this batch has after the transaction.</summary>
    public NetworkId IdOf(string name, TransactionResult result) => result.IdOf(_networks[name]);

    /// <summary>Returns the answer to the transaction or its dry run.</summary>
    /// <exception cref="PlanException">A step was rejected.</exception>
    /// <exception cref="MembershipRequestException">The request failed in another way.</exception>
    public T Require<T>(ClientOutcome<T> outcome) =>
        outcome is Rejected<T> { Step: { } step, Code: { } code } ? throw new PlanException(PlaceOf(step, code), code) : outcome.Require();

    // Some steps have several fields. The code then shows which one is meant.
    private PlanPlace PlaceOf(int step, Code code) => code switch
    {
        Code.ExprPolicyInvalid => _places[step] with { Field = "expr_policy" },
        Code.RulesInvalid => _places[step] with { Field = "rules" },
        Code.NodeNotFound when _places[step].Member is null => _places[step] with { Field = "members" },
        _ => _places[step],
    };
}
