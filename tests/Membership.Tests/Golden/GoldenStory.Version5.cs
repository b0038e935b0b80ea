using System.Buffers;
using static Membership.Tests.Golden.GoldenValues;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>The first story in state version 4.</summary>
    public static byte[][] LogOfVersion4 => [Upgrade(4), .. Log];

    /// <summary>Continues the first story with the records and fields of state version 5.</summary>
    public static byte[][] LogOfVersion5 =>
    [
        .. LogOfVersion4,
        Upgrade(5),
        Entry(
            3000,
            Admin(11, new DeclareValue(new("host") { Unique = true, Readers = ValueAccess.Viewers, Writers = ValueAccess.Holder, MaxBytes = 200 })),
            Admin(12, new DeclareValue(new("seen") { Quiet = true })),
            Admin(13, new SetValue(Scope.Cluster, "motd", ValueContent.FromJson("{\"a\":[1]}"))),
            Admin(14, new SetValue(Lab, "seen", ValueContent.FromBytes([0, 255]))),
            Keyed(Actor.ForNode(new(3), 0), "one", new SetValue(new NodeId(3), "host", "räck-3")) with { IssuedAt = StartMs / 1000 + 3 },
            Node(2, 6, new AddMemberTags(Lab, new(3), ["web", "eu"])),
            Node(2, 7, new RemoveMemberTags(Lab, new(3), ["web"]))),
        Entry(
            4000,
            Keyed(Actor.Admin(1), "two", new RunTransaction(
            [
                new RegisterNode(Key(6)),
                Permissive.Network(TransactionStep.NodeOf(0), "new"),
                new(new SetValue(Scope.Of(TransactionStep.NewNetwork, TransactionStep.NodeOf(0)), "host", "six")) { NetworkFrom = 1 },
                new RemoveValue(Scope.Cluster, "motd"),
                new SetValue(Ops, "motd", ValueContent.FromJson("null")),
            ])
            {
                Conditions = [Condition.UnchangedSince(23, Ops), Condition.LeaderTerm(1)],
            }),
            Admin(15, new RunTransaction([new SetTaskExec(new(1), true), new RenameNetwork(Lab, "new")])),
            Admin(16, new RunTransaction([]) { Conditions = [Condition.Absent(Ops, "motd")] })),
    ];

    private static Proposal Keyed(Actor actor, string key, Mutation mutation) => new(RequestId.ForKey(key), Content, actor, mutation);

    private static byte[] Upgrade(uint version)
    {
        var output = new ArrayBufferWriter<byte>();
        EntryFormat.WriteStateVersion(output, version);
        return output.WrittenSpan.ToArray();
    }
}
