using System.Net;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Peers;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Cluster.Tests.Transport;

/// <summary>A server on loopback and its clients.</summary>
internal sealed class PeerPair : IAsyncDisposable
{
    public static readonly PeerIdentity ServerIdentity = new("alpha", "r1", 11);
    public static readonly PeerIdentity ClientIdentity = new("alpha", "r2", 22);

    private readonly List<IAsyncDisposable> _owned = [];
    private readonly PeerOptions _options;
    private readonly PeerIdentity _identity;

    public PeerPair(PeerOptions? options = null, ReplicaTls? tls = null, IPEndPoint? endPoint = null, PeerIdentity? identity = null, TimeProvider? time = null)
    {
        _options = (options ?? Patient) with { ConnectTimeout = Deadline, CallTimeout = Deadline };

        // A server with a clock of the test keeps the usual limit of handshakes.
        if (time is null) options = _options.HandshakeTimeout < Deadline ? _options with { HandshakeTimeout = Deadline } : _options;
        _identity = identity ?? ServerIdentity;
        Server = new(endPoint ?? new(IPAddress.Loopback, 0), _identity, Service, tls, options, ServerLog, time);
        Server.Start();
    }

    public static TimeSpan Deadline { get; } = Wait.Limit;

    /// <summary>Options whose time limits only end a test that has failed.</summary>
    public static PeerOptions Patient { get; } = new() { ConnectTimeout = Deadline, HandshakeTimeout = Deadline, CallTimeout = Deadline };

    public ScriptedService Service { get; } = new();

    public LineLogger ServerLog { get; } = new();

    public PeerServer Server { get; }

    public PeerAddress Address => new(_identity.ReplicaId, Server.EndPoint);

    public PeerClient NewClient(PeerIdentity? identity = null, ReplicaTls? tls = null, TimeProvider? time = null)
    {
        var client = new PeerClient(Address, identity ?? ClientIdentity, tls, _options, time);
        _owned.Add(client);
        return client;
    }

    /// <summary>Returns proposals that the service answers with these revisions.</summary>
    public static ReadOnlyMemory<byte>[] Batch(params ulong[] revisions) =>
        [.. revisions.Select(r => (ReadOnlyMemory<byte>)BitConverter.GetBytes(r))];

    public async ValueTask DisposeAsync()
    {
        foreach (var owned in _owned) await owned.DisposeAsync();
        await Server.DisposeAsync();
    }
}
