using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace HostPackages;

/// <summary>A Redis server on a free loopback port.</summary>
internal sealed class Redis : IDisposable
{
    private readonly Process _process;

    public Redis()
    {
        using (var free = new TcpListener(IPAddress.Loopback, 0))
        {
            free.Start();
            Address = $"{free.LocalEndpoint}";
        }

        string[] arguments = ["--bind", "127.0.0.1", "--port", Address.Split(':')[1], "--save", ""];
        _process = Process.Start(new ProcessStartInfo("redis-server", arguments) { RedirectStandardOutput = true })!;
        var log = "";
        while (!log.Contains("Ready to accept connections", StringComparison.Ordinal))
            log += $"\n{_process.StandardOutput.ReadLine() ?? throw new InvalidOperationException($"Redis has exited:{log}")}";
    }

    public string Address { get; }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }
}
