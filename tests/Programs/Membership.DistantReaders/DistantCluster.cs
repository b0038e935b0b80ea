using System.Diagnostics;
using System.Security.Cryptography;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.State;
using ThreeNodeCluster;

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

/// <summary>Three voters in the network namespace of this process, and ten readers in a namespace each. All replicas use TLS.</summary>
/// <param name="shape">The sources of the readers.</param>
/// <param name="congestionControl">The algorithm of TCP on all slow links.</param>
internal sealed class DistantCluster(Shape shape, string congestionControl) : IAsyncDisposable
{
    private const int ReaderCount = 10;
    private const int FirstVoter = 101;
    private const string ClusterId = "distant";

    private static readonly int[] VoterHosts = [.. Enumerable.Range(FirstVoter, 3)];
    private static readonly int[] ReaderHosts = [.. Enumerable.Range(1, ReaderCount)];
    private static readonly string Program = Path.Combine(AppContext.BaseDirectory, "membership-server");

    private readonly string _folder = Directory.CreateTempSubdirectory("membership-distant-").FullName;
    private readonly string _token = RandomNumberGenerator.GetHexString(32);

    public LossyNetwork Network { get; } = new(ReaderCount, areReadersNear: shape == Shape.Chain);

    public List<Server> Voters { get; } = [];

    public List<Server> Readers { get; } = [];

    public IEnumerable<Server> All => Voters.Concat(Readers);

    /// <summary>The leader at the start of the readers.</summary>
    public Server Leader { get; private set; } = null!;

    /// <summary>Starts all replicas, and waits until each reader knows the leader.</summary>
    public async Task StartAsync()
    {
        await File.WriteAllBytesAsync(PathOf("secret"), RandomNumberGenerator.GetBytes(32));
        await File.WriteAllTextAsync(PathOf("tokens"), _token + "\n");
        await RunAsync(Program, ["make-certificates", _folder, .. VoterHosts.Concat(ReaderHosts).Select(IdOf)]);
        await RunAsync("sh", "-ec", SetUp("tun0", VoterHosts));
        Voters.AddRange(VoterHosts.Select(host => Start(host, VoterHosts, [Program, "--bootstrap"])));
        var status = await Voters[0].WaitForAsync("find a leader", status => status is { Leader: not null, Version: MembershipState.NewestVersion });
        Leader = Voters.Single(voter => voter.Id == status.Leader);
        foreach (var host in ReaderHosts)
        {
            (await Leader.Client.AddReaderAsync(IdOf(host), PeerAddressOf(host))).Require();
            Readers.Add(StartReader(host));
        }

        foreach (var reader in Readers) await reader.WaitForAsync("find the leader", status => status.Leader is not null);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in All) await server.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static string IdOf(int host) => host >= FirstVoter ? $"{(char)('a' + host - FirstVoter)}" : $"r{host}";

    private static string PeerAddressOf(int host) => $"{LossyNetwork.AddressOf(host)}:{Server.PeerPort}";

    private static async Task RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true })!;
        await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new InvalidOperationException($"{program} has ended with {process.ExitCode}.");
    }

    private string PathOf(string name) => Path.Combine(_folder, name);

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
        string[] command = ["unshare", "--net", "sh", "-ec", script, "sh", Program, "--reader", .. sources.SelectMany(source => new[] { "--reader-sources", IdOf(source) })];
        return Start(host, [host, .. VoterHosts.Union(sources)], command);
    }

    private Server Start(int host, int[] known, string[] command)
    {
        var (id, address) = (IdOf(host), LossyNetwork.AddressOf(host));
        string[] arguments =
        [
            .. command[1..], "--id", id, "--cluster", ClusterId, "--data", PathOf(id), "--replicas", string.Join(',', known.Select(one => $"{IdOf(one)}={PeerAddressOf(one)}")),
            "--secret-file", PathOf("secret"), "--admin-tokens-file", PathOf("tokens"), "--listen-wire", $"{address}:{Server.ClientPort}", "--insecure-plaintext",
            "--tls-certificate", PathOf($"{id}.pem"), "--tls-key", PathOf($"{id}.key"), "--tls-authority", PathOf("ca.pem"),

            // Ten processes that start at once would cause an election on a small machine.
            "--election-ms", "2000-4000",
        ];
        var options = new MembershipClientOptions
        {
            Cluster = ClusterId, Replicas = [new(address, Server.ClientPort)], LearnsReplicas = false, AllowPlaintextTokens = true, AnyOrder = true,
        };
        return new(id, host, ReplicaProcess.Start(id, PathOf(id), arguments, command[0]), new(options, ClientIdentity.AdminToken(_token)));
    }
}
