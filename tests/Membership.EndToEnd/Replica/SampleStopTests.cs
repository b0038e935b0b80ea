using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The sample of the README leaves no process behind.</summary>
[Trait("Category", "Slow")]
public sealed partial class SampleStopTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-sample-");

    public void Dispose() => _folder.Delete(recursive: true);

    [SignalFact]
    public async Task The_sample_stops_its_replicas_when_it_is_terminated()
    {
        await using var sample = ChildProcess.Start([ChildProcess.Built("ThreeNodeCluster"), "--data", _folder.FullName]);
        await sample.AskAsync(line: null, line => line.Contains("a leader is elected", StringComparison.Ordinal)).WaitAsync(Wait.Limit);
        sample.Signal(UnixSignal.Terminate);
        await sample.Exit.WaitAsync(Wait.Limit);

        // The sample may have come as far as its fourth replica.
        var replicas = Started().Matches(sample.Log).Select(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)).ToList();
        var left = Process.GetProcesses().Where(process => replicas.Contains(process.Id)).ToList();
        left.ForEach(process => process.Kill());
        Assert.Equal(3, Started().Count(sample.Log.Split("a leader is elected")[0]));
        Assert.Empty(left);
    }

    [GeneratedRegex(@" is process (\d+),")]
    private static partial Regex Started();
}
