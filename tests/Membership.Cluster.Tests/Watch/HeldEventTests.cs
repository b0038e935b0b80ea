using System.Collections.Immutable;
using Membership.Events;
using Membership.Replication.Watch;
using Xunit;

namespace Membership.Cluster.Tests.Watch;

public sealed class HeldEventTests
{
    public static TheoryData<string> Kinds => [.. KindsOf().Select(kind => kind.Name)];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_stored_event_is_restored_unchanged(string name)
    {
        var kind = KindsOf().Single(kind => kind.Name == name);
        var key = new PublicKey([.. Enumerable.Repeat((byte)9, PublicKey.Length)]);
        foreach (var actor in new[] { Actor.System, Actor.Admin(3), Actor.ForNode(new(5), 6), Actor.ForKey(key) })
        {
            foreach (var (request, flag) in new (RequestId?, bool)[] { (null, true), (new RequestId(7, 8), false) })
            {
                object[] arguments = [.. Arguments(kind, flag)];
                var happened = (Event)kind.GetConstructors().Single().Invoke(arguments);
                var applied = new AppliedEvent(11, 12, actor, "owner", request, happened);
                var held = new BufferedEvent(applied).ToApplied();
                Assert.Equal(applied, held);

                // A further property has a row in the test below.
                if (ReferenceEquals(happened, held.Event)) continue;
                Assert.Equal(arguments.Length + Further.Count(e => e.GetType() == kind), kind.GetProperties().Count(property => property.CanWrite));
            }
        }
    }

    [Fact]
    public void Optional_properties_are_kept() => Assert.All(
        Further.Select(happened => new AppliedEvent(11, 12, Actor.System, "system", null, happened)),
        applied => Assert.Equal(applied, new BufferedEvent(applied).ToApplied()));

    private static Event[] Further =>
    [
        new NetworkJoined(new(1), new(2), Role.Member) { KeyId = 7 },
        new NetworkLeft(new(1), new(2)) { Cause = "expired" },
        new NetworkLeft(new(1), new(2)) { OldTags = ["a"] },
        new MemberKicked(new(1), new(2), Role.Member) { OldTags = ["a"] },
        new MemberTagsChanged(new(2), new(1), ["b"]) { OldTags = ["a"] },
    ];

    private static IEnumerable<Type> KindsOf() => typeof(Event).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Event)) && !type.IsAbstract);

    // Returns arguments of which no two of the same type are equal, so that a mix-up shows.
    private static IEnumerable<object> Arguments(Type kind, bool flag) => kind.GetConstructors().Single().GetParameters().Select((parameter, i) =>
        parameter.ParameterType switch
        {
            var type when type == typeof(NodeId) => new NodeId(100 + (uint)i),
            var type when type == typeof(NetworkId) => new NetworkId((ushort)(200 + i)),
            var type when type == typeof(Role) => Role.Owner,
            var type when type == typeof(JoinRule) => i % 2 == 0 ? JoinRule.Token : JoinRule.Invite,
            var type when type == typeof(bool) => flag,
            var type when type == typeof(int) => 300 + i,
            var type when type == typeof(uint) => 400 + (uint)i,
            var type when type == typeof(string) => $"text {i}",
            var type when type == typeof(ImmutableArray<string>) => ImmutableArray.Create("a", "b"),
            var type when type == typeof(NetworkPolicy) => new NetworkPolicy(i, [], ""),
            var type when type == typeof(Scope) => Scope.Of(new NetworkId(500), new NodeId(600)),
            var type when type == typeof(ValueDeclaration) => new ValueDeclaration("name") { Unique = true },
            var type when type == typeof(PeerRules) => new PeerRules(new TagPair("a", "b")),
            var type => (object)Activator.CreateInstance(type)!,
        });
}
