using System.Net;
using Membership.Benchmarks.Infrastructure;
using Membership.Replication;
using Membership.Replication.Peers;

namespace Membership.Benchmarks.Replicas;

/// <summary>The settings of one replica.</summary>
/// <param name="Index">Its index in the group, from 0.</param>
/// <param name="Ports">Three ports for each replica: Raft, peers and clients.</param>
/// <param name="Folder">The data folder.</param>
/// <param name="Bootstrap">Whether the replica starts a new cluster.</param>
/// <param name="SnapshotBytes">The size of the log after which a snapshot is taken.</param>
internal sealed record ReplicaPlan(int Index, int[] Ports, string Folder, bool Bootstrap, long SnapshotBytes)
{
    public const string ClusterId = "bench";
    public const string AdminToken = "bench-admin";
    public const int PortsPerReplica = 3;

    public GroupSetup Setup { get; init; } = new();

    /// <summary>The ports at which the replica listens when relays have its Raft port and its peer port; otherwise null.</summary>
    public int[]? BehindRelays { get; init; }

    public static string IdOf(int index) => $"r{index}";

    public int WirePort => Ports[PortsPerReplica * Index + 2];

    public MembershipReplicaOptions ToOptions()
    {
        var options = new MembershipReplicaOptions
        {
            ClusterId = ClusterId,
            ReplicaId = IdOf(Index),
            DataFolder = Folder,
            Bootstrap = Bootstrap,
            SnapshotBytes = SnapshotBytes,
            Tls = Setup.Tls is { } tls ? ReplicaTls.FromPemFiles(tls.CertificateOf(IdOf(Index)), tls.KeyOf(IdOf(Index)), tls.Authority) : null,
            RaftListenEndPoint = BehindRelays is [var raft, _] ? Loopback(raft) : null,
            PeerListenEndPoint = BehindRelays is [_, var peers] ? Loopback(peers) : null,
        };
        for (var i = 0; i < Ports.Length / PortsPerReplica; i++)
            options.Replicas.Add(new(IdOf(i), Loopback(Ports[PortsPerReplica * i]), Loopback(Ports[PortsPerReplica * i + 1])));
        return options;
    }

    public static IPEndPoint Loopback(int port) => new(IPAddress.Loopback, port);
}
