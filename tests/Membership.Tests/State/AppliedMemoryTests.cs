using System.Buffers;
using System.Runtime.CompilerServices;
using Membership.State;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Entries are in large buffers of the log. After an entry was applied, nothing may keep its buffer alive.</summary>
[Collection(nameof(Alone))]
public sealed class AppliedMemoryTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_store_releases_the_memory_of_applied_entries(bool isBroken)
    {
        var store = new MembershipStore(MembershipState.Founded("memory"));
        var memory = Apply(store, mutations: 100, isBroken);
        Apply(store, mutations: 1, isBroken: false);
        GC.Collect();
        Assert.False(memory.IsAlive);
        GC.KeepAlive(store);
    }

    // In a method of its own, so that no local variable of the test refers to the bytes.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Apply(MembershipStore store, int mutations, bool isBroken)
    {
        var steps = Enumerable.Range(1, mutations).Select(i => new Step(new Proposal(
            new((ulong)mutations, (ulong)i), default, Actor.Admin(), new RegisterNode(new([.. BitConverter.GetBytes(i), .. new byte[28]])))));
        var entry = new LogEntry(1_700_000_000_000, [.. steps]).Encode();
        byte[] bytes = isBroken ? [.. entry.ToArray(), 0] : entry.ToArray();
        Assert.Equal(!isBroken, store.Apply(store.AppliedIndex + 1, term: 1, new(bytes)).IsReadable);
        return new(bytes);
    }
}
