using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Membership.Client;

namespace Membership.BadDay;

/// <summary>Three processes of the sample WebApplication behind a proxy with the manual's block. The files are in the working folder.</summary>
/// <remarks>The script <c>bad-day.sh</c> has made a network namespace for each host.</remarks>
internal sealed class Site : IAsyncDisposable
{
    /// <summary>The memory of a host.</summary>
    public const long HostBytes = 512L << 20;

    public const string Cluster = "web";

    private const string Token = "a-token-that-nobody-guesses";
    private const string Name = "vpn.example.com";
    private const string ProxyAddress = "10.0.0.9";
    private const int Hosts = 3;

    private const string DropAll = """
        table inet lost {
            chain in { type filter hook input priority 0; iifname eth0 drop; }
            chain out { type filter hook output priority 0; oifname eth0 drop; }
        }

        """;

    private static readonly Regex SecondHost = new(@"server 10\.0\.0\.2:.*;|https://10\.0\.0\.2:\d+");

    // The runtime gives the heap three quarters of a container. The manual turns spinning off for replicas that share a machine.
    private static readonly Dictionary<string, string> Container = new()
    {
        ["DOTNET_GCHeapHardLimit"] = $"{HostBytes / 4 * 3:x}",
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
    };

    private readonly string _application;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        DefaultRequestHeaders = { Host = Name },
        Timeout = TimeSpan.FromSeconds(20),
    };

    private readonly ChildProcess[] _hosts = new ChildProcess[Hosts];
    private readonly X509Certificate2 _certificate = CreateCertificate();
    private readonly ChildProcess _proxy;

    public Site(string application, string proxy, string page)
    {
        _application = application;
        File.WriteAllBytes("secret", RandomNumberGenerator.GetBytes(32));
        File.WriteAllText("tokens", Token);
        foreach (var file in Directory.GetFiles(application, "appsettings*.json")) File.Copy(file, Path.GetFileName(file));
        File.WriteAllText("chain.pem", _certificate.ExportCertificatePem());
        File.WriteAllText("authority.pem", _certificate.ExportCertificatePem());
        File.WriteAllText("key.pem", _certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        File.WriteAllText("lost.nft", DropAll);
        _proxy = ManualProxy.Start(proxy, page, Environment.CurrentDirectory, AddThirdHost, ProxyAddress);
        for (var host = 0; host < _hosts.Length; host++) Start(host);
    }

    public static Uri Address { get; } = new($"https://{Name}:8443/vpn/");

    public MembershipClient Admin { get; } = new(
        new()
        {
            Cluster = Cluster,
            Replicas = [new(AddressOf(0), 7001), new(AddressOf(1), 7001), new(AddressOf(2), 7001)],
            RequestLimit = TimeSpan.FromMinutes(1),
            AllowPlaintextTokens = true,
        },
        ClientIdentity.AdminToken(Token));

    /// <summary>The host whose packets are dropped; null for none.</summary>
    public int? SilentHost { get; private set; }

    /// <summary>The lines of all hosts that report a lack of memory or a crash.</summary>
    public static IEnumerable<string> Failures => Directory.GetFiles(".", "host*.log").SelectMany(File.ReadLines)
        .Where(line => line.Contains("OutOfMemory", StringComparison.Ordinal) || line.Contains("Unhandled exception", StringComparison.Ordinal));

    /// <summary>Returns the connections of one machine.</summary>
    public SocketsHttpHandler Connect() => new()
    {
        UseProxy = false,
        ConnectCallback = ConnectToProxyAsync,
        SslOptions = { CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, CustomTrustStore = { _certificate },
            RevocationMode = X509RevocationMode.NoCheck } },
    };

    public async Task WaitUntilHealthyAsync()
    {
        for (var (host, clock) = (0, Stopwatch.StartNew()); host < _hosts.Length; await Task.Delay(200))
        {
            if (clock.Elapsed > TimeSpan.FromMinutes(2) || _hosts[host].HasExited)
                throw new InvalidOperationException($"Host {host} does not serve:\n{_hosts[host].Log}");
            if (_proxy.HasExited) throw new InvalidOperationException($"The proxy has ended:\n{_proxy.Log}");
            if (await TryGetAsync(host, "health") is not null) host++;
        }
    }

    /// <summary>Ends a host, and starts it again after a pause.</summary>
    public async Task RestartAsync(int host, bool isKilled, TimeSpan pause)
    {
        if (isKilled) await _hosts[host].KillAsync();
        else await _hosts[host].DisposeAsync();
        await Task.Delay(pause);
        Start(host);
        await WaitUntilHealthyAsync();
    }

    /// <summary>Drops all packets from and to a host, so that none of its connections is closed.</summary>
    public Task SilenceAsync(int host)
    {
        SilentHost = host;
        return ChildProcess.RunAsync([.. On(host), "nft", "-f", "lost.nft"]);
    }

    public async Task EndSilenceAsync()
    {
        await ChildProcess.RunAsync([.. On(SilentHost!.Value), "nft", "delete", "table", "inet", "lost"]);
        SilentHost = null;
        await WaitUntilHealthyAsync();
    }

    public async Task<int> FindLeaderAsync() => (await Admin.GetStatusAsync()).Require().Leader is [var letter] ? letter - 'a' : 0;

    /// <summary>Returns the resident memory of the largest host, and the size of the state with its sessions. Both are 0 for hosts that are down.</summary>
    public async Task<(long Memory, long State)> MeasureAsync()
    {
        var lines = (await TryGetAsync(SilentHost == 0 ? 1 : 0, "metrics"))?.Split('\n') ?? [];
        var sizes = lines.Where(line => line.StartsWith("membership_state_size", StringComparison.Ordinal)
            || line.StartsWith("membership_outcomes_size", StringComparison.Ordinal));
        return (_hosts.Max(MemoryOf), sizes.Sum(line => (long)double.Parse(line[(line.LastIndexOf('}') + 2)..].Split(' ')[0], CultureInfo.InvariantCulture)));
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await Task.WhenAll(_hosts.Append(_proxy).Select(process => process.KillAsync()));
        _http.Dispose();
        _certificate.Dispose();
    }

    private static string AddressOf(int host) => $"10.0.0.{host + 1}";

    private static string[] On(int host) => ["ip", "netns", "exec", $"host{host}"];

    // The page has two hosts, but a cluster needs three to survive the loss of one.
    private static string AddThirdHost(string block) =>
        SecondHost.Replace(block, second => $"{second.Value} {second.Value.Replace(AddressOf(1), AddressOf(2), StringComparison.Ordinal)}");

    private static async ValueTask<Stream> ConnectToProxyAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(ProxyAddress), context.DnsEndPoint.Port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static IEnumerable<string> SettingsOf(int host) =>
    [
        $"--environment={(char)('a' + host)}", "--Urls=http://0.0.0.0:8080;https://0.0.0.0:8081", $"--Proxy={ProxyAddress}",
        "--Kestrel:Certificates:Default:Path=chain.pem", "--Kestrel:Certificates:Default:KeyPath=key.pem",
        $"--AllowedHosts={Name};localhost", $"--Signatures:Hosts:0={Name}", "--Webhook=http://localhost:8080/received",
        $"--Registry:EndPoint={AddressOf(host)}:7001", "--Registry:InsecurePlaintext=true", "--Membership:AllowPlaintextBeyondLoopback=true",
        .. Enumerable.Range(0, Hosts).Select(other => $"--Membership:Replicas:{other}:Raft={AddressOf(other)}:7002"),
        .. Enumerable.Range(0, Hosts).Select(other => $"--Membership:Replicas:{other}:Peer={AddressOf(other)}:7003"),
    ];

    private static long MemoryOf(ChildProcess host)
    {
        try
        {
            using var process = Process.GetProcessById(host.Id);
            return process.WorkingSet64;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            return 0;
        }
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest("CN=bad day", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddDnsName(Name);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    private void Start(int host) => _hosts[host] = ChildProcess.Start(
        [.. On(host), Path.Combine(_application, "WebApplication"), .. SettingsOf(host)], Container, $"host{host}.log");

    private async Task<string?> TryGetAsync(int host, string path)
    {
        try
        {
            return await _http.GetStringAsync(new Uri($"http://{AddressOf(host)}:8080/{path}"));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }
}
