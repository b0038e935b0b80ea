using System.Buffers;
using System.Runtime.InteropServices;
using Membership.Audit;
using Membership.State;
using Xunit;

namespace Membership.Tests.Audit;

/// <summary>
/// The trail adds records at its end and removes them at its start. It reuses the memory of removed records only when no reader can see it.
/// </summary>
public sealed class AuditTrailTests
{
    // Large records, so that each test uses several pages.
    private const int RecordBytes = 1_000;
    private const int Records = 500;
    private const int Held = 50;

    private readonly AuditTrailBuilder _builder = new(default);
    private readonly HashSet<byte[]> _arrays = [];

    [Fact]
    public void The_memory_of_removed_records_is_reused()
    {
        AddAll(_builder, _ => _builder.Trim(Held));
        Assert.InRange(_arrays.Count, 1, 12);
    }

    [Fact]
    public void Memory_that_a_reader_can_see_is_not_overwritten()
    {
        var seen = new List<AuditTrail>();
        AddAll(_builder, number =>
        {
            if (number % 40 == 0)
            {
                _builder.MarkShared();
                seen.Add(_builder.Trail);
            }

            _builder.Trim(Held);
        });
        Assert.All(seen, CheckRecords);
        CheckRecords(_builder.Trail);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Random_operations_match_a_list(int seed)
    {
        var random = new Random(seed);
        var (held, seen) = (new Queue<(ulong Number, byte[] Bytes)>(), new List<(AuditTrail Trail, (ulong Number, byte[] Bytes)[] Held)>());
        for (ulong number = 7; number < 5_000; number++)
        {
            var bytes = new byte[random.Next(100) == 0 ? random.Next(70_000) : random.Next(600)];
            random.NextBytes(bytes);
            Assert.True(_builder.TryAdd(number, 2 * number, bytes));
            held.Enqueue((number, bytes));
            if (random.Next(20) == 0)
            {
                var max = random.Next(1, random.Next(10) == 0 ? 20 : 800);
                _builder.Trim(max);
                while (held.Count > max) held.Dequeue();
            }

            if (random.Next(random.Next(10) == 0 ? 5 : 300) != 0) continue;
            _builder.MarkShared();
            seen.Add((_builder.Trail, [.. held]));
        }

        seen.Add((_builder.Trail, [.. held]));
        Assert.All(seen, s =>
        {
            Assert.Equal((s.Held.Length, s.Held[0].Number, s.Held[^1].Number + 1), (s.Trail.Count, s.Trail.First, s.Trail.Next));
            Assert.Equal(s.Held.Select(r => (r.Number, 2 * r.Number)), s.Trail.From(0).Select(r => (r.Key, r.Value.Revision)));
            var first = random.Next(s.Held.Length);
            var rest = s.Trail.From(s.Held[first].Number).ToList();
            Assert.Equal(s.Held.Length - first, rest.Count);
            for (var i = 0; i < rest.Count; i++) Assert.True(rest[i].Value.Encoded.Span.SequenceEqual(s.Held[first + i].Bytes));
            Assert.All(s.Held, r => Assert.True(s.Trail.TryGet(r.Number, out var record) && record.Encoded.Span.SequenceEqual(r.Bytes)));
            Assert.False(s.Trail.TryGet(s.Trail.First - 1, out _));
            Assert.False(s.Trail.TryGet(s.Trail.Next, out _));
            Assert.Empty(s.Trail.From(s.Trail.Next));
        });
    }

    // Two stores can continue from one state. Neither may write to memory that the other store or a reader uses.
    [Fact]
    public void Two_builders_from_one_trail_are_independent()
    {
        AddAll(_builder, _ => { });
        var common = _builder.Trail;
        var (left, right) = (new AuditTrailBuilder(common), new AuditTrailBuilder(common));
        for (var i = 0UL; i < 100; i++)
        {
            Assert.True(left.TryAdd(common.Next + i, 0, new byte[] { 1 }));
            Assert.True(right.TryAdd(common.Next + i, 0, new byte[] { 2 }));
            Assert.True(_builder.TryAdd(common.Next + i, 0, new byte[] { 3 }));
        }

        Assert.All(left.Trail.From(common.Next), record => Assert.Equal(1, record.Value.Encoded.Span[0]));
        Assert.All(right.Trail.From(common.Next), record => Assert.Equal(2, record.Value.Encoded.Span[0]));
        Assert.All(_builder.Trail.From(common.Next), record => Assert.Equal(3, record.Value.Encoded.Span[0]));
        CheckRecords(common);
    }

    [Fact]
    public void A_record_with_a_wrong_number_is_rejected()
    {
        Assert.True(_builder.TryAdd(9, 1, new byte[] { 1 }));
        Assert.False(_builder.TryAdd(9, 1, new byte[] { 1 }));
        Assert.False(_builder.TryAdd(11, 1, new byte[] { 1 }));
        Assert.True(_builder.TryAdd(10, 1, new byte[] { 1 }));
        Assert.Equal((9UL, 11UL), (_builder.Trail.First, _builder.Trail.Next));
        Assert.False(new AuditTrailBuilder(default).TryAdd(ulong.MaxValue, 1, new byte[] { 1 }));
    }

    [Fact]
    public void The_default_trail_is_empty()
    {
        AuditTrail none = default;
        Assert.Equal(0, none.Count);
        Assert.Empty(none.From(0));
        Assert.False(none.TryGet(0, out _));
    }

    [Fact]
    public void A_state_keeps_its_audit_records()
    {
        var limits = Limits.Production with { AuditRecordsMax = 40 };
        var store = new MembershipStore(MembershipState.Founded("records", limits));
        var random = new Random(1);
        var taken = new List<MembershipState>();
        ulong sequence = 0;
        while (sequence < 8_000)
        {
            // Some entries have more records than a state stores.
            var mutations = Enumerable.Range(0, random.Next(10) == 0 ? 100 : 3).Select(_ => Register(++sequence)).ToArray();
            var entry = new ArrayBufferWriter<byte>();
            EntryFormat.Write(entry, 1_760_000_000_000, mutations);
            store.Apply(store.AppliedIndex + 1, term: 1, new(entry.WrittenMemory));
            // In the second half of the log, readers keep states rarely, so that pages are reused between them.
            if (random.Next(sequence < 4_000 ? 5 : 100) == 0) taken.Add(store.Current);
        }

        Assert.NotEmpty(taken);
        Assert.All(taken, state => Assert.Empty(Invariants.Check(state)));
        Assert.Empty(Invariants.Check(store.Current));
    }

    private static ReadOnlyMemory<byte> Register(ulong sequence)
    {
        var register = new RegisterNode(new([.. BitConverter.GetBytes(sequence), .. new byte[24]]));
        return new Proposal(new(1, sequence), new(sequence, 0), Actor.Admin(), register) { Settled = sequence - 1 }.Encode();
    }

    private void AddAll(AuditTrailBuilder builder, Action<ulong> afterEach)
    {
        var bytes = new byte[RecordBytes];
        for (ulong number = 1; number <= Records; number++)
        {
            bytes.AsSpan().Fill((byte)number);
            Assert.True(builder.TryAdd(number, number, bytes));
            Assert.True(builder.Trail.TryGet(number, out var record));
            Assert.True(MemoryMarshal.TryGetArray(record.Encoded, out var segment));
            _arrays.Add(segment.Array!);
            afterEach(number);
        }
    }

    private static void CheckRecords(AuditTrail trail) => Assert.All(trail.From(0), record =>
    {
        Assert.Equal(record.Key, record.Value.Revision);
        Assert.Equal(RecordBytes, record.Value.Encoded.Length);
        Assert.Equal(-1, record.Value.Encoded.Span.IndexOfAnyExcept((byte)record.Key));
    });
}
