using FsCheck;
using FsCheck.Fluent;
using Membership.Queries;
using Membership.State;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>The signatures of HTTP requests in the state: each is accepted once, and takes little room (reference/retries.md).</summary>
public sealed class SignatureProperties
{
    private const long Limit = 1 << 20;

    private ulong _attempts;

    private enum Move
    {
        Sign,
        Burst,
        Replay,
        Repeat,
        Pass,
        Leap,
        Restart,
        Upgrade,
    }

    // The window and the room are tiny, so that sessions forget signatures all the time.
    [SeededProperty(60)]
    public Property A_signature_is_accepted_once_whatever_the_state_forgets() => Prop.ForAll(
        Gen.Zip(Gen.Elements(Enum.GetValues<Move>()), Gen.Choose(0, 199)).ArrayOf(80).ToArbitrary(),
        Gen.Elements(0L, 8_000, Limit).ToArbitrary(),
        (moves, limit) =>
        {
            var local = new LocalState(new() { OutcomesMax = 24 }, version: 10);
            local.Register(3);
            local.SetLimit(limit);
            var (sent, accepted) = (new List<Proposal>(), new Dictionary<(Actor, RequestId), Fingerprint>());
            foreach (var (move, n) in moves)
            {
                var count = move switch { Move.Sign => 1, Move.Burst => n % 30, _ => 0 };
                for (var i = 0; i < count; i++) Send(Sign(local, node: 1 + (n % 3), offsetS: move == Move.Sign ? n - 130 : 0));
                if (move is Move.Replay or Move.Repeat && sent.Count > 0) Send(move == Move.Replay ? Copy(sent[n * 7 % sent.Count]) : sent[n * 7 % sent.Count]);
                if (move == Move.Pass) local.Pass(n * (n % 5 == 0 ? 1_000 : 20));
                if (move == Move.Leap) local.Leap(n * 500);
                if (move == Move.Restart) local.Restart();
                if (move == Move.Upgrade) local.Upgrade(MembershipState.NewestVersion);
            }

            foreach (var proposal in sent.ToArray()) Send(Copy(proposal));
            local.Restart();
            foreach (var (_, session) in local.State.Tables.Sessions) Assert.InRange(session.Signatures.Length, 0, 24);
            local.Pass(5 * 60_000);
            Assert.Equal(0, local.State.Tables.Shares.Bytes);

            void Send(Proposal proposal)
            {
                sent.Add(proposal);
                if (!local.Send(proposal).IsOk) return;
                var key = (proposal.Actor, proposal.RequestId);
                Assert.Equal(proposal.Fingerprint, accepted.TryAdd(key, proposal.Fingerprint) ? proposal.Fingerprint : accepted[key]);
                Assert.True(new SessionRecords(local.State).IsDecided(proposal.Actor, proposal.RequestId));
            }
        });

    [Fact]
    public void Many_nodes_poll_a_full_state_and_leave_room_for_other_callers()
    {
        const int nodes = 300;
        var local = new LocalState();
        local.Register(nodes);
        local.SetLimit(Limit);
        for (var i = 0; local.Send(new SetValue(Scope.Cluster, $"v{i}", new string('x', 60_000))).IsOk;) i++;
        var lasting = local.State.Tables.LastingBytes;

        for (var second = 0; second < 90; second++)
        {
            for (var node = 1; node <= nodes; node++) Assert.Equal(Code.Ok, local.Send(Sign(local, node)).Code);
            local.Pass(1_000);
        }

        Assert.Equal(lasting, local.State.Tables.LastingBytes);
        Assert.InRange(local.State.Tables.Shares.Bytes, 0, Limit / 2);
        Assert.True(local.Send(new SetTaskExec(new(1), Enabled: true), Actor.ForNode(new(1))).IsOk);
    }

    [Fact]
    public void A_signature_takes_16_bytes_and_only_a_burst_within_one_second_is_refused()
    {
        var local = new LocalState(new() { OutcomesMax = 4 });
        local.Register(1);
        var first = Sign(local, node: 1);
        Assert.True(local.Send(first).IsOk);
        var bytes = local.State.Tables.Bytes;

        Assert.Equal([Code.Ok, Code.Ok, Code.Ok, Code.TooManySessions], Enumerable.Range(0, 4).Select(_ => local.Send(Sign(local, node: 1)).Code));
        Assert.Equal(3 * 16, local.State.Tables.Bytes - bytes);
        Assert.Equal((Code.Ok, Code.RequestIdReused), (local.Send(first).Code, local.Send(Copy(first)).Code));
        local.Pass(1_000);
        Assert.Equal((Code.Ok, Code.RequestSettled), (local.Send(Sign(local, node: 1)).Code, local.Send(Copy(first)).Code));
    }

    [Fact]
    public void A_node_signs_again_as_soon_as_a_clock_that_was_ahead_is_corrected()
    {
        var local = new LocalState();
        local.Register(1);
        local.Leap(3_600_000);
        for (var i = 0; i < 15; i++)
        {
            Assert.True(local.Send(Sign(local, node: 1)).IsOk);
            local.Pass(10_000);
        }

        local.Leap(-3_600_000);
        local.Change(new CorrectClusterTime());
        local.Pass(2_000);

        var next = Sign(local, node: 1);
        Assert.False(new SessionRecords(local.State).IsDecided(next.Actor, next.RequestId));
        Assert.Equal((Code.Ok, Code.RequestIdReused), (local.Send(next).Code, local.Send(Copy(next)).Code));
        local.Pass(2_000);
        Assert.True(local.Send(Sign(local, node: 1)).IsOk);
    }

    [Fact]
    public void Signatures_can_arrive_out_of_order_and_the_oldest_second_is_forgotten_first()
    {
        var local = new LocalState(new() { OutcomesMax = 3 }, StateVersions.Signatures);
        local.Register(1);
        Proposal[] sent = [Sign(local, 1, offsetS: -2), Sign(local, 1, offsetS: -3), Sign(local, 1, offsetS: -2), Sign(local, 1, offsetS: -2)];
        foreach (var proposal in sent)
        {
            Assert.False(new SessionRecords(local.State).IsDecided(proposal.Actor, proposal.RequestId));
            Assert.True(local.Send(proposal) is { IsOk: true, Repeated: false });
        }

        Assert.All(sent, proposal => Assert.True(new SessionRecords(local.State).IsDecided(proposal.Actor, proposal.RequestId)));
        Assert.True(local.Send(sent[0]).Repeated);
        Assert.Equal(Code.RequestSettled, local.Send(sent[1]).Code);

        var fourthOfItsSecond = Sign(local, 1, offsetS: -2);
        Assert.Equal(Code.TooManySessions, local.Send(fourthOfItsSecond).Code);
        Assert.False(new SessionRecords(local.State).IsDecided(fourthOfItsSecond.Actor, fourthOfItsSecond.RequestId));
    }

    [Theory]
    [InlineData(120, Code.Ok)]
    [InlineData(121, Code.RequestSettled)]
    public void A_signature_is_remembered_while_it_is_fresh(int ageS, Code retry)
    {
        var local = new LocalState();
        local.Register(1);
        var first = Sign(local, node: 1);
        _ = local.Send(first);
        local.Pass(ageS * 1_000);
        _ = local.Send(Sign(local, node: 1));

        Assert.Equal(retry, local.Send(first).Code);
    }

    private Proposal Sign(LocalState local, int node, int offsetS = 0)
    {
        var (created, id) = ((local.Clock / 1000) + offsetS, new NodeId((uint)node));
        return Copy(new(new(RequestId.SignatureClient + (ulong)created, ++_attempts), default, Actor.ForNode(id), new RenewNode(id)) { IssuedAt = created });
    }

    // A replica gives each copy of a request a fingerprint of its own.
    private Proposal Copy(Proposal proposal) => proposal with { Fingerprint = new(1, ++_attempts) };
}
