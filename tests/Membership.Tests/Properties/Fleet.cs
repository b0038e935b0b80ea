using FsCheck;
using FsCheck.Fluent;
using Membership.State;
using Membership.Testing.FsCheck;
using static Membership.Testing.FsCheck.Request;

namespace Membership.Tests.Properties;

/// <summary>Generates histories in which two machines show a few join keys, while an admin changes and removes them. The cluster has no outages.</summary>
internal static class Fleet
{
    public const string Net = "fleet";

    private const uint KeyCount = 4;

    private static readonly Gen<string> Machine = Gen.Elements("m1", "m2");
    private static readonly Gen<uint> Lifetime = Gen.Elements(0u, 0u, 40u, 200u, 600u);
    private static readonly Gen<uint> KeyId = Gen.Choose(1, (int)KeyCount).Select(id => (uint)id);

    private static readonly Subject Moves = new(40, _ => Gen.Frequency(
        (10, Machine.Zip(KeyId, Command (node, key) => Enrol(Net, node, key))),
        (2, Machine.Zip(KeyId, Command (node, key) => JoinWithKey(Net, node, key))),
        (4, Gen.Constant<Command>(new Advance(50_000))),
        (7, Machine.SelectMany(Move)),
        (4, Machine.SelectMany(Adjustment))));

    public static Arbitrary<History> Histories { get; } = Arb.From(
        from keys in Gen.CollectToArray(Enumerable.Range(1, (int)KeyCount), id => NewKey((uint)id))
        let opening = keys.Prepend(Create(Net, "boss", JoinRule.Open, enterprise: true)).Prepend(Register("boss"))
        from history in Moves.After(opening.Aggregate(Start, (history, request) => history.Then(request)))
        select history,
        history => Shrink.Commands([.. history.Commands.Skip(1)]).Select(commands => commands.Aggregate(Start, (fewer, command) => fewer.Then(command))));

    // A wait stands for time in which the cluster runs. With the limits of production, it would be an outage, which postpones leases.
    private static History Start =>
        History.Of(Limits.Production with { RunningStepMaxMs = long.MaxValue, SessionStepMaxMs = long.MaxValue }, [new Upgrade(MembershipState.NewestVersion)]);

    // The last key does not enrol.
    private static Gen<Request> NewKey(uint id) =>
        from tag in Gen.Elements("ci", "prod")
        from lifetime in Lifetime
        from lease in Lifetime
        let request = CreateKey(Net, id)
            .With(Field.Of<CreateJoinKey>($"tags={tag}", key => key with { Tags = [tag] }))
            .With(Field.Of<CreateJoinKey>($"member_lifetime={lifetime}s", key => key with { MemberLifetimeS = lifetime }))
        select id == KeyCount
            ? request
            : request.With(Field.Of<CreateJoinKey>($"enrols node_lifetime={lease}s", key => key with { Enrols = true, NodeLifetimeS = lease }));

    private static Gen<Command> Move(string node) => Gen.Elements<Command>(
        Kick(Net, node),
        Leave(Net, node),
        Deregister(node),
        Deregister(node),
        Deregister(node) with { Sender = Admin },
        Deregister(node).With(Field.AllowReturn) with { Sender = Admin },
        LiftRemoval(Net, node),
        LiftRemoval(Net, node),
        Register(node),
        Join(Net, node),
        SetMember(Net, node, Role.Member),
        SetMember(Net, node, Role.Admin));

    private static Gen<Command> Adjustment(string node) => Lifetime.SelectMany(seconds => Gen.Elements<Command>(
        Tag(Net, node, "quarantine"),
        AddTag(Net, node, "prod") with { Sender = "boss" },
        SetMemberExpiry(Net, node, ExpiryIn(seconds)),
        SetNodeExpiry(node, ExpiryIn(seconds)),
        SetEphemeral(node, seconds),
        SetEphemeral(node, seconds) with { Sender = Admin }));

    private static Expiry ExpiryIn(uint seconds) => seconds == 0 ? Expiry.Never : TimeSpan.FromSeconds(seconds);
}
