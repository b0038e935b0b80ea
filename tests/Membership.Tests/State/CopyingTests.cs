using Membership.State;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests.State;

/// <summary>The store copies map nodes only while a reader or a savepoint needs them. Otherwise each would cost a copy of the whole state.</summary>
public sealed class CopyingTests
{
    private const int Nodes = 4_000;

    // The changed nodes are in different leaves.
    private const int Distance = 40;

    private readonly MembershipStore _store = new(MembershipState.Founded("copies"));
    private ulong _sequence;
    private bool _isEnabled;

    public CopyingTests()
    {
        Apply(new LogEntry(1_700_000_000_000, []) { StateVersion = MembershipState.NewestVersion });
        Apply(EntryOf(Enumerable.Range(1, Nodes).Select(i => new RegisterNode(new([.. BitConverter.GetBytes(i), .. new byte[28]])))));
        ChangeEverywhere();
    }

    [Fact]
    public void Changes_are_in_place_again_after_a_slow_reader() =>
        Assert.InRange(GrowthAfter(() => _store.Read(0, (_, _) => Apply(EntryOf([new SetTaskExec(new(1), true)])))), 0, 1.2);

    [Fact]
    public void Changes_are_in_place_again_after_a_transaction()
    {
        var transaction = new RunTransaction([new(new SetTaskExec(new(1), true)), new(new SetTaskExec(new(2), true))]);
        Assert.InRange(GrowthAfter(() => Apply(EntryOf([transaction]))), 0, 1.2);
    }

    [Fact]
    public void A_state_that_a_reader_keeps_is_copied() => Assert.InRange(GrowthAfter(() => _ = _store.Current), 1.3, 20);

    // Returns the bytes that changes allocate after an action, divided by those without it.
    private double GrowthAfter(Action action)
    {
        var before = MinimumAfter(() => { });
        return (double)MinimumAfter(action) / before;
    }

    // About every second entry also allocates a page of the audit trail, which the minimum leaves out.
    private long MinimumAfter(Action action) => Enumerable.Range(0, 8).Min(_ =>
    {
        action();
        return ChangeEverywhere();
    });

    private long ChangeEverywhere()
    {
        _isEnabled = !_isEnabled;
        var changes = Enumerable.Range(1, Nodes / Distance).Select(i => new SetTaskExec(new((uint)(i * Distance)), _isEnabled));
        return Apply(EntryOf(changes));
    }

    private LogEntry EntryOf(IEnumerable<Mutation> mutations) => new(
        1_700_000_000_000,
        [.. mutations.Select(mutation => new Step(new Proposal(new(1, ++_sequence), default, Actor.Admin(), mutation) { Settled = _sequence - 1 }))]);

    // Returns the allocated bytes.
    private long Apply(LogEntry entry)
    {
        var bytes = entry.Encode();
        var before = GC.GetAllocatedBytesForCurrentThread();
        var applied = _store.Apply(_store.AppliedIndex + 1, term: 1, bytes);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.All(applied.Outcomes, outcome => Assert.Equal(Code.Ok, outcome.Code));
        return allocated;
    }
}
