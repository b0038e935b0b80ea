using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using Membership.FleetHost;

namespace Membership.BadDay.Embedded;

/// <summary>Collects the failures, latencies and memory use of each phase, and prints one line for it. Thread-safe.</summary>
internal sealed class SoakReport(SoakSettings settings, Hosts hosts) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(10) };
    private readonly ConcurrentDictionary<int, long> _allocatedByProcess = [];
    private readonly ConcurrentDictionary<string, int> _failures = [];
    private readonly ConcurrentQueue<double> _latencies = [];
    private readonly ConcurrentQueue<HostUsage> _samples = [];

    public bool HasFailed { get; private set; }

    public void Fail(string failure)
    {
        HasFailed = true;
        _failures.AddOrUpdate(failure, 1, (_, count) => count + 1);
    }

    /// <summary>Records a legitimate request, which must succeed.</summary>
    public async Task<Response> CheckAsync(string what, Task<Response> request)
    {
        var began = Stopwatch.GetTimestamp();
        var response = await request;
        _latencies.Enqueue(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        if (response.Error is { } error) Fail($"{what}: {error}");
        return response;
    }

    public async Task<PhaseUsage> RunPhaseAsync(string name, Func<Task> play)
    {
        var clock = Stopwatch.StartNew();
        var allocatedBefore = _allocatedByProcess.Values.Sum();
        var playing = play();
        do
        {
            await Task.WhenAny(playing, Task.Delay(TimeSpan.FromSeconds(1)));
            await Task.WhenAll(hosts.All.Select(SampleAsync));
        }
        while (!playing.IsCompleted);

        await playing;
        var latencies = _latencies.DefaultIfEmpty().Order().ToArray();
        var usage = new PhaseUsage(Peak(sample => sample.Resident) >> 20, (_allocatedByProcess.Values.Sum() - allocatedBefore) / latencies.Length);
        if (usage.ResidentMiB > settings.ContainerMiB) Fail("a host outgrew its container");
        Console.WriteLine(
            $"{name,-18} {clock.Elapsed.TotalSeconds,4:0} s {latencies.Length,7} requests, p99 {latencies[latencies.Length * 99 / 100],5:0} ms, "
            + $"max {latencies[^1],5:0} ms, {usage.AllocatedPerRequest >> 10,4} KiB each; peaks: resident {usage.ResidentMiB} MiB, "
            + $"state {Peak(sample => sample.StatePercent)} %, deduplication {Peak(sample => sample.DeduplicationPercent)} %");
        PrintFailures();
        _latencies.Clear();
        _samples.Clear();
        return usage;
    }

    public void PrintFailures()
    {
        foreach (var failure in _failures.Keys)
        {
            if (_failures.TryRemove(failure, out var count)) Console.WriteLine($"FAILED {count} times: {failure}");
        }
    }

    public void Dispose() => _http.Dispose();

    private long Peak(Func<HostUsage, long> figure) => _samples.Select(figure).DefaultIfEmpty().Max();

    private async Task SampleAsync(HostProcess host)
    {
        if (host.Serving is not { } process) return;
        if (process.HasExited) throw new InvalidOperationException($"Host {host.Id} died:\n{string.Join('\n', process.Lines.TakeLast(5))}");
        try
        {
            var usage = (await _http.GetFromJsonAsync<HostUsage>($"http://{host.Http}/usage"))!;
            _allocatedByProcess[process.Id] = usage.Allocated;
            _samples.Enqueue(usage);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            // The host is stopping or overloaded. In the second case, the fleet's requests report it.
        }
    }
}

/// <summary>The peak memory of the largest host in a phase, and the bytes that all hosts together allocated per request.</summary>
internal sealed record PhaseUsage(long ResidentMiB, long AllocatedPerRequest);
