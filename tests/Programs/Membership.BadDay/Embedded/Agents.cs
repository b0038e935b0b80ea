using System.Diagnostics;
using System.Security.Cryptography;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.BadDay.Embedded;

/// <summary>The fleet. An agent enrols whenever it starts, and renews its lease once per period from its first enrolment on.</summary>
internal sealed class Agents(SoakSettings settings, Hosts hosts, LoadBalancer balancer, SoakReport report, string joinKey)
{
    private const int Burst = 100;
    private const int ConcurrentEnrolments = 300;

    private static readonly TimeSpan PublishInterval = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan RebootInterval = TimeSpan.FromHours(1);

    private readonly Agent[] _agents = [.. Enumerable.Range(0, settings.Nodes).Select(number => new Agent(number))];
    private readonly List<Task> _calls = [];
    private long _turn;

    /// <summary>The nodes of the machines that are switched on.</summary>
    public IEnumerable<NodeId> Live => _agents.Where(agent => !agent.IsOff).Select(agent => agent.Node);

    public static NodeKey KeyOf(int number) => NodeKey.FromSeed(SHA256.HashData(BitConverter.GetBytes(number)));

    /// <summary>Starts this many agents. They enrol as fast as the hosts can serve them.</summary>
    public Task BootAsync(int count) => Parallel.ForEachAsync(
        _agents.Take(count), new ParallelOptions { MaxDegreeOfParallelism = ConcurrentEnrolments }, (agent, _) => new(EnrolAsync(agent)));

    public void SwitchOffHalf() => Array.ForEach(_agents, agent => agent.IsOff = agent.Number % 2 == 1);

    /// <summary>Runs the fleet for at least this number of periods, and until a disturbance is over. Slow responses do not reduce the load.</summary>
    public async Task RunAsync(double periods, Task? disturbance = null)
    {
        disturbance ??= Task.CompletedTask;
        var clock = Stopwatch.StartNew();
        for (var started = 0L; started < periods * _agents.Length || !disturbance.IsCompleted; started += Burst)
        {
            while (clock.Elapsed < settings.Period * started / _agents.Length) await Task.Delay(10);
            _calls.RemoveAll(call => call.IsCompletedSuccessfully);
            for (var i = 0; i < Burst; i++) _calls.Add(ActAsync(_agents[_turn++ % _agents.Length]));
        }

        await disturbance;
    }

    public Task DrainAsync() => Task.WhenAll(_calls);

    private async Task ActAsync(Agent agent)
    {
        if (agent.IsOff || agent.Node.IsNobody) return;
        if (IsDue(RebootInterval)) await EnrolAsync(agent);
        else await RenewAsync(agent);
        if (IsDue(PublishInterval)) await report.CheckAsync("endpoint", balancer.PostAsync($"publish/{agent.Node}", agent.Number));
    }

    private bool IsDue(TimeSpan interval) => Random.Shared.NextDouble() < settings.Period / interval;

    private async Task RenewAsync(Agent agent)
    {
        using var key = settings.Signed ? KeyOf(agent.Number) : null;
        await report.CheckAsync("renewal", balancer.PostAsync(settings.Signed ? "signed" : $"renew/{agent.Node}", agent.Number, signer: key));
    }

    private async Task EnrolAsync(Agent agent)
    {
        var response = await report.CheckAsync("enrolment", balancer.PostAsync("enrol", agent.Number, () => EnrolmentOf(agent)));
        if (response.Error is not null) return;
        var node = NodeId.Parse(response.Body, provider: null);
        if (!agent.Node.IsNobody && agent.Node != node) report.Fail("a live machine lost its node");
        agent.Node = node;
    }

    private Enrolment EnrolmentOf(Agent agent)
    {
        using var key = KeyOf(agent.Number);
        return Enrolment.Create(key, joinKey, Hosts.Cluster, hosts.Clock.GetUtcNow());
    }

    private sealed class Agent(int number)
    {
        public int Number => number;

        public NodeId Node { get; set; }

        public bool IsOff { get; set; }
    }
}
