using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;
using static Membership.Testing.FsCheck.Request;

namespace Membership.Tests.Model;

/// <summary>Logs in which machines in several networks compete for a few addresses and names. They upgrade from state version 14.</summary>
internal static class MachineLogs
{
    private static readonly Command[] Opening =
    [
        .. Themes.Nodes(4),
        Create("red", "n1", JoinRule.Open, enterprise: true), Create("green", creator: null, JoinRule.Open, enterprise: true),
        Create("blue", creator: null, JoinRule.Open, enterprise: true),
        Join("red", "n2"), Join("green", "n2"), Join("green", "n3"), Join("blue", "n4"), PreAssign("red", "ann", Role.Admin),
        CreateKey("green", 1).With(Field.Of<CreateJoinKey>("enrols", key => key with { Enrols = true })),
        CreateKey("red", 2).With(Field.Of<CreateJoinKey>(
            "enrols requires_approval label=desks", key => key with { Enrols = true, RequiresApproval = true, Label = "desks" })),
        Enrol("red", "m1", 2),
    ];

    private static readonly Generator Commands = Generators.Mix(
    [
        (6, MachineGenerators.SetRange), (4, MachineGenerators.Serve), (5, MachineGenerators.Claim), (5, MachineGenerators.Rename),
        (5, MachineGenerators.Approve), (5, MachineGenerators.Finish), (14, MachineGenerators.ChangeAddress), (14, JoinGenerators.Enrol),
        (2, JoinGenerators.CreateKey), (2, JoinGenerators.UseKey), (8, MemberGenerators.Join), (2, MemberGenerators.SetMember), (2, MemberGenerators.Kick),
        (2, NodeGenerators.Deregister), (3, PeerGenerators.SuspendMember), (2, PeerGenerators.SuspendNode), (2, NetworkGenerators.Create),
        (1, NetworkGenerators.Delete), (3, ExpiryGenerators.Renew), (3, ExpiryGenerators.SetEphemeral), (2, ClockGenerators.Correct),
        (4, TransactionGenerator.Transaction),

        // The traffic of a log with mistakes moves the clock by itself.
        (3, pick => pick.Subject.HasMistakes ? pick.Subject.Draw(pick) : ClockGenerators.Drift(pick)),
    ]);

    public static Arbitrary<History> Histories { get; } = Arb.From(
        from limits in Gen.Elements(History.Empty.State.Limits, History.Empty.State.Limits with { DeletedMembersMax = 1, MaxNetworkId = 4 })
        from former in Gen.Elements(0, 20)
        from hasMistakes in Gen.Elements(false, false, true)
        let subject = new Subject(60, Commands) { HasHosts = true, HasMistakes = hasMistakes }
        from old in (subject with { Length = former }).After(History.Of(limits, [new Upgrade(14), .. Opening]))
        from history in subject.After(old.Then(new Upgrade(MembershipState.NewestVersion)))
        select history,
        Shrink.Smaller);

    public static Arbitrary<Log> All { get; } = Histories.Convert(history => new Log(history), log => log.History);

    /// <summary>An admin tries to approve a machine whose person is an admin too. Thousands of random logs do not get that far.</summary>
    public static Log WaitingAdmin { get; } = new(History.Of(
        History.Empty.State.Limits,
        [
            new Upgrade(MembershipState.NewestVersion), .. Opening, Promote("red", "n2"),
            CreateKey("red", 3).With(Field.Of<CreateJoinKey>(
                "enrols requires_approval external_id=ann", key => key with { Enrols = true, RequiresApproval = true, ExternalId = "ann" })),
            Enrol("red", "m2", 3), Approve("red", "m2") with { Sender = "n2" },
        ]));

    public static IReadOnlyList<(string Row, string Outcome)> HardPairs { get; } =
    [
        ("set_address_range", "range_full"), ("set_address_range", "value.set"), ("set_value", "value_taken"), ("allocate_value", "range_full"),
        ("approve_member", "member.renamed"), ("rename_member", "member_name_taken"), ("finish_enrolment", "value.set"),
        ("serve_machines", "enrolment.finished"), ("claim_host_name", "member.renamed"),
    ];
}
