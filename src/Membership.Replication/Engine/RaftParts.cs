using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

/// <summary>
/// The Raft package's cluster, and the parts that decide whether this replica may lead. On a reader, the package only keeps the list of voters. It receives
/// no request and has no timer.
/// </summary>
internal sealed class RaftParts
{
    private readonly PeerParts _peers;

    public RaftParts(ReplicaContext context, ReplicaLifetime lifetime, PeerParts peers, StorageParts storage)
    {
        _peers = peers;
        var (options, time, logger, log) = (context.Options, context.Time, context.Logger, storage.Log);
        peers.Handshake.Called = peers.Self.Founding!.ForeignVoterCalled = log.RequireOwnCluster;
        peers.Handshake.IsMember = peers.Directory.IsMember;
        PackageLogger = new PackageLoggers(context.Loggers, time).CreateLogger<RaftCluster>();
        Cluster = new(options, log, storage.VoteGate, to => Connect(context, to), time.Running(), PackageLogger);
        lifetime.OnClose(Cluster.DisposeAsync);
        storage.Sender.FollowerAdvanced += Cluster.StartRound;
        Progress = new(Cluster, log, peers.Channels, peers.Directory, storage.Installer.TakeProgress);
        storage.Sender.FollowerAdvanced += Progress.OnMoved;
        storage.EntryTransfer.PartDelivered += Progress.OnMoved;
        Elections = new(Cluster, log, options, logger);
        Watch = new(Cluster, Progress, peers.Exchange, Elections, new(Cluster, log, Progress, options, logger), OtherVoters, logger);
        Eligibility = new(Elections);
        Cluster.IsEligible = () => Eligibility.IsEligible;
        DiskWatch = new(log, () => Cluster.Stretch, Eligibility, options, lifetime.Fault, time, logger);
        Clocks = new(Cluster, peers.Channels, peers.Exchange, IsVoter, Eligibility, options, time, logger);
        CatchUp = new(Cluster, storage.Configuration, storage.VoteGate, peers.Directory, peers.Channels, logger);
    }

    public ILogger PackageLogger { get; }

    public ReplicaCluster Cluster { get; }

    public ProgressMonitor Watch { get; }

    public Progress Progress { get; }

    public Elections Elections { get; }

    public ElectionEligibility Eligibility { get; }

    public SlowDiskMonitor DiskWatch { get; }

    public ClockAgreement Clocks { get; }

    public ConfigurationCatchUp CatchUp { get; }

    /// <summary>Returns whether a replica has a vote, as far as this one knows.</summary>
    public bool IsVoter(string replicaId) => Cluster.Members.Any(member => _peers.Directory.FindIdByRaftEndPoint(member.EndPoint) == replicaId);

    /// <summary>Returns the ids of the voters except this replica.</summary>
    public IEnumerable<string> OtherVoters() =>
        Cluster.Members.Where(member => member.IsRemote).Select(member => _peers.Directory.FindIdByRaftEndPoint(member.EndPoint)).OfType<string>();

    private RaftClient Connect(ReplicaContext context, EndPoint to) =>
        new(to, context.Options.Peers.Network, _peers.Handshake, () => Cluster.RequestTimeout, Cluster.Clock, context.Loggers.CreateLogger<RaftClient>());
}
