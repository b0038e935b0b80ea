namespace Membership.Tests.Model;

// Transactions. The model copies all records before the first step, and returns to the copy when a step is rejected.
internal sealed partial class MembershipModel
{
    /// <summary>Returns the outcome of a mutation that cannot be decoded, or <see cref="Code.Ok"/>.</summary>
    public static Code Decoding(Mutation mutation) => mutation switch
    {
        UnknownMutation => Code.UnknownCommand,
        MalformedMutation or DeclareValue { Declaration.Writers: ValueAccess.Viewers } => Code.InvalidArgument,
        SetAddressRange m when !IsUsable(m.Range) => Code.InvalidArgument,
        ServeMachines m when !IsUsable(m.Settings.Range) => Code.InvalidArgument,
        RunTransaction transaction => transaction.Steps
            .Select(step => step.Mutation is RunTransaction ? Code.InvalidArgument : Decoding(step.Mutation)).FirstOrDefault(code => code != Code.Ok),
        _ => Code.Ok,
    };

    /// <summary>Returns an action that restores the present records and the revision.</summary>
    public Action Save()
    {
        var saved = (
            Revision, LastNodeId, LastNetworkId, Nodes.ConvertAll(node => node.Copy()), Networks.ConvertAll(network => network.Copy()), Invites.ToList(),
            FreedNetworkIds.ToList(), Declarations.ToList(), Values.ToList(), Leftovers.ToList(), _changes, SigningKey, RenewalWait, Pools, KeptRecords, Hosts);
        return () => (
            Revision, LastNodeId, LastNetworkId, Nodes, Networks, Invites,
            FreedNetworkIds, Declarations, Values, Leftovers, _changes, SigningKey, RenewalWait, Pools, KeptRecords, Hosts) = saved;
    }

    private Outcome Transact(RunTransaction m, List<(Actor Actor, string Role, string Text)> events)
    {
        foreach (var (i, condition) in m.Conditions.Index())
        {
            if (Fields(condition) is not Code.Ok and var fault) return Rejected(fault, new() { FailedCondition = i });
        }

        for (var i = 0; i < m.Steps.Length; i++)
        {
            if (FieldsOfStep(m, i) is not Code.Ok and var fault) return Rejected(fault, new() { FailedStep = i });
        }

        foreach (var (i, condition) in m.Conditions.Index())
        {
            if (Check(condition) is not Code.Ok and var code) return Rejected(code, new() { FailedCondition = i });
        }

        var (restore, results) = (Save(), new List<MutationResults>());
        foreach (var (i, step) in m.Steps.Index())
        {
            if (i > 0) Revision++;
            var isReplaced = IsStale(_actor);
            if (isReplaced) Hits.Add("step", "credential replaced");
            var outcome = isReplaced ? new(Code.NotAuthorized, Revision) : Run(Linked(m, step, results), events);
            if (outcome.IsOk && i < m.Steps.Length - 1 && LeavesWaiting(step.Mutation, outcome)) outcome = new(Code.ApprovalPending, Revision);
            if (!outcome.IsOk)
            {
                restore();
                return Rejected(outcome.Code, new() { FailedStep = i }) with { Results = outcome.Results };
            }

            results.Add(outcome.Results);
        }

        return new(Code.Ok, Revision) { Transaction = new() { Steps = [.. results] } };
    }

    private Outcome Rejected(Code code, TransactionOutcome culprit) => new(code, Revision) { Transaction = culprit };

    private Code FieldsOfStep(RunTransaction m, int index)
    {
        var step = m.Steps[index];
        if (step.Mutation is CorrectClusterTime) return Code.InvalidArgument;
        if (step.NetworkFrom is { } from && (from >= index || m.Steps[from].Mutation is not CreateNetwork)) return Code.InvalidArgument;
        return FaultOfFields(step.Mutation) ?? Code.Ok;
    }

    private Code? FaultOfFields(Mutation mutation)
    {
        // Every command checks its fields first, and none permits this actor.
        (var actor, _actor) = (_actor, Actor.System);
        var code = Row(mutation);
        _actor = actor;
        return code is Code.InvalidArgument or Code.Backbone ? code : null;
    }

    /// <summary>Returns the mutation of a step with the ids that earlier steps have returned.</summary>
    private Mutation Linked(RunTransaction m, TransactionStep step, List<MutationResults> earlier) => MutationIds.Replace(
        step.Mutation,
        network =>
        {
            if (step.NetworkFrom is not { } from) return network;
            Hits.Add("step", "link to a network");
            return earlier[from].Network;
        },
        node =>
        {
            var from = Enumerable.Range(0, earlier.Count).FirstOrDefault(i => m.Steps[i].Mutation is RegisterNode or EnrolNode && TransactionStep.NodeOf(i) == node, -1);
            if (from < 0) return node;
            Hits.Add("step", "link to a node");
            return earlier[from].Node;
        });
}
