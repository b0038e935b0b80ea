using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Membership.EndToEnd.Infrastructure;
using ThreeNodeCluster;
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
        using var sample = Process.Start(
            new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, "ThreeNodeCluster"), ["--data", _folder.FullName]) { RedirectStandardOutput = true })!;
        var replicas = new List<int>();
        while (await sample.StandardOutput.ReadLineAsync() is { } line && !line.Contains("a leader is elected", StringComparison.Ordinal))
        {
            if (Started().Match(line) is { Success: true } match) replicas.Add(int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));
        }

        UnixSignal.Terminate.SendTo(sample.Id);
        await sample.WaitForExitAsync();

        var left = Process.GetProcesses().Where(process => replicas.Contains(process.Id)).ToList();
        left.ForEach(process => process.Kill());
        Assert.Equal(3, replicas.Count);
        Assert.Empty(left);
    }

    [GeneratedRegex(@" is process (\d+),")]
    private static partial Regex Started();
}
