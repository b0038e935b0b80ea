using System.Net;
using Membership.Client;
using Membership.State;

namespace Membership.DistantReaders;

/// <summary>The ways in which the readers copy the log.</summary>
internal enum Shape
{
    /// <summary>Each reader copies from a voter.</summary>
    Star,

    /// <summary>One reader copies from the leader, and all others from this reader. The links between the readers are slow, too.</summary>
    Tree,

    /// <summary>One reader copies from the leader, and each other one from the reader before it. The readers are near to each other.</summary>
    Chain,
}

/// <summary>A replica, and a client that asks only this replica.</summary>
/// <param name="Id">The id of the replica.</param>
/// <param name="Host">Its number in the <see cref="LossyNetwork"/>.</param>
/// <param name="Process">Its process.</param>
/// <param name="Client">The client.</param>
internal sealed record Server(string Id, int Host, ChildProcess Process, MembershipClient Client);

/// <summary>Three voters in the network namespace of this process, and ten readers in a namespace each. All replicas use TLS.</summary>
/// <param name="shape">The sources of the readers.</param>
/// <param name="congestionControl">The algorithm of TCP on all slow links.</param>
internal sealed class DistantCluster(Shape shape, string congestionControl) : ProcessCluster([.. VoterHosts.Concat(ReaderHosts).Select(IdOf)])
{
    public const int ClientPort = 7000;

    private const int ReaderCount = 10;
    private const int FirstVoter = 101;
    private const int PeerPort = 7002;
    private const string ClusterId = "distant";

    private static readonly int[] VoterHosts = [.. Enumerable.Range(FirstVoter, 3)];
    private static readonly int[] ReaderHosts = [.. Enumerable.Range(1, ReaderCount)];
    private static readonly string Program = ChildProcess.Built("membership-server");

    public LossyNetwork Network { get; } = new(ReaderCount, areReadersNear: shape == Shape.Chain);

    public List<Server> Voters { get; } = [];

    public List<Server> Readers { get; } = [];

    public IEnumerable<Server> All => Voters.Concat(Readers);

    /// <summary>The leader at the start of the readers.</summary>
    public Server Leader { get; private set; } = null!;

    /// <summary>Starts all replicas, and waits until each reader knows the leader.</summary>
    public async Task StartAsync()
    {
        // Ten processes that start at once would cause an election on a small machine.
        Settings["--election-ms"] = "2000-4000";
        foreach (var host in VoterHosts.Concat(ReaderHosts)) Move(IdOf(host), new(At(host, PeerPort), At(host, PeerPort), At(host, ClientPort)));
        await ChildProcess.RunAsync([Program, "make-certificates", Folder, .. Ids]);
        await ChildProcess.RunAsync("sh", "-ec", SetUp("tun0", VoterHosts));
        Voters.AddRange(VoterHosts.Select(host => StartServer(host, VoterHosts, [Program, "--bootstrap"])));
        var statuses = await WaitForAsync(all => all[0] is { Leader: not null, Version: MembershipState.NewestVersion }, "a leader");
        Leader = Voters.Single(voter => voter.Id == statuses[0].Leader);
        foreach (var host in ReaderHosts)
        {
            (await Leader.Client.AddReaderAsync(IdOf(host), $"{At(host, PeerPort)}")).Require();
            Readers.Add(StartReader(host));
        }

        await WaitForAsync(all => all.All(status => status.Leader is not null), "the readers to find the leader");
    }

    public override async ValueTask DisposeAsync()
    {
        foreach (var server in All) await server.Client.DisposeAsync();
        await base.DisposeAsync();
    }

    private static string IdOf(int host) => host >= FirstVoter ? $"{(char)('a' + host - FirstVoter)}" : $"r{host}";

    private static IPEndPoint At(int host, int port) => new(IPAddress.Parse(LossyNetwork.AddressOf(host)), port);

    private string SetUp(string device, params int[] hosts) => $"""
        {string.Join('\n', hosts.Select(host => $"ip address add {LossyNetwork.AddressOf(host)}/32 dev {device}"))}
        ip link set lo up
        ip link set {device} up
        ip route add {LossyNetwork.AddressOf(0)}/24 dev {device} congctl {congestionControl}
        """;

    private Server StartReader(int host)
    {
        int[] sources = shape == Shape.Star ? [] : [host == 1 ? Leader.Host : shape == Shape.Tree ? 1 : host - 1];
        var script = $"""
            nsenter --target {Environment.ProcessId} --net ip link set tun{host} netns $$
            {SetUp($"tun{host}", host)}
            exec "$@"
            """;
        var preferred = sources.SelectMany(source => new[] { "--reader-sources", IdOf(source) });
        return StartServer(host, [host, .. VoterHosts.Union(sources)], ["unshare", "--net", "sh", "-ec", script, "sh", Program, "--reader", .. preferred]);
    }

    private Server StartServer(int host, int[] known, string[] command)
    {
        var id = IdOf(host);
        Launcher = launch => launch.Run(command);
        Start(
            id, ClusterId, known.Select(IdOf), "--insecure-plaintext",
            "--tls-certificate", $"{Folder}/{id}.pem", "--tls-key", $"{Folder}/{id}.key", "--tls-authority", $"{Folder}/ca.pem");
        var options = ClientOptions(ClusterId, id) with { LearnsReplicas = false, AllowPlaintextTokens = true, AnyOrder = true };
        return new(id, host, ProcessOf(id), Connect(options));
    }
}
