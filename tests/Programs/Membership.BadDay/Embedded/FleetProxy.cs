using System.Net;
using System.Text.RegularExpressions;

namespace Membership.BadDay.Embedded;

/// <summary>Runs the manual's nginx or Caddy configuration in front of the hosts. It leaves out TLS, whose handshakes would use up the CPUs.</summary>
internal sealed class FleetProxy : IAsyncDisposable
{
    // The test runs in the root of the checkout.
    private const string Page = "src/docs/embed/proxies.md";

    private static readonly Regex TlsLine = new(@"^ *(ssl_|tls).*\n", RegexOptions.Multiline);
    private static readonly Regex NginxHosts = new(@"server 10\.0\.0\.1:8080(.*;)\s*server 10\.0\.0\.2:.*;");

    private readonly IPEndPoint _listener = LoopbackPorts.Take(1)[0];
    private readonly ChildProcess _process;

    // Like each host, the proxy gets its own session, and with it its own share of the CPUs. A starved proxy would keep a storm from reaching the hosts.
    public FleetProxy(string program, Hosts hosts, string folder) =>
        _process = ManualProxy.Start(program, Page, folder, block => Place(block, hosts), $"{_listener.Address}", launcher: "setsid");

    public Uri Address => new($"http://{_listener}/vpn/");

    public async ValueTask DisposeAsync() => await _process.KillAsync();

    private string Place(string block, Hosts hosts) => NginxHosts
        .Replace(TlsLine.Replace(block, ""), found => string.Join(' ', hosts.All.Select(host => $"server {host.Http}{found.Groups[1]}")))
        .Replace("8443 ssl http2", $"{_listener.Port}", StringComparison.Ordinal)
        .Replace("https://10.0.0.1:8081 https://10.0.0.2:8081", string.Join(' ', hosts.All.Select(host => host.Http)), StringComparison.Ordinal)
        .Replace("vpn.example.com:8443", $"http://{_listener}", StringComparison.Ordinal);
}
