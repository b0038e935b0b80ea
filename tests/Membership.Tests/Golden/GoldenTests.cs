using System.Buffers;
using System.Security.Cryptography;
using Membership.Audit;
using Membership.Events;
using Membership.Snapshots;
using Membership.State;
using Membership.Testing.Rules;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests.Golden;

/// <summary>
/// Reads data of released versions, and verifies that the current version writes the same bytes: mutations, entries, audit records and snapshots.
/// </summary>
public sealed class GoldenTests
{
    private const long EntryTimeMs = 1_763_900_000_123;

    private static readonly StateCheckpoint Checkpoint = new(123_456_789, new(new(0x0123456789abcdef, 0xfedcba9876543210)));

    private static readonly byte[] Founding = Written(output => EntryFormat.WriteSettings(output, 9, 0x8123456789abcdef, new(38 << 20, 2 << 20)));

    private static readonly Dictionary<string, byte[][]> Stories = new()
    {
        ["story"] = GoldenStory.Log,
        ["story.version4"] = GoldenStory.LogOfVersion4,
        ["story.version5"] = GoldenStory.LogOfVersion5,
        ["story.version7"] = GoldenStory.LogOfVersion7,
        ["story.version8"] = GoldenStory.LogOfVersion8,
        ["story.version9"] = [.. GoldenStory.LogOfVersion8, Founding],
        ["story.version10"] = [.. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment],
        ["story.version11"] = [.. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment, .. GoldenStory.RememberedMachines],
        ["story.version12"] = [.. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment, .. GoldenStory.RememberedMachines, .. GoldenStory.Removals],
        ["story.version12.peers"] =
        [
            .. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment, .. GoldenStory.RememberedMachines, .. GoldenStory.Removals,
            GoldenStory.PeersAndNumbers,
        ],
        ["story.version13"] =
        [
            .. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment, .. GoldenStory.RememberedMachines, .. GoldenStory.Removals,
            .. GoldenStory.KeptExpiries,
        ],
        ["story.version14"] =
        [
            .. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment, .. GoldenStory.RememberedMachines, .. GoldenStory.Removals,
            .. GoldenStory.KeptExpiries, .. GoldenStory.RegistryOwner,
        ],
        ["story.version14.approval"] =
        [
            .. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment, .. GoldenStory.RememberedMachines, .. GoldenStory.Removals,
            .. GoldenStory.KeptExpiries, .. GoldenStory.RegistryOwner, GoldenStory.Approval,
        ],
        ["story.version15"] =
        [
            .. GoldenStory.LogOfVersion8, Founding, .. GoldenStory.Enrolment, .. GoldenStory.RememberedMachines, .. GoldenStory.Removals,
            .. GoldenStory.KeptExpiries, .. GoldenStory.RegistryOwner, GoldenStory.Approval, .. GoldenStory.Machines,
        ],
    };

    public static TheoryData<string> StoryNames => [.. Stories.Keys];

    public static TheoryData<string> Proposals => [.. GoldenProposals.All.Keys];

    public static TheoryData<string> Events => [.. GoldenEvents.All.Keys];

    public static TheoryData<string> MutationFiles => [.. GoldenFile.Names("mutation.")];

    public static TheoryData<string> EventFiles => [.. GoldenFile.Names("event.")];

    [Theory]
    [MemberData(nameof(Proposals))]
    public void A_proposal_has_the_same_bytes_as_before(string name) =>
        GoldenFile.Demand($"mutation.{name}", GoldenProposals.All[name].Encode());

    [Theory]
    [MemberData(nameof(MutationFiles))]
    public void A_mutation_is_read_and_written_again(string file)
    {
        var bytes = GoldenFile.Read(file);
        var (hasHeader, header, mutation, fault) = ProposalFormat.Read(bytes, MembershipState.NewestVersion);
        Assert.True(hasHeader && mutation is not null, fault.ToString());
        Assert.StartsWith($"mutation.{header.Kind.ToText()}.", file, StringComparison.Ordinal);

        var read = new Proposal(header.RequestId, header.Fingerprint, header.Actor, mutation)
        {
            Settled = header.Settled,
            IssuedAt = header.IssuedAt,
        };
        Assert.Equal(Convert.ToHexStringLower(bytes), Convert.ToHexStringLower(read.Encode()));
    }

    // An idempotency key of ProposeOnceAsync keeps this hash for a day, also across an upgrade.
    [Fact]
    public void A_keyed_proposal_has_the_same_id_and_hash_as_before() => GoldenRows.Demand(
        "proposal-hashes",
        GoldenProposals.All.Select(pair => new Proposal(RequestId.ForKey(pair.Key), default, pair.Value.Actor, pair.Value.Mutation).WithFingerprint())
            .Zip(GoldenProposals.All.Keys, (keyed, name) => (name, $"{keyed.RequestId} {keyed.Fingerprint}")));

    [Fact]
    public void Every_kind_of_actor_has_a_golden_file()
    {
        var actors = GoldenProposals.All.Values.Select(proposal => proposal.Actor.Kind).Distinct().Order();
        Assert.Equal([ActorKind.Admin, ActorKind.NetworkAdmin, ActorKind.Node, ActorKind.Key], actors);
    }

    [Fact]
    public void An_entry_has_the_same_bytes_as_before()
    {
        GoldenFile.Demand("entry.clock", Entry());
        GoldenFile.Demand("entry.three_mutations", Entry("register_node.by_key", "create_network.most", "respond_invite.accept"));
        GoldenFile.Demand("entry.checkpoint", Written(output => EntryFormat.WriteCheckpoint(output, Checkpoint)));
        GoldenFile.Demand("entry.state_version", Written(output => EntryFormat.WriteStateVersion(output, 2)));
        GoldenFile.Demand("entry.settings", Founding);
    }

    // Tests a buffer that is too small, and one that still has items of an earlier entry.
    [Fact]
    public void Reading_an_entry_ignores_the_old_content_of_the_buffer()
    {
        var (buffer, bytes) = (new ReadOnlyMemory<byte>[1], GoldenFile.Read("entry.three_mutations"));
        Assert.True(EntryFormat.TryRead(new(bytes), Limits.Production, ref buffer, out var three));
        Assert.Equal(3, Assert.NotNull(three.Batch).Mutations.Count);
        Assert.True(EntryFormat.TryRead(new(GoldenFile.Read("entry.clock")), Limits.Production, ref buffer, out var none));
        Assert.Equal(0, Assert.NotNull(none.Batch).Mutations.Count);
    }

    [Fact]
    public void Leader_entries_can_be_read()
    {
        Assert.Equal(new EntryFrame(null, Checkpoint, null), FrameOf(GoldenFile.Read("entry.checkpoint")));
        Assert.Equal(new EntryFrame(null, null, 2), FrameOf(GoldenFile.Read("entry.state_version")));
    }

    [Theory]
    [InlineData("entry.clock", 0)]
    [InlineData("entry.three_mutations", 3)]
    public void An_entry_is_read_and_written_again(string file, int mutations)
    {
        var bytes = GoldenFile.Read(file);
        var batch = Assert.NotNull(FrameOf(bytes).Batch);
        Assert.Equal((EntryTimeMs, mutations), (batch.Time, batch.Mutations.Count));

        var output = new ArrayBufferWriter<byte>();
        EntryFormat.Write(output, batch.Time, [.. batch.Mutations.Select(mutation => (ReadOnlyMemory<byte>)mutation.ToArray())]);
        Assert.Equal(bytes, output.WrittenSpan.ToArray());
    }

    [Theory]
    [MemberData(nameof(Events))]
    public void The_record_of_an_event_has_the_same_bytes_as_before(string name)
    {
        var header = new StateHeader { LastAuditNumber = 299, AuditHead = new(GoldenValues.Run(1, AuditHash.Length)) };
        var (e, actor) = (GoldenEvents.All[name], Actor.ForNode(new(70_000)));
        var record = e is ValueEvent
            ? new AuditChain().EncodeValueEvent(300, 299, new(42, EntryTimeMs, actor, "owner", GoldenValues.Id, e)).ToArray()
            : Record(ref header, e, actor, "owner", GoldenValues.Id);
        GoldenFile.Demand(FileOfEvent(name), record);
    }

    [Theory]
    [MemberData(nameof(Events))]
    public void A_record_gives_its_event_again(string name)
    {
        var expected = GoldenEvents.All[name];
        var read = new RecordedEvent(GoldenFile.Read(FileOfEvent(name))).Read();
        Assert.Equal(new AppliedEvent(42, EntryTimeMs, Actor.ForNode(new(70_000)), "owner", GoldenValues.Id, expected), read with { Event = expected });
        Assert.Equal((expected.GetType(), EventText.Of(expected)), (read.Event.GetType(), EventText.Of(read.Event)));
    }

    [Fact]
    public void The_first_record_and_system_records_have_the_same_bytes_as_before()
    {
        var header = default(StateHeader);
        var first = Record(ref header, new NodeRegistered(new(1)), Actor.ForKey(GoldenValues.Key(7)), "key", GoldenValues.Id);
        var second = Record(ref header, new InviteExpired(new(1), new(2)), Actor.System, "system", requestId: null);
        GoldenFile.Demand("chain.two_records", first, second);
    }

    [Theory]
    [MemberData(nameof(EventFiles))]
    public void An_audit_record_can_be_read(string file)
    {
        var entry = AuditRecordFormat.Decode(GoldenFile.Read(file));
        Assert.StartsWith($"event.{entry.Action}", file, StringComparison.Ordinal);
        Assert.Equal((300ul, 42ul, EntryTimeMs), (entry.Number, entry.Revision, entry.Time));
        Assert.Equal(("node:70000", "owner", GoldenValues.Id), (entry.Actor, entry.ActorRole, entry.RequestId));
        Assert.Equal(GoldenValues.Run(1, AuditHash.Length), entry.PreviousHash.ToArray());
        Assert.Equal(entry.Action == "cluster.held_records_changed", entry.Attributes.Count == 0);
    }

    [Fact]
    public void Each_audit_record_contains_the_hash_of_the_previous_one()
    {
        var records = GoldenFile.ReadLines("chain.two_records");
        Assert.Empty(AuditRecordFormat.Decode(records[0]).PreviousHash.ToArray());
        Assert.Equal(
            SHA256.HashData(records[0]),
            AuditRecordFormat.Decode(records[1]).PreviousHash.ToArray());
        Assert.Null(AuditRecordFormat.Decode(records[1]).RequestId);
    }

    [Fact]
    public void Every_kind_of_event_has_a_golden_file()
    {
        var kinds = typeof(Event).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Event)) && !type.IsAbstract);
        Assert.Equal(
            kinds.Select(type => type.Name).Order(StringComparer.Ordinal),
            GoldenEvents.All.Values.Select(e => e.GetType().Name).Distinct().Order(StringComparer.Ordinal));
        Assert.All(GoldenEvents.All, pair => Assert.StartsWith(pair.Value.Action, pair.Key, StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(StoryNames))]
    public void The_released_log_gives_the_released_snapshot(string story)
    {
        GoldenFile.Demand($"{story}.log", Stories[story]);
        GoldenFile.Demand($"{story}.snapshot", Snapshot(Play(Stories[story])));
    }

    [Theory]
    [MemberData(nameof(StoryNames))]
    public void The_released_snapshot_has_the_state_of_its_log(string story)
    {
        var state = SnapshotReader.Read(new MemoryStream(GoldenFile.Read($"{story}.snapshot")));
        Assert.Equal(Play(GoldenFile.ReadLines($"{story}.log")).Digest, state.Digest);
    }

    [Theory]
    [MemberData(nameof(StoryNames))]
    public void A_snapshot_is_written_again(string story)
    {
        var bytes = GoldenFile.Read($"{story}.snapshot");
        var state = SnapshotReader.Read(new MemoryStream(bytes));
        Assert.Equal(Convert.ToHexStringLower(bytes), Convert.ToHexStringLower(Snapshot(state)));
    }

    [Fact]
    public void The_snapshot_holds_every_kind_of_record()
    {
        var t = SnapshotReader.Read(new MemoryStream(GoldenFile.Read("story.snapshot"))).Tables;
        int[] counts =
        [
            t.Networks.Count, t.ExprPolicies.Count, t.PreAssignments.Count, t.FreedIds.Count, t.Nodes.Count, t.FormerKeys.Count,
            t.Members.Count, t.Invites.Count, t.Sessions.Count, t.Audit.Count,
        ];
        Assert.DoesNotContain(0, counts);
    }

    [Fact]
    public void The_story_has_the_intended_outcomes()
    {
        var codes = new List<Code>();
        var state = MembershipState.Founded("golden");
        foreach (var entry in GoldenStory.Log)
        {
            var applied = StateMachine.Apply(state, state.AppliedIndex + 1, term: 1, new(entry));
            codes.AddRange(applied.Outcomes.Select(outcome => outcome.Code));
            state = applied.State;
        }

        Assert.Equal([Code.StaleCredential, Code.ActorNotAMember], codes.Where(code => code != Code.Ok));
        Assert.Equal((23ul, 4, 5, 2), (state.Revision, state.MemberCount, state.NodeCount, state.NetworkCount));
    }

    [Fact]
    public void The_story_of_version_5_has_the_intended_outcomes_and_records()
    {
        var store = new MembershipStore(Play(GoldenStory.LogOfVersion4));
        var outcomes = GoldenStory.LogOfVersion5.Skip(GoldenStory.LogOfVersion4.Length)
            .SelectMany(entry => store.Apply(store.AppliedIndex + 1, term: 1, new(entry)).Outcomes).ToList();
        Assert.Equal([Code.NameTaken, Code.ConditionFailed], outcomes.Select(outcome => outcome.Code).Where(code => code != Code.Ok));

        var t = SnapshotReader.Read(new MemoryStream(GoldenFile.Read("story.version5.snapshot"))).Tables;
        Assert.Equal((2, 4, 5, 2), (t.Values.Declarations.Count, t.Values.Rows.Count, t.Values.Events.Count, t.KeyedOutcomes.Count));
    }

    [Fact]
    public void The_story_of_version_7_has_the_intended_records()
    {
        var t = Play(GoldenStory.LogOfVersion7).Tables;
        Assert.Equal((2, 1, 2, 1), (t.Ends.Nodes.Count, t.Ends.Members.Count, t.Joins.Keys.Count, t.Joins.Requests.Count));
    }

    [Fact]
    public void The_story_of_version_10_has_an_enrolled_node()
    {
        var t = SnapshotReader.Read(new MemoryStream(GoldenFile.Read("story.version10.snapshot"))).Tables;
        Assert.True(t.KeyHolders.TryGetValue(GoldenValues.Key(40), out var holder));
        Assert.True(t.Nodes.TryGetValue(holder.Node, out var node));
        Assert.True(t.Joins.Keys.TryGetValue(Assert.Single(node.UsedJoinKeys).Name, out var key));
        Assert.Equal((true, 300u), (key.Enrols, key.NodeLifetimeS));
    }

    [Fact]
    public void The_story_of_version_11_has_a_key_that_remembers_a_pair()
    {
        var t = Play(Stories["story.version11"]).Tables;
        Assert.Equal((1, 0), (t.Joins.RemovedPairs.Count, t.Joins.Removals.Count));
    }

    [Fact]
    public void The_story_of_version_12_has_removals_and_setters()
    {
        var t = Play(Stories["story.version12"]).Tables;
        var causes = t.Joins.Removals.CopyRange(RemovalKey.RangeOf(new(1))).Select(held => held.Value.Cause);
        Assert.Equal([RemovalCause.None, RemovalCause.Removed, RemovalCause.Expired], causes);
        Assert.True(t.Members.TryGetValue(new(1), new(11), out var member));
        Assert.Equal((new Setter(SetterKind.Node, new(1)), new Setter(SetterKind.JoinKey)), (member.TagsSetter, member.ExpirySetter));
    }

    [Fact]
    public void The_story_of_peers_has_rules_suspensions_and_a_released_number()
    {
        var t = Play(Stories["story.version12.peers"]).Tables;
        Assert.True(Peering.HasRules(t, new(1)));
        Assert.Equal((2, 1), (t.Suspensions.Count, t.Joins.SuspendedPairs.Count));
        Assert.True(t.Values.Pools.TryGetValue(new(new(1), "address"), out var pool));
        Assert.Equal((6u, 5u), (pool.Last, Assert.Single(pool.Released)));
    }

    [Fact]
    public void The_story_of_version_13_has_kept_expiries() => Assert.Equal(3, Play(Stories["story.version13"]).Tables.Joins.KeptExpiries.Count);

    [Fact]
    public void The_story_of_version_14_has_networks_of_the_registry_and_a_renewal()
    {
        var state = SnapshotReader.Read(new MemoryStream(GoldenFile.Read("story.version14.snapshot")));
        Assert.Equal(2, state.Networks().Count(network => network.IsOwnedByRegistry));
        Assert.Equal(state.ClusterTime, state.RenewedAt(new(12)));
    }

    [Fact]
    public void The_story_of_approval_has_a_waiting_member_and_a_removal_without_keys()
    {
        var tables = SnapshotReader.Read(new MemoryStream(GoldenFile.Read("story.version14.approval.snapshot"))).Tables;
        Assert.True(tables.OnlyAwaitsApproval(new(1), new(13)));
        Assert.Equal(1, tables.Joins.KeylessPairs.Count);
    }

    [Fact]
    public void The_story_of_version_15_has_every_record_of_machines()
    {
        var state = Play(Stories["story.version15"]);
        var (machines, member) = (state.Tables.Machines, state.Members(new(1)).Single(one => one.Address.Node == new NodeId(15)));
        Assert.Equal((3, 2, 2, 2), (machines.Seen.Count, machines.Claims.Count, machines.Names.Count, machines.Due.Count));
        Assert.Equal(("b-b-s-laptop", "fd00::a:0:0:1:0", "böb@corp"), (member.Name, member.IpAddress, member.ExternalId));
    }

    [Fact]
    public void The_first_founding_id_stays_until_the_state_goes_to_another_cluster()
    {
        var state = Play([Founding, Written(output => EntryFormat.WriteSettings(output, 9, 7, new(38 << 20, 2 << 20)))]);
        Assert.Equal((9u, 0x8123456789abcdef), (state.Version, state.FoundingId));
        Assert.Equal(state.FoundingId, SnapshotReader.Read(new MemoryStream(Snapshot(state))).FoundingId);
        Assert.NotEqual(state.Digest, Play([Written(output => EntryFormat.WriteSettings(output, 9, 7, new(38 << 20, 2 << 20)))]).Digest);
        Assert.Equal(0ul, state.WithClusterId(state.ClusterId).FoundingId);
    }

    private static string FileOfEvent(string name) => GoldenEvents.All[name] is ValueEvent ? $"trail.{name}" : $"event.{name}";

    private static byte[] Entry(params string[] proposals) => Written(output =>
        EntryFormat.Write(output, EntryTimeMs, [.. proposals.Select(name => (ReadOnlyMemory<byte>)GoldenProposals.All[name].Encode())]));

    private static byte[] Written(Action<ArrayBufferWriter<byte>> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(output);
        return output.WrittenSpan.ToArray();
    }

    private static byte[] Record(ref StateHeader header, Event e, Actor actor, string actorRole, RequestId? requestId) =>
        new AuditChain()
        .Append(++header.LastAuditNumber, ref header.AuditHead, new(42, EntryTimeMs, actor, actorRole, requestId, e)).ToArray();

    private static MembershipState Play(byte[][] log)
    {
        var state = MembershipState.Founded("golden");
        foreach (var entry in log) state = StateMachine.Apply(state, state.AppliedIndex + 1, term: 1, new(entry)).State;
        return state;
    }

    private static byte[] Snapshot(MembershipState state)
    {
        using var stream = new MemoryStream();
        SnapshotWriter.Write(state, stream);
        return stream.ToArray();
    }

    private static EntryFrame FrameOf(byte[] bytes)
    {
        ReadOnlyMemory<byte>[] buffer = [];
        Assert.True(EntryFormat.TryRead(new(bytes), Limits.Production, ref buffer, out var frame));
        return frame;
    }
}
