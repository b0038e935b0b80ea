using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Membership.Registry.Tests.Endpoint;

/// <summary>Idle connections that another process holds. The process runs this assembly as a program.</summary>
internal sealed class IdleClients : IDisposable
{
    public const string Argument = "idle-clients";

    private const string Held = "held";
    private const string Ended = "ended";
    private const int AtOnce = 100;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly Process _process;

    private IdleClients(Process process) => _process = process;

    /// <summary>Starts the process, and returns when it holds the given number of connections.</summary>
    public static async Task<IdleClients> StartAsync(IPEndPoint endPoint, int count)
    {
        var host = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
        string[] arguments = ["exec", typeof(IdleClients).Assembly.Location, Argument, $"{endPoint}", count.ToString(CultureInfo.InvariantCulture)];
        var process = Process.Start(new ProcessStartInfo(host, arguments) { RedirectStandardOutput = true, RedirectStandardInput = true })!;
        var clients = new IdleClients(process);
        await clients.ExpectAsync(Held);
        return clients;
    }

    /// <summary>Waits until the server has ended all connections.</summary>
    public Task WaitForEndAsync() => ExpectAsync(Ended);

    /// <summary>Kills the process, which breaks its connections.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        using var limit = new CancellationTokenSource(Limit);
        await _process.WaitForExitAsync(limit.Token);
    }

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    /// <summary>
    /// Runs in the other process. The arguments are an endpoint and a number of connections. The process ends when its standard input is closed.
    /// </summary>
    public static async Task<int> HoldAsync(string[] args)
    {
        var (endPoint, count) = (IPEndPoint.Parse(args[0]), int.Parse(args[1], CultureInfo.InvariantCulture));
        var sockets = new List<Socket>(count);
        while (sockets.Count < count)
            sockets.AddRange(await Task.WhenAll(Enumerable.Range(0, Math.Min(AtOnce, count - sockets.Count)).Select(_ => ConnectAsync(endPoint))));
        Console.WriteLine(Held);
        var ended = Task.WhenAll(sockets.Select(socket => socket.ReceiveAsync(new byte[1])));

        // Console.In blocks even in its asynchronous methods, so another thread reads from it.
        var abandoned = Task.Run(Console.In.ReadLine);
        if (await Task.WhenAny(ended, abandoned) == ended) Console.WriteLine(Ended);
        await abandoned;
        return 0;
    }

    private static async Task<Socket> ConnectAsync(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(endPoint);
        return socket;
    }

    private async Task ExpectAsync(string line)
    {
        using var limit = new CancellationTokenSource(Limit);
        Assert.Equal(line, await _process.StandardOutput.ReadLineAsync(limit.Token));
    }
}
