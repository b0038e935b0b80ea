namespace Membership.Tests.Model;

// Transactions. The model tries each step, so that the next step fits the state that the earlier ones leave.
internal sealed partial class MutationGenerator
{
    private bool _isInTransaction;

    private (Actor, Mutation) Transaction()
    {
        var (restore, start) = (_model.Save(), _model.Revision);
        _isInTransaction = true;
        var (actor, mutation) = _chance.Percent(25) ? Registration() : _chance.Percent(25) ? Creation() : Next();
        if (_chance.Percent(30)) actor = Actor.Admin();

        var steps = new List<(TransactionStep Step, Results Results)>();
        for (var (count, tries) = (_chance.Pick(0, 1, 1, 2, 2, 3, 4, 6), 0); steps.Count < count && tries < 20; tries++, mutation = Next().Mutation)
        {
            var outcome = mutation is CorrectClusterTime ? new(Code.InvalidArgument, 0) : _model.Try(actor, mutation);
            if (outcome.IsOk || _chance.Percent(8)) steps.Add((AsStep(mutation, steps, start), outcome.Results));
        }

        _isInTransaction = false;
        restore();
        if (_chance.Percent(6)) steps.Insert(_chance.Between(0, steps.Count), (OddStep(), default));
        var conditions = Enumerable.Range(0, _chance.Pick(0, 0, 0, 1, 1, 2)).Select(_ => AnyCondition());
        return (actor, new RunTransaction([.. steps.Select(done => done.Step)]) { Conditions = [.. conditions] });
    }

    /// <summary>Replaces the ids and the token that earlier steps have created by links to these steps.</summary>
    private static TransactionStep AsStep(Mutation mutation, List<(TransactionStep Step, Results Results)> earlier, ulong startRevision)
    {
        if (mutation is JoinNetwork { Proof: { } proof } join && proof.Version > startRevision)
            mutation = join with { Proof = proof with { Version = TokenProof.OfEarlierStep } };

        int? networkFrom = null;
        var linked = MutationIds.Replace(
            mutation,
            network =>
            {
                var from = earlier.FindLastIndex(done => done.Step.Mutation is CreateNetwork && done.Results.Network == network);
                if (from < 0) return network;
                networkFrom = from;
                return TransactionStep.NewNetwork;
            },
            node => earlier.FindIndex(done => done.Step.Mutation is RegisterNode && done.Results.Node == node) is >= 0 and var from
                ? TransactionStep.NodeOf(from)
                : node);
        return new(linked) { NetworkFrom = networkFrom };
    }

    private TransactionStep OddStep() => _chance.Between(0, 5) switch
    {
        0 => new RunTransaction([]),
        1 => new CorrectClusterTime(),
        2 => new UnknownMutation(),
        3 => new SetTaskExec(TransactionStep.NodeOf(_chance.Between(0, 2)), true),
        _ => new(new SetNetworkEnterprise(TransactionStep.NewNetwork, true)) { NetworkFrom = _chance.Between(0, 2) },
    };

    private Scope UnknownScope() => _chance.Percent(50) ? Scope.Of(new NodeId(99)) : Scope.Of(new NetworkId(99));

    private Condition AnyCondition()
    {
        if (_chance.Percent(10)) return Condition.LeaderTerm(_model.Term + _chance.Pick(0, 0, 0, -1, 1));
        (Scope, string?) subject = _chance.Percent(35) ? AnyValue(70) : (_chance.Percent(12) ? UnknownScope() : AnyScope(), null);
        var (scope, name) = subject;
        var since = _model.UnchangedSince(scope, name);
        if (_chance.Percent(45)) return since is null == _chance.Percent(65) ? Condition.Absent(scope, name) : Condition.Exists(scope, name);
        var changed = since ?? 1;
        return Condition.UnchangedSince(_chance.Pick(changed, changed, changed - 1, _model.Revision, _model.Revision + 1), scope, name);
    }
}
