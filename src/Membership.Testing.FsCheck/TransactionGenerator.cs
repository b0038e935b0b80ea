using System.Collections.Immutable;
using FsCheck;
using FsCheck.Fluent;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Testing.FsCheck;

/// <summary>Generates transactions. Each step comes from the state after the earlier ones, and some steps that would be rejected are left out.</summary>
internal static class TransactionGenerator
{
    private static readonly Request[] InvalidSteps =
    [
        Request.Transaction(Request.Admin, [], []), Request.CorrectTime(), Request.SetTaskExec("@0", true), Request.SetTaskExec("@2", true),
        Request.SetEnterprise("@0", true), Request.SetEnterprise("@2", true),
    ];

    public static Gen<Command> Transaction(Picker pick) => pick.IsStep ? pick.Subject.Draw(pick) :
        from network in pick.Network()
        from sender in pick.OrMistake(Prefer(75, [Request.Admin], () => pick.Member(network, Role.Owner)), 35, () => Gen.OneOf(pick.Manager(network), pick.Node()))
        from tries in pick.OrMistake(Gen.Choose(2, 6), 25, 0, 1, 1)
        from valid in Steps(pick with { IsStep = true }, sender, [], tries)
        from steps in pick.OrMistake(Gen.Constant(valid), 6, () =>
            Gen.Choose(0, valid.Count).SelectMany(_ => Gen.Elements([.. InvalidSteps, .. pick.Subject.Undecodable]), valid.Insert))
        from count in Gen.Elements(0, 0, pick.Subject.ComparesRevisions ? 1 : 0, 1, 2)
        from conditions in count == 0 ? Gen.Constant<Check[]>([]) : Condition(pick).ArrayOf(count)
        from sent in pick.From(Request.Transaction(sender, conditions, steps), Gen.Constant(sender))
        select sent;

    // A trial sends a step as a request of its own. It settles the earlier ones, so that small limits of sessions do not reject it.
    private static Gen<ImmutableList<Request>> Steps(Picker trial, string sender, ImmutableList<Request> steps, int tries) => tries == 0
        ? Gen.Constant(steps)
        : from command in steps.IsEmpty ? trial.Subject.Draw(trial) : UseNewName(trial)
          from roll in Gen.Choose(0, steps.IsEmpty || trial.Subject.HasMistakes ? 9 : 1)
          let step = command is Request request ? request with { Sender = sender, Version = null } : null
          let revision = (int)trial.State.Revision
          let after = step is null ? null : trial.History.Then(step with { Client = Traffic.MainClient, Id = revision + 1, Settled = revision })
          let isKept = after?.Steps.Count > trial.History.Steps.Count && after.Steps[^1] is { Proposals: [{ Mutation: not CorrectClusterTime }] } tried
              && (roll == 0 || tried.Outcomes is [{ IsOk: true }])
          from all in isKept ? Steps(trial with { History = after }, sender, steps.Add(step), tries - 1) : Steps(trial, sender, steps, tries - 1)
          select all;

    /// <summary>Often uses the node or network that the last step has created.</summary>
    private static Gen<Command> UseNewName(Picker pick) => pick.History.Steps[^1] switch
    {
        { Command: Request { NewName: { } node }, Outcomes: [{ IsOk: true, Results: { Node.IsNobody: false, Flag: false } }] } => Gen.OneOf(
            pick.Subject.Draw(pick),
            pick.Network(network => network.JoinRule == JoinRule.Open).Select(Command (network) => Request.Join(network, node)),
            Gen.Elements("gold", "grey").Select(Command (name) => Request.Create(name, node, JoinRule.Open, enterprise: true))),
        { Command: Request { NewName: { } network }, Proposals: [{ Mutation: CreateNetwork }], Outcomes: [{ IsOk: true }] } => Gen.OneOf(
            pick.Subject.Draw(pick),
            pick.Outsider(network).Select(Command (node) => Request.Join(network, node, hasToken: true)),
            pick.Member(network).Select(Command (node) => Request.SetValue(new(network, node), "host", "1"))),
        _ => pick.OrMistake(pick.Subject.Draw(pick), 20, () => ValueGenerators.Set(pick)),
    };

    private static Gen<Check> Condition(Picker pick) => pick.OrMistake(
        from subject in pick.OrMistake(
            Gen.Frequency(
                (1, ValueGenerators.Held(pick).Select(value => (value.Place, (string?)value.Name))),
                (3, ChangedPlace(pick).Select(place => (place, place is (null, null) ? "note" : null)))),
            25,
            () => ValueGenerators.Any(pick).SelectMany(_ => Chance(50), (value, hasName) => (value.Place, hasName ? value.Name : null)))
        from kind in Gen.Frequency(
            (4, Gen.Constant(ConditionKind.Exists)), (pick.Subject.HasMistakes ? 3 : 1, Gen.Constant(ConditionKind.Absent)),
            (pick.Subject.ComparesRevisions ? 8 : 0, Gen.Constant(ConditionKind.Unchanged)))
        from age in Gen.Choose(-2, 14)
        select new Check(kind, subject.Item1, subject.Item2, (ulong)Math.Max(0, (long)pick.State.Revision - age)),
        10,
        () => Gen.Elements(0, 0, 0, -1, 1).Select(off => new Check(ConditionKind.Leader, new(), null, (ulong)(pick.History.Term + off))));

    /// <summary>Often returns the node, network or member of a recent event.</summary>
    private static Gen<Place> ChangedPlace(Picker pick) => Prefer(
        60,
        from applied in pick.History.Steps.TakeLast(4).SelectMany(step => step.Events)
        let attributes = applied.Event.ReadAttributes()
        let network = attributes.GetValueOrDefault("network_id") as ulong?
        let node = (attributes.GetValueOrDefault("node_id") ?? attributes.GetValueOrDefault("target_node_id")) as ulong?
        select ValueGenerators.PlaceOf(pick, new(network is null ? null : new((ushort)network), node is null ? null : new((uint)node))),
        () => ValueGenerators.AnyPlace(pick));
}
