using System.ComponentModel;
using System.Diagnostics;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Cluster;

/// <summary>Compares a list by the tool with a get by <c>etcdctl</c>. Most of the time is the start of the program.</summary>
internal static class StartBenchmark
{
    private static readonly Figure Result = new("tool_start_vs_etcdctl", "x");

    public static async Task<int> RunAsync(Options options)
    {
        if (EtcdGroup.Version is null || !await CanRunAsync("etcdctl", "version"))
        {
            Console.WriteLine("etcd or etcdctl is not installed (Debian packages etcd-server and etcd-client), so there is no comparison.");
            return 0;
        }

        await using var ours = await LoadedCluster.StartAsync(options);
        await using var etcd = await EtcdGroup.StartAsync(options);
        var tool = Environment.GetEnvironmentVariable("MEMBERSHIP_TOOL") is { Length: > 0 } named
            ? named
            : Path.Combine(AppContext.BaseDirectory, "Membership.Cli");
        string[] list = ["network", "list", "--endpoints", $"127.0.0.1:{ours.WirePorts[0]}"];
        string[] get = ["--endpoints", $"http://127.0.0.1:{await etcd.LeaderPortAsync()}", "get", "x"];
        var (mine, theirs) = (new List<double>(), new List<double>());
        for (var round = -1; round < options.Rounds(full: 40, quick: 10); round++)
        {
            var (one, other) = (await TimeAsync(tool, list), await TimeAsync("etcdctl", get));
            if (round < 0) continue;
            mine.Add(one);
            theirs.Add(other);
        }

        Console.WriteLine($"{Path.GetFileName(tool)} network list: {new Spread(mine).ToText("0.0")} ms");
        Console.WriteLine($"etcdctl get: {new Spread(theirs).ToText("0.0")} ms");
        Result.Print(new Spread(mine.Zip(theirs, (one, other) => one / other)));
        return 0;
    }

    private static async Task<bool> CanRunAsync(string program, params string[] arguments)
    {
        try
        {
            await TimeAsync(program, arguments);
            return true;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    // Returns the time in ms and discards the output.
    private static async Task<double> TimeAsync(string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true };
        start.Environment["ETCDCTL_API"] = "3";
        var clock = Stopwatch.StartNew();
        using var process = Process.Start(start)!;
        await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? clock.Elapsed.TotalMilliseconds : throw new InvalidOperationException($"{program} ended with {process.ExitCode}.");
    }
}
