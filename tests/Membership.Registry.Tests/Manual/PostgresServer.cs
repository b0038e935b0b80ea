using System.Net;
using Npgsql;

namespace Membership.Registry.Tests.Manual;

/// <summary>A PostgreSQL server with its default timeouts, on loopback and in a temporary folder.</summary>
internal sealed class PostgresServer : IAsyncDisposable
{
    // The shell stops the server when its input ends, so the server does not outlive a killed test.
    private const string Wrapper = "\"$@\" </dev/null & while read -r _; do :; done; kill -QUIT $!; wait";

    // PostgreSQL refuses to run as root.
    private const string Nobody = "65534";

    private static readonly string[] Account =
        Environment.IsPrivilegedProcess ? ["setpriv", $"--reuid={Nobody}", $"--regid={Nobody}", "--clear-groups", "env", "--chdir=/"] : [];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-postgres-");
    private ChildProcess? _server;

    public IPEndPoint EndPoint { get; } = LoopbackPorts.Take(1)[0];

    public string Log => _server?.Log ?? "";

    /// <summary>Returns a server that has its address, but does not run yet.</summary>
    public static PostgresServer Stopped() => new();

    public static string SourceAt(IPEndPoint server) =>
        $"Host={server.Address};Port={server.Port};Username=registry;Database=postgres;SSL Mode=Disable;GSS Encryption Mode=Disable";

    public async Task StartAsync()
    {
        var data = _folder.FullName;
        if (Account.Length > 0) await ChildProcess.RunAsync("chown", Nobody, data);
        await ChildProcess.RunAsync([.. Account, PathOf("initdb"), "-D", data, "-U", "registry", "--auth=trust", "--no-sync", "--locale=C"]);
        string[] server = [.. Account, PathOf("postgres"), "-D", data, "-h", $"{EndPoint.Address}", "-p", $"{EndPoint.Port}", "-k", "", "-F"];
        _server = ChildProcess.Start(["sh", "-c", Wrapper, "sh", .. server], endsWithInput: true);
        await Wait.UntilAsync(() => Log.Contains("ready to accept connections", StringComparison.Ordinal), "PostgreSQL to start");
    }

    /// <summary>Returns a connection that is not open yet.</summary>
    public NpgsqlConnection NewConnection() => new(SourceAt(EndPoint) + ";Pooling=false");

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private static string PathOf(string program) => Path.Combine(Needs.FindPostgres()!, program);
}
