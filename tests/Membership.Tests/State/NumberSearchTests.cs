using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>The search for a free number reads the index of unique values a few times, however many numbers are taken.</summary>
public sealed class NumberSearchTests
{
    // The range 100.64.0.0/10.
    private const uint First = 0x6440_0000;
    private const uint Size = 1 << 22;
    private const uint Last = First + Size - 1;

    // A search reads twice, and then once for each bit of the size. It runs again after it has wrapped.
    private const int ReadsMax = 2 * (2 + 22);

    [Theory]
    [InlineData(1)]
    [InlineData(1_000)]
    [InlineData(Size / 2)]
    [InlineData(Size - 1)]
    [InlineData(Size)]
    public void The_work_does_not_grow_with_the_taken_numbers(uint taken)
    {
        var (number, reads) = Search(bound => Math.Clamp(bound - First, 0, taken));
        Assert.Equal(taken < Size ? First + taken : null, number);
        Assert.InRange(reads, 1, ReadsMax);
    }

    [Fact]
    public void The_index_of_a_state_gives_the_gap_after_a_long_prefix()
    {
        const int Taken = 2_000;
        var local = new LocalState();
        local.Register(Taken + 1);
        local.Change(new DeclareValue(new("address") { Unique = true }));
        local.Change(Enumerable.Range(0, Taken).Select(i => new SetValue(new NodeId((uint)i + 1), "address", $"{First + i}")));

        var (number, reads) = Search(Numbers.CounterOf(local.State.Tables.Values, new(NetworkId.Backbone, "address")));
        Assert.Equal(First + Taken, number);
        Assert.InRange(reads, 1, ReadsMax);
        Assert.Equal(number, local.Send(new AllocateValue(new NodeId(Taken + 1), "address", First, Last)).Results.Number);
    }

    private static (uint? Number, int Reads) Search(TakenBelow taken)
    {
        var reads = 0;
        var number = Numbers.FindFree(Count, First, Last, start: First, released: []);
        return (number, reads);

        long Count(long bound)
        {
            reads++;
            return taken(bound);
        }
    }
}
