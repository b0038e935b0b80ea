using System.Buffers;
using System.Security.Cryptography;
using Membership.Audit;
using Membership.Snapshots;
using Membership.State;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests.Hostile;

/// <summary>Snapshots with valid checksums, counts and digest, but with an invalid state. The reader names the violated invariant.</summary>
public sealed class InvalidStateTests
{
    private static readonly NetworkId One = new(1);
    private static readonly NodeId Owner = new(1), Admin = new(2), Invited = new(3);

    private static readonly Dictionary<string, Action<Draft>> Damages = new()
    {
        ["I1 no owner"] = d => ChangeMember(d, Owner, m => m with { Role = Role.Member }),
        ["I1 two owners"] = d => ChangeMember(d, Admin, m => m with { Role = Role.Owner }),
        ["I2 member not registered"] = d => d.PutMember(One, new(9), new(Role.Member, 1, 1, [])),
        ["I2 member without network"] = d => d.PutMember(new(2), Owner, new(Role.Owner, 1, 1, [])),
        ["I2 target not registered"] = d => d.AddInvite(new(9), One, new(Owner, 1, 1)),
        ["I2 inviter not registered"] = d => d.AddInvite(new(4), One, new(new(9), 1, 1)),
        ["I2 invite without network"] = d => d.AddInvite(Invited, new(2), new(Owner, 1, 1)),
        ["I2 pre-assignment without network"] = d => d.AddPreAssignment(new(2), new("x", Role.Admin)),
        ["I2 policy without network"] = d => d.PutExprPolicy(new(2), new byte[] { 1 }),
        ["I4 member is invited"] = d => d.AddInvite(Admin, One, new(Owner, d.Now, 1)),
        ["I5 over the limit"] = d => ChangeNetwork(d, n => n with { Policy = n.Policy with { MaxMembers = 1 } }),
        ["I6 name invalid"] = d => ChangeNetwork(d, n => n with { Name = "Net\n" }),
        ["I6 name reserved"] = d => ChangeNetwork(d, n => n with { Name = "backbone" }),
        ["I6 name twice"] = d => d.PutNetwork(Network(d) with { Id = new(2) }),
        ["I7 token rule without verifier"] = d => ChangeNetwork(d, n => n with { JoinRule = JoinRule.Token }),
        ["I7 invite rule without enterprise"] = d => ChangeNetwork(d, n => n with { Enterprise = false }),
        ["I7 invite of another rule"] = d => ChangeNetwork(d, n => n with { JoinRule = JoinRule.Open }),
        ["I8 tag invalid"] = d => ChangeMember(d, Owner, m => m with { Tags = ["-"] }),
        ["I8 tag twice"] = d => ChangeMember(d, Owner, m => m with { Tags = ["a", "a"] }),
        ["I9 two members joined at once"] = d => d.PutMember(One, new(4), Member(d, Admin) with { Role = Role.Member }),
        ["I9 two invites arrived at once"] = TwoInvitesAtOnce,
        ["I9 two sessions used at once"] = TwoSessionsAtOnce,
        ["I9 free id of a live network"] = d => d.AddFreedId(1, One),
        ["I9 key of two nodes"] = d => d.PutNode(new(4), NodeOf(d, Owner)),
        ["I9 former key of another's"] = d => d.AddFormerKey(Admin, 7, NodeOf(d, Owner).PublicKey),
        ["I10 node never given out"] = d => d.Header.LastNodeId = 3,
        ["I10 network never given out"] = d => d.Header.LastNetworkId = 0,
        ["I10 joined in the future"] = d => ChangeMember(d, Owner, m => m with { JoinRevision = 1_000 }),
        ["I10 invite from the future"] = d => d.AddInvite(new(4), One, new(Owner, d.Now, 1_000)),
        ["I10 no revision left"] = d => d.Header.Revision = ulong.MaxValue,
        ["I10 used in the future"] = d => d.PutSession(
            new(ActorKind.Admin, 0, default, 77), AnySession(d, lastUse: 1_000)),
        ["I11 audit chain with another head"] = d => d.Header.AuditHead = default,
        ["I11 audit chain with a record of another chain"] = AnotherChain,
        ["I9 two keys used at once"] = d => Array.ForEach([77, 78], client => PutKey(d, client, lastUse: 1)),
        ["I10 key used in the future"] = d => PutKey(d, 77, lastUse: 1_000),
        ["I10 value from the future"] = d => d.PutValue(new(Owner, "a"), new(ValueKind.Text, [], 1_000)),
        ["I10 event of a value from the future"] = d => AppendValueEvent(d, number: 1, revision: 1_000),
        ["I10 no number left for events of values"] = d => AppendValueEvent(d, number: ulong.MaxValue - 1, revision: 1),
        ["I12 value without node"] = d => PutValue(d, new NodeId(9), "a"),
        ["I12 value without network"] = d => PutValue(d, new NetworkId(2), "a"),
        ["I12 value without member"] = d => PutValue(d, Scope.Of(One, Invited), "a"),
        ["I12 value name invalid"] = d => PutValue(d, Owner, "A"),
        ["I12 value too large"] = d => PutValue(d, Owner, "a", bytes: 65_537),
        ["I12 declared name invalid"] = d => d.PutDeclaration(new("A") { Quiet = true }),
        ["I12 declaration permits too large values"] = d => d.PutDeclaration(new("a") { MaxBytes = 65_537 }),
        ["I13 node and network with one content"] = d => PutUniqueValues(d, Owner, One),
        ["I13 two members with one content"] = d => PutUniqueValues(d, Scope.Of(One, Owner), Scope.Of(One, Admin)),
        ["I15 removal without network"] = d => PutRemoval(d, network: new(2), ofKey: new(2)),
        ["I15 removal with a key of another network"] = d => PutRemoval(d, One, ofKey: new(2)),
    };

    public static TheoryData<string> Names => [.. Damages.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_snapshot_with_an_invalid_state_is_rejected(string damage)
    {
        var sound = SoundState();
        Assert.Equal(sound.Digest, Restore(sound).Digest);
        var draft = new Draft(sound);
        Damages[damage](draft);

        var exception = Assert.Throws<SnapshotFormatException>(() => Restore(draft.Publish(sound.AppliedIndex, sound.AppliedTerm)));
        Assert.Contains($"invariant {damage.Split(' ')[0]}:", exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void A_replica_loads_an_invalid_state_unless_its_audit_chain_is_broken(string damage)
    {
        var sound = SoundState();
        var draft = new Draft(sound);
        Damages[damage](draft);
        var invalid = draft.Publish(sound.AppliedIndex, sound.AppliedTerm);
        using var file = new MemoryStream();
        SnapshotWriter.Write(invalid, file);
        file.Position = 0;

        var invariant = damage.Split(' ')[0];
        if (invariant == "I11")
        {
            Assert.Throws<SnapshotFormatException>(() => SnapshotReader.Read(file, limits: null, isStrict: false));
            return;
        }

        var loaded = SnapshotReader.Read(file, limits: null, isStrict: false);
        Assert.Equal(invalid.Digest, loaded.Digest);
        Assert.StartsWith($"{invariant}:", loaded.BrokenAtLoad, StringComparison.Ordinal);
    }

    [Fact]
    public void A_snapshot_with_a_gap_in_the_audit_trail_is_rejected()
    {
        var sound = SoundState();
        var draft = new Draft(sound);
        var last = sound.Tables.Audit.From(0).Last();

        // The record is at the position of the next number but contains another number.
        Assert.True(draft.TryRestoreAudit(last.Key + 1, last.Value.Revision, last.Value.Encoded.Span));
        var exception = Assert.Throws<SnapshotFormatException>(() => Restore(draft.Publish(sound.AppliedIndex, sound.AppliedTerm)));
        Assert.Contains("audit records with a gap", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_snapshot_with_a_gap_in_the_value_trail_is_rejected()
    {
        var sound = SoundState();
        var draft = new Draft(sound);
        AppendValueEvent(draft, number: 1, revision: 1);
        Assert.True(draft.TryAppendValueEvent(2, 1, ValueEvent(number: 3, revision: 1)));
        var exception = Assert.Throws<SnapshotFormatException>(() => Restore(draft.Publish(sound.AppliedIndex, sound.AppliedTerm)));
        Assert.Contains("events of values with a gap", exception.Message, StringComparison.Ordinal);
    }

    /// <summary>Creates a network with an owner and an admin, an invited node, and a node without networks.</summary>
    private static MembershipState SoundState()
    {
        Mutation[] mutations =
        [
            .. Enumerable.Range(1, 4).Select(i => new RegisterNode(new([.. Enumerable.Repeat((byte)i, 32)]))),
            Permissive.Network(Owner, "net", enterprise: true),
            new JoinNetwork(Admin, One),
            new PromoteMember(One, Admin),
            new SetJoinRule(One, JoinRule.Invite),
            new InviteToNetwork(One, Owner, Invited),
        ];
        var steps = mutations.Select((mutation, i) => new Step(new Proposal(new(1, (ulong)i + 1), default, Actor.Admin(), mutation)));
        var applied = StateMachine.Apply(
            MembershipState.Founded("invalid"), index: 1, term: 1, new LogEntry(1_700_000_000_000, [.. steps]).Encode());
        Assert.All(applied.Outcomes, outcome => Assert.True(outcome.IsOk));
        return applied.State;
    }

    private static MembershipState Restore(MembershipState state)
    {
        var bytes = new MemoryStream();
        SnapshotWriter.Write(state, bytes);
        bytes.Position = 0;
        return SnapshotReader.Read(bytes, state.Limits);
    }

    private static void TwoInvitesAtOnce(Draft d)
    {
        Assert.True(d.TryGetHeldInvite(Invited, One, out var invite));
        d.PutNetwork(Network(d) with { Id = new(2), Name = "other" });
        d.Header.LastNetworkId = 2;
        d.AddInvite(Invited, new(2), invite);
    }

    private static void TwoSessionsAtOnce(Draft d)
    {
        d.PutSession(new(ActorKind.Admin, 0, default, 77), AnySession(d, lastUse: 1));
        d.PutSession(new(ActorKind.Admin, 0, default, 78), AnySession(d, lastUse: 1));
    }

    // Adds a record that does not contain the hash of the previous one. The head is the hash of the new record.
    private static void AnotherChain(Draft d)
    {
        var last = d.Publish(1, 1).Tables.Audit.From(0).Last();
        var entry = AuditRecordFormat.Decode(last.Value.Encoded) with { Number = last.Key + 1 };
        var encoded = new ArrayBufferWriter<byte>();
        AuditRecordFormat.Encode(encoded, entry);
        Assert.True(d.TryRestoreAudit(entry.Number, entry.Revision, encoded.WrittenSpan));
        d.Header.LastAuditNumber = entry.Number;
        d.Header.AuditHead = new(SHA256.HashData(encoded.WrittenSpan));
    }

    private static void PutKey(Draft d, int client, ulong lastUse) =>
        d.PutKeyedOutcome(new(ActorKind.Admin, 0, default, (ulong)client), new(default, d.SessionNow, lastUse));

    private static void PutRemoval(Draft d, NetworkId network, NetworkId ofKey) =>
        d.PutRemoval(new(network, NodeOf(d, Invited).PublicKey), new(RemovalCause.Kicked, Invited, 1, 1, [new(new(ofKey, 1), true, ExpiryTables.Never)]));

    private static void PutValue(Draft d, Scope scope, string name, int bytes = 1) => d.PutValue(new(scope, name), new(ValueKind.Bytes, new byte[bytes], 1));

    private static void PutUniqueValues(Draft d, params Scope[] scopes)
    {
        d.PutDeclaration(new("host") { Unique = true });
        foreach (var scope in scopes) PutValue(d, scope, "host");
    }

    private static void AppendValueEvent(Draft d, ulong number, ulong revision) =>
        Assert.True(d.TryAppendValueEvent(number, revision, ValueEvent(number, revision)));

    private static byte[] ValueEvent(ulong number, ulong revision) =>
        new AuditChain().EncodeValueEvent(number, 1, new(revision, 1, Actor.Admin(), "admin", null, new Events.ValueSet(Owner, "a"))).ToArray();

    private static Network Network(Draft d)
    {
        Assert.True(d.TryGetNetwork(One, out var network));
        return network;
    }

    private static void ChangeNetwork(Draft d, Func<Network, Network> change) => d.PutNetwork(change(Network(d)));

    private static Member Member(Draft d, NodeId node)
    {
        Assert.True(d.TryGetMember(One, node, out var member));
        return member;
    }

    private static void ChangeMember(Draft d, NodeId node, Func<Member, Member> change) =>
        d.PutMember(One, node, change(Member(d, node)));

    private static Node NodeOf(Draft d, NodeId id)
    {
        Assert.True(d.TryGetNode(id, out var node));
        return node;
    }

    private static Session AnySession(Draft d, ulong lastUse)
    {
        Assert.True(d.Tables.Sessions.TryGetFirst(out var session));
        return new(owner: null, session.Value) { LastUseRevision = lastUse };
    }
}
