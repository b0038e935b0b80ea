using System.Net;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Front;

/// <summary>A cluster, the front as a process, and a stand-in for the old registry.</summary>
internal sealed class FrontScene : IAsyncDisposable
{
    private const string ClusterId = "front";

    private readonly ProcessCluster _replicas;
    private readonly IPEndPoint[] _endPoints = LoopbackPorts.Take(3);
    private readonly HttpClient _http = new();
    private ChildProcess? _front;

    private FrontScene(bool areProcesses)
    {
        _replicas = areProcesses ? new("a", "b", "c") : HostedReplica.Cluster("a");
        Old = new(_endPoints[1]);
        Cluster = _replicas.Connect(ClusterId);
    }

    public OldRegistryStandIn Old { get; }

    /// <summary>An admin's client of the cluster.</summary>
    public MembershipClient Cluster { get; }

    /// <summary>The port at which the first replica serves clients.</summary>
    public int ClusterPort => _replicas.PortsOf("a").Wire.Port;

    /// <summary>The output of the front.</summary>
    public string Log => _front!.Log;

    /// <summary>Starts everything.</summary>
    /// <param name="more">More settings of the front.</param>
    /// <param name="areProcesses">True for three processes, of which the test can kill one; false for one replica within this process.</param>
    public static async Task<FrontScene> StartAsync(string[]? more = null, bool areProcesses = false)
    {
        var scene = new FrontScene(areProcesses);
        scene._replicas.StartAll(ClusterId, "--bootstrap", "--compat", "pilot");
        await scene._replicas.AgreeAsync();
        scene.Old.Start();
        await scene.StartFrontAsync(more ?? []);
        return scene;
    }

    /// <summary>Connects a stock client to the front.</summary>
    /// <param name="from">The address of the client's machine; null for the usual one.</param>
    /// <param name="fingerprint">The SHA-256 of the front's certificate, in hex; null for plain text.</param>
    public StockClient Connect(string? from = null, string? fingerprint = null) => new(_endPoints[0], from is null ? null : IPAddress.Parse(from), fingerprint);

    /// <summary>Starts the front, and waits until the old registry has all changes.</summary>
    public async Task StartFrontAsync(params string[] more)
    {
        LaunchFront(more);
        await Wait.ForAsync(HealthAsync, health => health.Contains("Healthy", StringComparison.Ordinal) || health.Contains("Degraded", StringComparison.Ordinal), "the front");
    }

    /// <summary>Starts the front, and returns its process at once.</summary>
    public ChildProcess LaunchFront(params string[] more)
    {
        return _front = ChildProcess.Start(
            [
                ChildProcess.Built("PilotFront"), "--listen", $"{_endPoints[0]}", "--old", $"{_endPoints[1]}", "--replicas", _replicas.EndPoints,
                "--cluster", ClusterId, "--data", _replicas.DataOf("front"), "--token-file", _replicas.TokenFile, "--health", $"{_endPoints[2].Port}", .. more,
            ],
            new Dictionary<string, string> { ["PILOT_FRONT_OLD_TOKEN"] = OldRegistryStandIn.AdminToken });
    }

    public Task KillFrontAsync() => _front!.KillAsync();

    /// <summary>Deletes the data of the front, which must not run.</summary>
    public void DeleteFrontData() => File.Delete(Path.Combine(_replicas.DataOf("front"), "front.json"));

    public async Task KillLeaderAsync() => await _replicas.KillAsync((await _replicas.AgreeAsync())[0].Leader!);

    /// <summary>Waits until the old registry has these memberships.</summary>
    public Task<IReadOnlyList<string>> AgreeAsync(params string[] memberships) => Wait.ForAsync(
        async () =>
        {
            await HealthAsync();
            return Old.Memberships;
        },
        present => present.SequenceEqual(memberships),
        $"the old registry to have {string.Join("; ", memberships)}");

    /// <summary>Returns the answer of the health check.</summary>
    public async Task<string> HealthAsync()
    {
        Assert.False(_front!.HasExited, _front.Log);
        try
        {
            return await (await _http.GetAsync(new Uri($"http://{_endPoints[2]}/health"))).Content.ReadAsStringAsync();
        }
        catch (HttpRequestException e)
        {
            return e.Message;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_front is not null) await _front.DisposeAsync();
        await Cluster.DisposeAsync();
        await _replicas.DisposeAsync();
        await Old.DisposeAsync();
        _http.Dispose();
    }
}
