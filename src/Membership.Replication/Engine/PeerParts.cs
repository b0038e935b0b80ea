using Membership.Replication.Raft;
using Membership.Replication.Readers;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

/// <summary>The connections to and from other replicas. They exist before the storage, so that other replicas learn that this one is starting.</summary>
internal sealed class PeerParts
{
    private readonly ReplicaContext _context;

    /// <summary>Starts listening.</summary>
    public PeerParts(ReplicaContext context, ReplicaLifetime lifetime, FolderParts files)
    {
        _context = context;
        var (options, time, store) = (context.Options, context.Time, files.Store);
        Self = new(options.ClusterId, options.ReplicaId, files.Folder.Meta?.Incarnation ?? FolderMeta.NewIncarnation())
        {
            Proof = CreateProof(),
            Founding = new(() => store.Summary.FoundingId),
            Releases = new(uint.Min(ReleaseCheck.OldestStateVersion, options.Limits.NewestStateVersion), context.Logger),
        };
        Directory = new(options.Self, options.Replicas, files.Folder.ReplicasFile, context.Logger, time) { WriteFailed = files.FailedWrites.Report };
        Readers = new(store, Directory);
        Channels = new(Directory, options.Tls, Self, options.Peers, time, context.Loggers) { Readers = Readers };
        lifetime.OnClose(Channels.DisposeAsync);
        Exchange = new(Channels, options, time);
        Clients = new(Directory);
        Handshake = new(Self, options.Tls, Directory.FindIdByRaftEndPoint, time);
        Service = new(Self, time);
        lifetime.Closing.Register(Service.Close);
        Server = new(options.PeerListen, Self, Service, options.Tls, options.Peers, context.Loggers.CreateLogger<PeerServer>(), time)
        {
            AcceptsRaft = options.HasOneAddress,
        };
        lifetime.OnClose(Server.DisposeAsync);

        // A Raft request can write to the folder, so it must end before the folder is released.
        lifetime.OnClose(() => RaftListener?.DrainAsync() ?? default);
        Server.Start();
        if (options.Peers.Network is TcpNetwork) WatchNames(lifetime);
    }

    public PeerIdentity Self { get; }

    public ReplicaDirectory Directory { get; }

    public ReaderList Readers { get; }

    /// <summary>The peer channels to the other replicas.</summary>
    public PeerSet Channels { get; }

    public PeerExchange Exchange { get; }

    /// <summary>The addresses at which the replicas serve clients.</summary>
    public ClientEndPoints Clients { get; }

    public RaftHandshake Handshake { get; }

    public PeerService Service { get; }

    public PeerServer Server { get; }

    /// <summary>The last result of <see cref="ListenForRaft"/>; null before the first call.</summary>
    public RaftListener? RaftListener { get; private set; }

    /// <summary>The replicas through which this one copies the log. A voter has none.</summary>
    public SourceChain Sources { get; } = new();

    /// <summary>Returns true when the Raft requests of a replica may be answered.</summary>
    public bool TakesPart(string replicaId) => Directory.IsMember(replicaId) && !Self.Releases!.Refuses(replicaId);

    /// <summary>Returns the replicas from which a snapshot can be fetched.</summary>
    public IReadOnlyList<ISnapshotSource> SourcesOf(SnapshotPointer pointer)
    {
        // The sender of a pointer can be a reader, which is not among the other peers.
        var peers = Channels.Find(Sources.Nearest) is { } source ? Channels.All.Prepend(source).Distinct() : Channels.All;

        // The sender comes first, because it keeps the snapshot file available for this fetch.
        return [.. peers.OrderBy(peer => ReplicaAddress.ToText(peer.Address.EndPoint) != pointer.Sender)];
    }

    /// <summary>Accepts Raft connections until the caller disposes the result.</summary>
    public RaftListener ListenForRaft(Func<RaftConnection, CancellationToken, Task> serve)
    {
        // A replica with one address receives its Raft connections from the peer server.
        var own = Server.AcceptsRaft ? null : _context.Options.Peers.Network.Listen(_context.Options.RaftListen);
        var listener = RaftListener = new(Server.Acceptor, own, Handshake, serve, _context.Time, _context.Loggers.CreateLogger<RaftListener>());
        Server.Raft = listener.ServeAsync;
        return listener;
    }

    private PeerProof? CreateProof()
    {
        var options = _context.Options;
        if (options.PeerKey.IsEmpty) return null;
        var lines = new LogThrottle(LogThrottle.ConnectionPause, _context.Time);
        return new(options.PeerKey, options.OtherPeerKey) { Mismatched = Log };

        void Log(string replicaId)
        {
            if (lines.IsDue(replicaId)) _context.Logger.KeysDiffer(replicaId);
        }
    }

    private void WatchNames(ReplicaLifetime lifetime)
    {
        var lines = new LogThrottle(LogThrottle.ConnectionPause, _context.Time);
        HostConnector.Shared.Troubled += Log;
        lifetime.OnClose(() => HostConnector.Shared.Troubled -= Log);

        void Log(string host, string problem)
        {
            if (lines.IsDue(host)) _context.Logger.NameServerFails(host, problem);
        }
    }
}
