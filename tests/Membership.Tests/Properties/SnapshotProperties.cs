using FsCheck;
using FsCheck.Fluent;
using Membership.Snapshots;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Membership.Tests.Model;
using Xunit;
using Xunit.Abstractions;
using Step = Membership.Testing.FsCheck.Step;

namespace Membership.Tests.Properties;

/// <summary>At each command <c>snapshot</c>, the leader sends a snapshot to a follower. The follower still has the state of the previous snapshot.</summary>
public sealed class SnapshotProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    private static readonly Arbitrary<int> Position = Gen.Choose(0, 999_999).ToArbitrary();

    [SeededProperty(60)]
    public Property A_snapshot_and_the_rest_of_the_log_equal_the_whole_log() => ForEvery(
        Themes.Everything.OnAnyVersion,
        history =>
        {
            var last = Replayer.SnapshotOf(history.State);
            foreach (var sent in history.Steps.Where(IsSnapshot))
            {
                var follower = new MembershipStore(StateOfFollower(sent));
                follower.ReplaceState(new MemoryStream(Replayer.SnapshotOf(sent.After)));
                Records.AssertEqual(sent.After, follower.Current);
                ApplyRest(history, follower);
                Assert.True(last.SequenceEqual(Replayer.SnapshotOf(follower.Current)), "The snapshots at the end differ.");
            }
        },
        ("the follower has an invite that has ended", step => IsSnapshot(step) && Invites(StateOfFollower(step)).Except(Invites(step.After)).Any()),
        ("the follower has other values", step =>
            IsSnapshot(step) && StateOfFollower(step).Values().ToList() is [_, ..] old && !old.SequenceEqual(step.After.Values())),
        ("the follower lacks an invite", step => IsSnapshot(step) && Invites(step.After).Except(Invites(StateOfFollower(step))).Any()),
        ("the follower has a member that has left", step => IsSnapshot(step) && Members(StateOfFollower(step)).Except(Members(step.After)).Any()));

    [SeededProperty(25)]
    public Property A_failed_install_changes_nothing() => Prop.ForAll(
        Themes.Everything.OnAnyVersion,
        Position,
        (history, position) => Verify(
            history,
            () =>
            {
                foreach (var sent in history.Steps.Where(IsSnapshot))
                {
                    var before = StateOfFollower(sent);
                    var follower = new MembershipStore(before);
                    var snapshot = Replayer.SnapshotOf(sent.After);
                    var at = position % snapshot.Length;
                    byte[][] invalid =
                    [
                        snapshot[..at], snapshot[..^1], [.. snapshot[..at], (byte)~snapshot[at], .. snapshot[(at + 1)..]],
                        Replayer.SnapshotOf(sent.After.WithClusterId("another")),
                    ];
                    foreach (var bytes in invalid)
                    {
                        var failure = Record.Exception(() => follower.ReplaceState(new MemoryStream(bytes)));
                        Assert.True(failure is SnapshotFormatException or UnsupportedFormatException or ArgumentException, $"{failure}");
                        Assert.Same(before, follower.Current);
                    }

                    ApplyRest(history, follower);
                }
            },
            ("the follower is behind, and has invites", step =>
                IsSnapshot(step) && StateOfFollower(step) is var state && state.Revision < step.After.Revision && Invites(state).Any())));

    // The logs of the model have small limits, evicted sessions, reused ids and a clock that goes back.
    [SeededProperty(30)]
    public Property A_snapshot_replaces_the_start_of_any_log() => Prop.ForAll(Logs.Of(120), Position, (log, position) =>
    {
        var entries = log.Entries.Select(entry => entry.Encode()).ToList();
        var cut = position % (entries.Count + 1);
        var whole = Replayer.Founded(log.Limits);
        whole.Apply(entries.Take(cut));
        var (rest, decided) = (Replayer.Restored(whole.Snapshot(), log.Limits), whole.Outcomes.Count);
        whole.Apply(entries.Skip(cut));
        rest.Apply(entries.Skip(cut));

        Assert.Equal(whole.State.Digest, rest.State.Digest);
        Assert.True(whole.Outcomes.Skip(decided).SequenceEqual(rest.Outcomes), "The outcomes differ.");
        Assert.True(whole.Snapshot().SequenceEqual(rest.Snapshot()), "The snapshots differ.");
    });

    private static bool IsSnapshot(Step step) => step.Command is SendSnapshot;

    private static MembershipState StateOfFollower(Step sent) => sent.Earlier.Steps.FindLast(IsSnapshot)?.After ?? History.Empty.State;

    /// <summary>Applies the entries that the follower lacks. It must get the leader's outcomes and digests.</summary>
    private static void ApplyRest(History history, MembershipStore follower)
    {
        foreach (var step in history.Steps.Where(step => step.After.AppliedIndex > follower.AppliedIndex))
        {
            var applied = follower.Apply(step.After.AppliedIndex, term: 1, new(step.Entry!));
            Assert.True(step.Outcomes.SequenceEqual(applied.Outcomes), $"The outcomes of '{step.Command}' differ.");
        }

        Assert.Equal(history.State.Digest, follower.Current.Digest);
        Records.AssertEqual(history.State, follower.Current);
    }

    private static IEnumerable<(NodeId, NetworkId)> Invites(MembershipState state) =>
        state.Nodes().SelectMany(node => state.Inbox(node).Select(invite => (node, invite.Network)));

    private static IEnumerable<NodeAddress> Members(MembershipState state) =>
        state.Networks().SelectMany(network => state.Members(network.Id)).Select(member => member.Address);
}
