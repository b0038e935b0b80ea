using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;

namespace Membership.BadDay;

/// <summary>Three processes of the sample WebApplication behind nginx, which ends TLS. The files are in the working folder.</summary>
internal sealed class Site : IAsyncDisposable
{
    /// <summary>The memory of a host.</summary>
    public const long HostBytes = 512L << 20;

    public const string Cluster = "web";

    private const string Token = "a-token-that-nobody-guesses";

    // The runtime gives the heap three quarters of a container. The manual turns spinning off for replicas that share a machine.
    private static readonly Dictionary<string, string> Container = new()
    {
        ["DOTNET_GCHeapHardLimit"] = $"{HostBytes / 4 * 3:x}",
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
    };

    private readonly string _application;
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(20) };
    private readonly ChildProcess[] _hosts = new ChildProcess[3];
    private readonly X509Certificate2 _certificate = CreateCertificate();
    private readonly ChildProcess _proxy;

    public Site(string application)
    {
        _application = application;
        File.WriteAllBytes("secret", RandomNumberGenerator.GetBytes(32));
        File.WriteAllText("tokens", Token);
        foreach (var file in Directory.GetFiles(application, "appsettings*.json")) File.Copy(file, Path.GetFileName(file));
        File.WriteAllText("site.pem", $"{_certificate.ExportCertificatePem()}\n{_certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");

        // Without multi_accept, a busy nginx takes one new connection in each pass over all its streams.
        File.WriteAllText("nginx.conf", """
            daemon off; master_process off; pid nginx.pid; error_log nginx.log warn; events { worker_connections 16000; multi_accept on; }
            http {
                access_log off; client_body_temp_path t1; proxy_temp_path t2; fastcgi_temp_path t3; uwsgi_temp_path t4; scgi_temp_path t5;
                upstream registry { server 127.0.0.1:23100; server 127.0.0.1:23110; server 127.0.0.1:23120; }
                server {
                    listen 127.0.0.1:8443 ssl http2 backlog=4096; ssl_certificate site.pem; ssl_certificate_key site.pem;
                    location / { proxy_pass http://registry; proxy_set_header Host $http_host; }
                }
            }
            """);
        _proxy = ChildProcess.Start(["nginx", "-p", Environment.CurrentDirectory, "-c", "nginx.conf"], logFile: "proxy.log");
        for (var host = 0; host < _hosts.Length; host++) Start(host);
    }

    public static Uri Address { get; } = new("https://127.0.0.1:8443/");

    public MembershipClient Admin { get; } = new(
        new() { Cluster = Cluster, Replicas = [new("127.0.0.1", 23101), new("127.0.0.1", 23111), new("127.0.0.1", 23121)],
            RequestLimit = TimeSpan.FromMinutes(1) },
        ClientIdentity.AdminToken(Token));

    /// <summary>The lines of all hosts that report a lack of memory or a crash.</summary>
    public static IEnumerable<string> Failures => Directory.GetFiles(".", "host*.log").SelectMany(File.ReadLines)
        .Where(line => line.Contains("OutOfMemory", StringComparison.Ordinal) || line.Contains("Unhandled exception", StringComparison.Ordinal));

    /// <summary>Returns the connections of one machine.</summary>
    public SocketsHttpHandler Connect() => new()
    {
        UseProxy = false,
        SslOptions = { CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, CustomTrustStore = { _certificate },
            RevocationMode = X509RevocationMode.NoCheck } },
    };

    public async Task WaitUntilHealthyAsync()
    {
        for (var (host, clock) = (0, Stopwatch.StartNew()); host < _hosts.Length; await Task.Delay(200))
        {
            if (clock.Elapsed > TimeSpan.FromMinutes(2) || _hosts[host].HasExited)
                throw new InvalidOperationException($"Host {host} does not serve:\n{_hosts[host].Log}");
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

    public async Task<int> FindLeaderAsync() => (await Admin.GetStatusAsync()).Require().Leader is [var letter] ? letter - 'a' : 0;

    /// <summary>Returns the resident memory of the largest host, and the size of the state with its sessions. Both are 0 for hosts that are down.</summary>
    public async Task<(long Memory, long State)> MeasureAsync()
    {
        var lines = (await TryGetAsync(0, "metrics"))?.Split('\n') ?? [];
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
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    private void Start(int host) => _hosts[host] = ChildProcess.Start(
        ["dotnet", Path.Combine(_application, "WebApplication.dll"), "--environment", $"{(char)('a' + host)}"], Container, $"host{host}.log");

    private async Task<string?> TryGetAsync(int host, string path)
    {
        try
        {
            return await _http.GetStringAsync(new Uri($"http://127.0.0.1:231{host}0/{path}"));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }
}
