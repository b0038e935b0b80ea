using FsCheck;
using FsCheck.Fluent;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using static Membership.Testing.FsCheck.Picker;

namespace Membership.Tests.Model;

/// <summary>
/// Logs in which a few machines come and go with a few join keys, and members with tokens become guests. Most logs begin in state version 10 or 11, and rise
/// to the newest one while their keys remember machines.
/// </summary>
internal static class FleetLogs
{
    private static readonly Limits Small = new() { RemovedKeyPairsMax = 3, FormerKeysMax = 2, EphemeralLifetimeMinS = 10, HoldGapMinMs = long.MaxValue };

    private static readonly Gen<string> Machine = Gen.Elements("m1", "m1", "m2", "m2", "m3", "m4");

    private static readonly Gen<string> Network = Gen.Elements("ops", "ops", "ops", "ops", "lab");

    private static readonly Gen<Expiry> End = Gen.Elements(0, 10, 30, 30, 90).Select(s => s == 0 ? Expiry.Never : Expiry.In(TimeSpan.FromSeconds(s)));

    private static readonly Command[] Opening =
    [
        Request.Register("boss"), Request.Create("ops", "boss", JoinRule.Approval, enterprise: true), Request.SetAdminToken("ops") with { Sender = "boss" },
        Request.Create("lab", "boss", JoinRule.Open, enterprise: true), Request.SetJoinRule("lab", JoinRule.Token) with { Sender = "boss" },
    ];

    private static readonly Generator Commands = Generators.Mix(
    [
        (6, CreateKey), (22, UseKey), (16, Depart), (10, Decide), (3, Admit), (8, ActAsManager), (3, Return), (1, JoinGenerators.LiftRemoval),
        (1, JoinGenerators.RevokeKey), (2, PeerGenerators.SuspendMember),
        (2, _ => Machine.Select(Command (machine) => Request.Register(machine))),
        (2, _ => Machine.SelectMany(_ => Gen.Elements("m3", "m4", "key1", "key2"), Command (machine, pair) => Request.RotateKey(machine, pair))),
        (9, _ => Gen.Elements(2_000, 10_000, 10_000).Select(Command (ms) => new Advance(ms))),
    ]);

    public static Arbitrary<Log> All { get; } = Arb.From(
        from first in Gen.Elements<uint>(10, 10, 11, 11, 11, MembershipState.NewestVersion)
        from second in Gen.Elements(first, Math.Max(first, 11), Math.Max(first, 11))
        from early in Continue(History.Of(Small, [new Upgrade(first), .. Opening]), 20)
        from late in Continue(Raise(early, second), 20)
        from third in Gen.Elements<uint>(0, 12, 12, 13)
        from released in third == 0 ? Gen.Constant(late) : Continue(Raise(late, third), 30)
        from history in Continue(Raise(released, MembershipState.NewestVersion), 60)
        select history,
        Shrink.Smaller).Convert(history => new Log(history), log => log.History);

    /// <summary>The cases that the logs must reach.</summary>
    public static (string Name, Func<Testing.FsCheck.Step, bool> Occurs)[] HardCases { get; } =
    [
        Case("the upgrade migrates the memory of a node", step => step.Command is Upgrade && RemovalsOf(step.After).Exists(one => one.Node is not null)),
        Case("the upgrade migrates the memory of a key", step => step.Command is Upgrade && RemovalsOf(step.After).Exists(one => one.Node is null)),
        .. new[] { RemovalCause.Left, RemovalCause.Expired, RemovalCause.Kicked, RemovalCause.Deregistered }.Select(cause =>
            Case($"a departure makes a removal with the cause {cause}", step => step.Command is not Upgrade && Added(step).Contains(cause))),
        Case("an admission lifts a removal", step => step.Emitted<NetworkJoined>().Any() && RemovalsOf(step.After).Count < RemovalsOf(step.Before).Count),
        Case("an admin lifts a removal", step => step.Emitted<RemovalLifted>().Any()),
        Case("a key replaces some terms, but not all", step => IsNewest(step) && step.Emitted<MemberTagsChanged>().Any()
            && step.Sent<EnrolNode>().Any(sent => sent.Outcome.Results is { Flag: true, Network.IsBackbone: false })),
        Case("a suspended machine enrols", step => IsNewest(step) && step.Had<EnrolNode>(Code.Suspended)),
        Case("a machine waits for approval", step => step.Emitted<MemberSuspensionSet>().Any(set => set.AwaitsApproval)),
        Case("a node returns with its fixed expiry", step => step.Emitted<NodeRegistered>().Any() && step.Emitted<NodeExpirySet>().Any()),
        Case("the upgrade keeps an expiry", step => step.Command is Upgrade && !step.After.Tables.Joins.KeptExpiries.IsEmpty),
        Case("a guest is refused", step => step.Outcomes is [{ Code: Code.RoleRequired, Results.Number: > 0 }]),
        Case("a token ends with its setter", step => IsNewest(step) && step.Emitted<NetworkLeft>().Any() && step.Emitted<NetworkAdminTokenChanged>().Any()),
    ];

    private static (string, Func<Testing.FsCheck.Step, bool>) Case(string name, Func<Testing.FsCheck.Step, bool> occurs) => (name, occurs);

    private static bool IsNewest(Testing.FsCheck.Step step) => step.Before.Version == MembershipState.NewestVersion;

    private static IEnumerable<RemovalCause> Added(Testing.FsCheck.Step step) =>
        RemovalsOf(step.After).Select(removal => removal.Cause).Except(RemovalsOf(step.Before).Select(removal => removal.Cause));

    private static List<RemovalAnswer> RemovalsOf(MembershipState state) =>
        [.. state.Networks().SelectMany(network => state.AsAdmin().ListRemovals(network.Id).Answer!.Items)];

    private static History Raise(History history, uint version) => history.State.Version < version ? history.Then(new Upgrade(version)) : history;

    private static Gen<History> Continue(History history, int length) => new Subject(length, Commands).After(history);

    private static JoinKeyCreated[] KeysOf(Picker pick) => [.. pick.History.Steps.SelectMany(step => step.Emitted<JoinKeyCreated>())];

    private static Gen<string> Manager(Picker pick, string network) =>
        Gen.Frequency((3, pick.Member(network, Role.Admin)), (2, Gen.Elements("", " as_owner").Select(level => $"{Senders.NetworkAdmin} {network}{level}")));

    private static Gen<Command> CreateKey(Picker pick) =>
        from network in Network
        from enrols in Chance(65)
        from sender in enrols ? Gen.Constant(Request.Admin) : Gen.OneOf(Gen.Constant(Request.Admin), Manager(pick, network))
        from uses in Gen.Elements<uint>(0, 0, 0, 1)
        from tags in Gen.Elements<string[]>(["web"], ["db"], [])
        from lifetime in Gen.Elements<uint>(0, 0, 30, 90)
        from lease in enrols ? Gen.Elements<uint>(0, 0, 20, 60) : Gen.Constant(0u)
        from waits in Chance(enrols && pick.History.State.Version >= StateVersions.Approval ? 30 : 0)
        let terms = Field.Of<CreateJoinKey>(
            $"uses={uses}{string.Concat(tags.Select(tag => $" tags={tag}"))} member_lifetime={lifetime}s"
                + (enrols ? $" enrols node_lifetime={lease}s" : "") + (waits ? " requires_approval" : ""),
            m => m with { Uses = uses, Tags = [.. tags], MemberLifetimeS = lifetime, Enrols = enrols, RequiresApproval = waits, NodeLifetimeS = lease })
        select (Command)(Request.CreateKey(network, (uint)KeysOf(pick).Length + 1).With(terms) with { Sender = sender });

    private static Gen<Command> UseKey(Picker pick) => KeysOf(pick) is not [_, ..] keys ? CreateKey(pick) :
        from key in Gen.OneOf(Gen.Elements(keys), Gen.Elements(keys.TakeLast(2)))
        from machine in Machine
        from enrols in Chance(key.Enrols ? 90 : 5)
        let network = pick.Names.Of(key.Network)
        select (Command)(enrols ? Request.Enrol(network, machine, key.KeyId) : Request.JoinWithKey(network, machine, key.KeyId));

    private static Gen<Command> Depart(Picker pick) =>
        from network in Network
        from node in Prefer(75, pick.Members(network).Where(member => member != "boss"), () => Machine)
        from sender in Gen.Frequency((2, Gen.Constant(node)), (2, Gen.Constant(Request.Admin)), (1, Manager(pick, network)))
        from request in Gen.Elements(
            Request.Leave(network, node), Request.Leave(network, node) with { Sender = sender }, Request.Kick(network, node) with { Sender = sender },
            Request.Deregister(node) with { Sender = sender }, Request.Deregister(node).With(Field.AllowReturn) with { Sender = sender })
        select (Command)request;

    /// <summary>Ends the node of an enrolled machine before its fixed expiry, and lets the machine show its key again.</summary>
    private static Gen<Command> Return(Picker pick) =>
        from end in End
        from command in Prefer(
            100,
            from step in pick.History.Steps.TakeLast(15)
            where step.Emitted<NetworkJoined>().Any() && step.Command is Request { NewName: not null }
            let enrolment = (Request)step.Command
            select (Command)new Batch([Request.SetNodeExpiry(enrolment.NewName!, end), Request.Deregister(enrolment.NewName!), enrolment]),
            () => UseKey(pick))
        select command;

    private static Gen<Command> Decide(Picker pick) =>
        from network in Network
        from node in pick.Member(network)
        from end in End
        from lease in Gen.Elements<uint>(0, 20, 60)
        from tag in Gen.Elements("web", "quarantine")
        from request in Gen.Elements(
            Request.SetMemberExpiry(network, node, end), Request.SetMemberExpiry(network, node, end), Request.SetNodeExpiry(node, end),
            Request.SetEphemeral(node, lease), Request.Tag(network, node, tag))
        from sender in Prefer(70, [Request.Admin], () => Gen.Constant(node))
        select (Command)(request with { Sender = sender });

    private static Gen<Command> Admit(Picker pick) =>
        from network in Network
        from machine in Machine
        from role in Gen.Elements(Role.Member, Role.Member, Role.Admin, Role.Owner)
        from request in Gen.Elements(Request.SetMember(network, machine, role), Request.Join("lab", machine, hasToken: true))
        select (Command)request;

    private static Gen<Command> ActAsManager(Picker pick) =>
        from network in Network
        from sender in Manager(pick, network)
        from inviter in pick.Member(network, Role.Admin)
        from member in pick.Member(network)
        from outsider in pick.Outsider(network)
        from end in End
        from command in Gen.Elements<Command>(
            Request.SetAdminToken(network) with { Sender = sender },
            Request.SetJoinRule("lab", JoinRule.Token) with { Sender = sender },
            Request.SetMemberExpiry(network, member, end) with { Sender = sender },
            Request.Promote(network, member) with { Sender = sender },
            Request.Transfer(network, member) with { Sender = sender },
            new Batch([Request.Invite(network, inviter, outsider) with { Sender = sender }, Request.Respond(network, outsider, accept: true)]),
            new Batch([Request.AskToJoin(network, outsider), Request.Decide(network, outsider, approve: true) with { Sender = sender }]))
        select command;
}
