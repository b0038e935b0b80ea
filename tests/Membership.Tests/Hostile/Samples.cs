using System.Buffers;
using Membership.State;
using Membership.Tests.Model;

namespace Membership.Tests.Hostile;

/// <summary>A state after a random log, its snapshot, and the entries that follow.</summary>
internal sealed record Sample(MembershipState State, byte[] Snapshot, IReadOnlyList<LogEntry> Next, IReadOnlyList<byte[]> NextEncoded)
{
    /// <summary>The number of damaged inputs of all hostile tests together.</summary>
    public const string InputsVariable = "MEMBERSHIP_HOSTILE_INPUTS";

    public static int Inputs => TestSupport.Seed.Number(InputsVariable) ?? 20_000;

    public static List<Sample> Of(int seed, int count, int operations) => [.. Logs.Sample(seed, count, operations).Select(Of)];

    private static Sample Of(Log log)
    {
        var entries = log.Entries.Select(entry => entry.Encode()).ToList();
        var replay = Replayer.Founded(log.Limits);
        replay.Apply(entries.Take(entries.Count / 2));
        return new(
            replay.State,
            replay.Snapshot(),
            [.. log.Entries.Skip(entries.Count / 2)],
            [.. entries.Skip(entries.Count / 2).Select(entry => entry.ToArray())]);
    }
}
