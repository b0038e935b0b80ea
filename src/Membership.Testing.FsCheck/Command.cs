using System.Buffers;
using System.Collections.Immutable;
using Membership.State;

namespace Membership.Testing.FsCheck;

/// <summary>
/// One block of a scenario, which <see cref="object.ToString"/> returns. Commands refer to nodes and networks by name. So a command keeps its meaning when
/// the shrinker removes earlier commands.
/// </summary>
internal abstract record Command
{
    /// <summary>The requests that the command puts into one entry.</summary>
    public virtual IEnumerable<Request> Requests => [];

    public bool WritesEntry => this is not (Advance or BeginTerm or SendSnapshot);
}

/// <summary>Moves the leader's clock, or sets it back. The state changes with the next entry.</summary>
internal sealed record Advance(long Ms) : Command
{
    private const long Day = 86_400_000;

    public override string ToString()
    {
        var (days, ms) = Math.DivRem(Math.Abs(Ms), Day);
        return $"{(Ms < 0 ? "rewind" : "advance")} {(days > 0 ? $"{days}d" : "")}{(ms == 0 && days > 0 ? "" : ms % 1000 == 0 ? $"{ms / 1000}s" : $"{ms}ms")}";
    }
}

/// <summary>An entry without mutations.</summary>
internal sealed record Tick : Command
{
    public override string ToString() => "tick";
}

/// <summary>An entry of the leader that has no time and no mutations.</summary>
internal abstract record Setting : Command
{
    public byte[] Encode()
    {
        var bytes = new ArrayBufferWriter<byte>();
        Write(bytes);
        return bytes.WrittenSpan.ToArray();
    }

    protected abstract void Write(IBufferWriter<byte> bytes);
}

/// <summary>Raises the state version.</summary>
internal sealed record Upgrade(uint Version) : Setting
{
    public override string ToString() => $"version {Version}";

    protected override void Write(IBufferWriter<byte> bytes) => EntryFormat.WriteStateVersion(bytes, Version);
}

/// <summary>Sets the limit of the state's size; 0 for none. The entry also raises the state version to the newest one.</summary>
internal sealed record LimitState(long Bytes) : Setting
{
    public override string ToString() => $"limit {Bytes}";

    protected override void Write(IBufferWriter<byte> bytes) =>
        EntryFormat.WriteSettings(bytes, MembershipState.NewestVersion, foundingId: 1, new(Bytes, CallerBytesMax: 0));
}

/// <summary>Gives the next entries another term.</summary>
internal sealed record BeginTerm(long Term) : Command
{
    public override string ToString() => $"term {Term}";
}

/// <summary>Marks a point at which the leader sends a snapshot.</summary>
internal sealed record SendSnapshot : Command
{
    public override string ToString() => "snapshot";
}

/// <summary>Several requests in one entry.</summary>
internal sealed record Batch(ImmutableList<Request> Parts) : Command
{
    public override IEnumerable<Request> Requests => Parts;

    public override string ToString() => string.Join('\n', Parts);
}

/// <summary>The same request for each of the networks <c>club1</c> to <c>club{Count}</c>, in one entry.</summary>
internal sealed record ForClubs(int Count, Func<string, Request> Request) : Command
{
    public override IEnumerable<Request> Requests => Enumerable.Range(1, Count).Select(number => Request($"club{number}"));

    public override string ToString() => Request($"club{{1..{Count}}}").ToString();
}
