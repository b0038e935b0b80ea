using Xunit;

namespace Membership.Tests.Golden;

/// <summary>Replays logs whose results were recorded by old releases. These pin the rules of earlier state versions.</summary>
public sealed class ReleasedLogTests
{
    private static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Golden", "data");

    public static TheoryData<string> Logs => [.. Directory.GetFiles(Folder, "rules.*.txt").Select(file => Path.GetFileName(file))];

    [Theory]
    [MemberData(nameof(Logs))]
    public void A_log_has_the_outcomes_events_and_digests_that_its_release_recorded(string file)
    {
        var recorded = File.ReadAllLines(Path.Combine(Folder, file));
        Assert.Contains(recorded, line => line.StartsWith("  digest ", StringComparison.Ordinal));
        Assert.Equal(recorded, new LogTranscript().Replay(recorded).ToArray());
    }
}
