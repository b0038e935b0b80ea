using Membership.Protocol.Tokens;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Replica processes with a client of their peer channel, which proposes without credentials and reads the full status.</summary>
internal sealed class PeerCluster : ProcessCluster
{
    private readonly string _clusterId;

    public PeerCluster(string clusterId, params string[] ids)
        : base(ids)
    {
        _clusterId = clusterId;
        using var secret = ClusterSecret.Load(SecretFile);
        Client = new(clusterId, ids[0], secret.MakePeerKey());
        foreach (var id in ids) Client.Add(id, PortsOf(id).Peer);
    }

    public ClusterClient Client { get; }

    /// <summary>Starts three replicas with these further arguments, and waits until all follow a leader.</summary>
    public static Task<PeerCluster> StartAsync(string clusterId, params string[] more) => StartAsync(clusterId, [ProcessCluster.Server], more);

    /// <summary>Starts three replicas with the leader job of <c>Membership.FaultReplica</c>.</summary>
    public static Task<PeerCluster> StartWithJobAsync(string clusterId) =>
        StartAsync(clusterId, [ChildProcess.Built("Membership.FaultReplica"), "--fenced-job"], []);

    /// <summary>Starts three replicas with another program, such as that of an earlier release.</summary>
    public static async Task<PeerCluster> StartAsync(string clusterId, string[] program, string[] more)
    {
        var cluster = new PeerCluster(clusterId, "a", "b", "c") { Launcher = launch => launch.Run(program) };
        (cluster.Settings["--election-ms"], cluster.Settings["--snapshot-bytes"]) = ("500-1000", "1048576");
        foreach (var setting in more.Chunk(2)) cluster.Settings[setting[0]] = setting[1];
        try
        {
            cluster.StartAll(clusterId, "--bootstrap");
            await cluster.WaitForPeersAsync(all => all.All(status => status?.Leader is not null), "a leader");
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public int ProcessIdOf(string id) => ProcessOf(id).Id;

    /// <summary>Waits until a replica reports that it leads. An election can follow at any time.</summary>
    public async Task<string> LeaderAsync() =>
        (await WaitForPeersAsync(all => all.Any(status => status is { IsLeader: true }), "a leader")).OfType<PeerStatus>()
            .Where(status => status.IsLeader).MaxBy(status => status.Term)!.ReplicaId;

    /// <summary>Restarts a replica on its folder with another program and further arguments, and waits until it has caught up.</summary>
    public async Task ReplaceAsync(string id, string program, params string[] more)
    {
        await StopAsync(id);
        Launcher = launch => launch.Run(program);
        Start(id, _clusterId, Ids, more);
        var applied = (await StatusesAsync()).Max(status => status?.AppliedIndex ?? 0);
        await WaitForPeersAsync(all => all.Any(status => status?.ReplicaId == id && status.AppliedIndex >= applied), $"{id} to catch up");
    }

    /// <summary>Checks that all replicas run, and reach the same state.</summary>
    public async Task AssertEqualDigestsAsync()
    {
        var statuses = await AgreeAsync();
        Assert.Equal(Ids, statuses.Select(status => status.Replica));
        Assert.Single(statuses.DistinctBy(status => status.Digest));
    }

    /// <summary>Waits until the statuses on the peer channel meet a condition. The status of an unreachable replica is null.</summary>
    public Task<PeerStatus?[]> WaitForPeersAsync(Func<PeerStatus?[], bool> condition, string what) => Wait.ForAsync(StatusesAsync, condition, what, () => Logs);

    public override async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await base.DisposeAsync();
    }

    private Task<PeerStatus?[]> StatusesAsync() => Task.WhenAll(Ids.Select(Client.StatusOfAsync));
}
