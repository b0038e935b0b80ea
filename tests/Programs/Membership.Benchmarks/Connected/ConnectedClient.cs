using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace Membership.Benchmarks.Connected;

/// <summary>One client of a connected fleet, with its own address, TLS connection, lease and watch. Thread-safe.</summary>
/// <param name="index">The client's number in the fleet.</param>
/// <param name="certificate">The client's certificate; null for none.</param>
internal abstract class ConnectedClient(int index, SslStreamCertificateContext? certificate)
{
    /// <summary>The number of clients that see one another.</summary>
    public const int GroupSize = 20;

    /// <summary>Both systems renew after a third of this time.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMinutes(15);

    // The mean time after which a client publishes another endpoint, as a laptop that moves does.
    private static readonly TimeSpan MoveInterval = TimeSpan.FromHours(1);

    // The clients must cost less than the servers, so they skip the check of the chain. The handshake is the same for a server.
    private static readonly X509ChainPolicy Unchecked = new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true,
    };

    private int _connections;
    private int _handshakes;
    private (int Peers, long At) _change;

    public int Group => index / GroupSize;

    public bool IsCurrent { get; private set; }

    /// <summary>The time at which the client last became current. All processes share this clock.</summary>
    public long CurrentAt { get; private set; }

    /// <summary>The port of the server that has the client's watch.</summary>
    public int Port { get; protected set; }

    /// <summary>The port of the server at which the client last stopped being current.</summary>
    public int LostPort { get; private set; }

    /// <summary>The connections that a server's kernel has accepted.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>The connections for which a server has shown its certificate.</summary>
    public int Handshakes => Volatile.Read(ref _handshakes);

    /// <summary>Returns the time since which the client has had this number of peers; null if it has another.</summary>
    public long? HasPeersSince(int peers) => _change.Peers == peers ? _change.At : null;

    protected static string NewEndpoint() => $"192.0.2.1:{Random.Shared.Next(10_000, 60_000)}";

    /// <summary>Returns at the next move. The intervals are exponential, so the fleet's rate is steady from the start.</summary>
    protected static Task WaitForMoveAsync() => Task.Delay(MoveInterval * -Math.Log(1 - Random.Shared.NextDouble()));

    protected void Report(bool isCurrent, int peers)
    {
        var now = Stopwatch.GetTimestamp();
        if (isCurrent && !IsCurrent) CurrentAt = now;
        if (!isCurrent && IsCurrent) LostPort = Port;
        IsCurrent = isCurrent;
        if (peers == _change.Peers) return;
        _change.At = now;
        Volatile.Write(ref _change.Peers, peers);
    }

    protected async ValueTask<Stream> ConnectAsync(int port, SslApplicationProtocol protocol, CancellationToken cancel)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // Each client has its own address, so the default limits per address apply as they would to a real fleet.
            socket.Bind(new IPEndPoint(new IPAddress([127, (byte)(1 + (index >> 14)), (byte)(index >> 7 & 127), (byte)(1 + (index & 127))]), 0));
            await socket.ConnectAsync(IPAddress.Loopback, port, cancel);
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));

            // A name of its own keeps each connection from resuming another one's session.
            await stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = $"{index}-{Interlocked.Increment(ref _connections)}.test",
                    ApplicationProtocols = [protocol],
                    ClientCertificateContext = certificate,
                    CertificateChainPolicy = Unchecked,
                    RemoteCertificateValidationCallback = static (_, shown, _, _) => shown is not null,
                },
                cancel);
            Interlocked.Increment(ref _handshakes);
            return stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
