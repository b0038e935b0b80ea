using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.Sockets;
using Membership.FleetHost;

namespace Membership.BadDay.Embedded;

/// <summary>Collects the failures, latencies and memory use of each phase, and prints one line for it. Thread-safe.</summary>
internal sealed class SoakReport(SoakSettings settings, Hosts hosts) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(10) };
    private readonly ConcurrentDictionary<int, HostUsage> _latestByProcess = [];
    private readonly ConcurrentDictionary<string, int> _retries = [];
    private readonly ConcurrentDictionary<string, int> _failures = [];
    private readonly ConcurrentQueue<double> _latencies = [];
    private readonly ConcurrentQueue<HostUsage> _samples = [];
    private readonly ConcurrentQueue<TimeSpan> _renewalGaps = [];
    private int _attempts;

    public bool HasFailed { get; private set; }

    /// <summary>The largest factor by which a host has extended its timeouts in the current phase.</summary>
    public long PeakStretch => Math.Max(1, Peak(sample => sample.Stretch));

    /// <summary>The longest time between two successful renewals of a machine in the current phase.</summary>
    public TimeSpan LongestRenewalGap => _renewalGaps.DefaultIfEmpty().Max();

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

    /// <summary>Records a request that its sender retries after a failure.</summary>
    public async Task<Response> TryAsync(string what, Task<Response> request)
    {
        var response = await request;
        Interlocked.Increment(ref _attempts);
        if (response.Error is { } error) _retries.AddOrUpdate($"{what}: {error}", 1, (_, count) => count + 1);
        return response;
    }

    /// <summary>Records the time between two successful renewals of a machine.</summary>
    public void RecordRenewalGap(TimeSpan gap) => _renewalGaps.Enqueue(gap);

    /// <summary>Returns how often the current phase has retried such a request after this error.</summary>
    public int CountRetries(string what, string error) => _retries.GetValueOrDefault($"{what}: {error}");

    public async Task<PhaseUsage> RunPhaseAsync(string name, Func<Task> play)
    {
        await Task.WhenAll(hosts.All.Select(SampleAsync));
        var clock = Stopwatch.StartNew();
        var before = _latestByProcess.Values;
        var playing = play();
        do
        {
            await playing.WaitAsync(TimeSpan.FromSeconds(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.WhenAll(hosts.All.Select(SampleAsync));
        }
        while (!playing.IsCompleted);

        await playing;
        var latencies = _latencies.DefaultIfEmpty().Order().ToArray();
        var requests = latencies.Length + Interlocked.Exchange(ref _attempts, 0);
        var elections = Peak(sample => sample.Term) - before.Max(sample => sample.Term);
        var usage = new PhaseUsage(Peak(sample => sample.Resident) >> 20, Growth(sample => sample.Allocated) / requests, elections);
        if (usage.ResidentMiB > settings.ContainerMiB) Fail("a host outgrew its container");
        var times = _latencies.IsEmpty ? "" : $"p99 {latencies[latencies.Length * 99 / 100],5:0} ms, max {latencies[^1],5:0} ms, ";
        Console.WriteLine(
            $"{name,-18} {clock.Elapsed.TotalSeconds,4:0} s {requests,7} requests, {times}"
            + $"{usage.AllocatedPerRequest >> 10,4} KiB each; peaks: resident {usage.ResidentMiB} MiB, "
            + $"state {Peak(sample => sample.StatePercent)} %, deduplication {Peak(sample => sample.DeduplicationPercent)} %; "
            + $"all hosts: CPU {Growth(sample => sample.CpuMs) / 1000} s, GC pauses {Growth(sample => sample.GcPauseMs) / 1000} s, elections {elections}");
        if (!_renewalGaps.IsEmpty) Console.WriteLine($"  at most {LongestRenewalGap.TotalSeconds:0.0} s between two renewals of a machine");
        _renewalGaps.Clear();
        foreach (var (error, count) in _retries) Console.WriteLine($"  retried {count} times: {error}");
        _retries.Clear();
        PrintFailures();
        _latencies.Clear();
        _samples.Clear();
        return usage;

        long Growth(Func<HostUsage, long> figure) => _latestByProcess.Values.Sum(figure) - before.Sum(figure);
    }

    /// <summary>Waits up to a minute for the JIT compiler, which gets little CPU time while the hosts are saturated.</summary>
    public async Task WaitForIdleHostsAsync()
    {
        for (var second = 0; second < 60; second++)
        {
            var before = _latestByProcess.Values.Sum(sample => sample.CpuMs);
            await Task.Delay(TimeSpan.FromSeconds(1));
            await Task.WhenAll(hosts.All.Select(SampleAsync));
            if (_latestByProcess.Values.Sum(sample => sample.CpuMs) - before < 500) return;
        }
    }

    public void PrintFailures()
    {
        foreach (var failure in _failures.Keys)
        {
            if (_failures.TryRemove(failure, out var count)) Console.WriteLine($"FAILED {count} times: {failure}");
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Returns the usage of a host; null if it is out of service or does not respond.</summary>
    public async Task<HostUsage?> SampleAsync(HostProcess host)
    {
        if (host.Serving is not { } process) return null;
        if (process.HasExited) throw new InvalidOperationException($"Host {host.Id} died:\n{string.Join('\n', process.Lines.TakeLast(5))}");
        try
        {
            var usage = (await _http.GetFromJsonAsync<HostUsage>($"http://{host.Http}/usage"))!;
            _latestByProcess[process.Id] = usage;
            _samples.Enqueue(usage);
            return usage;
        }
        catch (Exception e) when (e is HttpRequestException or SocketException or OperationCanceledException)
        {
            // The host is stopping or overloaded. In the second case, the fleet's requests report it.
            return null;
        }
    }

    private long Peak(Func<HostUsage, long> figure) => _samples.Select(figure).DefaultIfEmpty().Max();
}

/// <summary>The peak memory of the largest host in a phase, the bytes that all hosts together allocated per request, and the new terms.</summary>
internal sealed record PhaseUsage(long ResidentMiB, long AllocatedPerRequest, long Elections);
