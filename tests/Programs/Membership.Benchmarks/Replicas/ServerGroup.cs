using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Membership.Benchmarks.Infrastructure;
using Membership.Client;
using Membership.Protocol.Tokens;

namespace Membership.Benchmarks.Replicas;

/// <summary>A build of <c>membership-server</c>.</summary>
internal sealed record ServerBuild(string Name, string Program)
{
    /// <summary>The builds in <c>MEMBERSHIP_SERVER</c> and <c>MEMBERSHIP_PUBLISHED_SERVER</c>. The default for the latter is the plain build.</summary>
    public static IReadOnlyList<ServerBuild> All { get; } =
    [
        .. ProcessCluster.OtherBuild is { } native ? [new("native", native)] : Array.Empty<ServerBuild>(),
        Environment.GetEnvironmentVariable("MEMBERSHIP_PUBLISHED_SERVER") is { Length: > 0 } published
            ? new("published", published)
            : new("built", ChildProcess.Built("membership-server")),
    ];
}

/// <summary>Processes of the server on loopback, with the default timeouts. Stopping them kills them.</summary>
internal sealed class ServerGroup : ProcessCluster
{
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(10);

    private readonly CertificateFolder? _tls;

    public ServerGroup(Options options, int count, CertificateFolder? tls = null)
        : base(Enumerable.Range(0, count).Select(ReplicaPlan.IdOf), options.MakeFolder().FullName)
    {
        (_tls, ProcessIds) = (tls, new int[count]);
        File.WriteAllBytes(SecretFile, new byte[ClusterSecret.Bytes]);

        // Each node of a benchmark represents many.
        Settings.Clear();
        (Settings["--Registry:NodeMutationsPerSecond"], Settings["--Registry:NodeMutationsBurst"]) = ("1000000", "10000000");
    }

    public int[] ProcessIds { get; }

    public int[] ClientPorts => [.. Ids.Select(id => PortsOf(id).Wire.Port)];

    /// <summary>Starts all servers, and returns when they listen.</summary>
    public async Task StartAsync(ServerBuild build, params string[] more)
    {
        Launcher = launch => BoundProgram.Start([build.Program, .. launch.Arguments]);
        foreach (var (index, id) in Ids.Index())
        {
            Start(id, ReplicaPlan.ClusterId, Ids, [.. TlsOf(id), .. more]);
            ProcessIds[index] = await BoundProgram.ReadIdAsync(ProcessOf(id));
        }

        foreach (var port in ClientPorts)
        {
            for (var clock = Stopwatch.StartNew(); !await ListensAsync(port); await Task.Delay(PollPause))
            {
                if (clock.Elapsed > Wait.Limit) throw new TimeoutException($"{build.Program} does not listen.");
            }
        }
    }

    /// <summary>Returns an admin's client. It retries as often as the benchmarks ask etcd.</summary>
    public MembershipClient Connect()
    {
        var authorities = new X509Certificate2Collection();
        if (_tls is not null) authorities.ImportFromPemFile(_tls.Authority);
        var options = ClientOptions(ReplicaPlan.ClusterId) with { AnyOrder = true, BackOffMin = PollPause, BackOffMax = PollPause };
        return Connect(options with { Tls = _tls is null ? null : new() { Authorities = authorities } });
    }

    /// <summary>Returns the index of the leader.</summary>
    public async Task<int> LeaderAsync()
    {
        await using var client = Connect();
        (await client.ListNetworksAsync()).Require();
        return Ids.ToList().IndexOf((await client.GetStatusAsync()).Require().Leader!);
    }

    // A killed shell would leave its server running.
    public override async ValueTask DisposeAsync()
    {
        await StopAllAsync();
        await base.DisposeAsync();
    }

    private static async Task<bool> ListensAsync(int port)
    {
        using var probe = new TcpClient();
        await probe.ConnectAsync(ReplicaPlan.Loopback(port)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return probe.Connected;
    }

    private string[] TlsOf(string id) => _tls is null ? [] :
    [
        "--tls-certificate", _tls.CertificateOf(id), "--tls-key", _tls.KeyOf(id), "--tls-authority", _tls.Authority,
        "--wire-tls-certificate", _tls.CertificateOf(id), "--wire-tls-key", _tls.KeyOf(id),
    ];
}
