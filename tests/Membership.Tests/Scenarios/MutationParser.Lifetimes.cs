namespace Membership.Tests.Scenarios;

// The commands since state version 7.
internal sealed partial class MutationParser
{
    private Mutation ParseOfLifetimes(MutationKind kind, Arguments a) => kind switch
    {
        MutationKind.SetMember => new SetMember(Network(a), Node(a), RoleNamed(a.Next("the role"))),
        MutationKind.SetMemberExpiry => new SetMemberExpiry(Network(a), Node(a), End(a), Claimed(a)),
        MutationKind.SetNodeExpiry => new SetNodeExpiry(Node(a), End(a)),
        MutationKind.SetNodeEphemeral => new SetNodeEphemeral(Node(a), Seconds(a.Next("the lifetime"))),
        MutationKind.RenewNode => new RenewNode(Node(a)),
        MutationKind.CreateJoinKey => new CreateJoinKey(Network(a), KeyId(a), new(default, Secret(a)))
        {
            Label = a.Named("label") ?? "",
            Expiry = End(a),
            Uses = a.Number<uint>("uses") ?? 0,
            Tags = [.. a.Named("tags")?.Split(',') ?? []],
            MemberLifetimeS = Seconds(a.Named("member_lifetime") ?? "0s"),
            Enrols = a.Flag("enrols"),
            RequiresApproval = a.Flag("requires_approval"),
            NodeLifetimeS = Seconds(a.Named("node_lifetime") ?? "0s"),
            ExternalId = a.Named("external_id") ?? "",
            Node = Claimed(a),
        },
        MutationKind.RevokeJoinKey => new RevokeJoinKey(Network(a), KeyId(a), Claimed(a)),
        MutationKind.JoinWithKey => new JoinWithKey(Node(a), Network(a), KeyId(a), Secret(a)),
        MutationKind.EnrolNode => new EnrolNode(names.Key(a.Next("the key")), Network(a), KeyId(a), Secret(a), Verdict(a))
        {
            HostName = a.Named("host_name"),
        },
        MutationKind.LiftRemoval => new LiftRemoval(Network(a), names.Key(a.Next("the key"))),
        MutationKind.RequestJoin => new RequestJoin(Node(a), Network(a)),
        MutationKind.DecideJoinRequest => new DecideJoinRequest(Network(a), Node(a), a.Choice("approve", "decline"), Claimed(a)),
        MutationKind.WithdrawJoinRequest => new WithdrawJoinRequest(Node(a), Network(a)),
        MutationKind.RotateSigningKey => new RotateSigningKey(a.Flag("revoke")),
        MutationKind.SetPeerRules => new SetPeerRules(Network(a), new(a.Rest().Select(PairNamed)), Claimed(a)),
        MutationKind.SetMemberSuspended => new SetMemberSuspended(Network(a), Node(a), a.Choice("on", "off"), Claimed(a)),
        MutationKind.SetNodeSuspended => new SetNodeSuspended(Node(a), a.Choice("on", "off")),
        MutationKind.AllocateValue => new AllocateValue(ParseScope(a), a.Next("the name"), a.Number<uint>("first") ?? 0, a.Number<uint>("last") ?? 0),
        _ => ParseOfMachines(kind, a),
    };

    private static Role RoleNamed(string text) => Enum.GetValues<Role>().FirstOrDefault(role => role.ToText() == text);

    private static TagPair PairNamed(string text) =>
        TagPair.TryParse(text, out var pair) ? pair : throw new ScenarioException($"'{text}' is not a pair: write tag:tag");

    private static uint KeyId(Arguments a) => (uint)ScenarioNumber.Parse(a.Next("the id of the key"));

    private static TokenMac Secret(Arguments a) => ScenarioTokens.Mac(default, a.Named("secret") ?? "");

    private static uint Seconds(string text) => (uint)(ScenarioTime.ParseMs(text) / 1000);

    private static Expiry End(Arguments a) =>
        a.Named("in") is { } span ? Expiry.In(TimeSpan.FromSeconds(Seconds(span)))
        : a.Named("at") is { } date ? Expiry.At(DateTimeOffset.FromUnixTimeMilliseconds(ScenarioTime.StartMs + ScenarioTime.ParseMs(date)))
        : Expiry.Never;
}
