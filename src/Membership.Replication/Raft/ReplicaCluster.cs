using System.Diagnostics;
using System.Net;
using System.Reflection;
using System.Runtime.CompilerServices;
using DotNext.Diagnostics;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Membership.Replication.Raft;

/// <summary>The Raft package's cluster object, with access to the timeouts that the package keeps private.</summary>
/// <remarks>
/// The package reads its timeouts from the options once. This class changes the package's private fields, so that all timeouts can grow and shrink together
/// while the replica runs. Another version of the package may have other fields. The tests in <c>RaftPackage</c> fail in that case.
/// </remarks>
internal sealed class ReplicaCluster : RaftCluster
{
    private const int FirstRoundsMax = 8;
    private static readonly FieldInfo ServerField = typeof(RaftCluster).GetField("server", BindingFlags.Instance | BindingFlags.NonPublic)!;

    private readonly TimeSpan _usualRequestTimeout;
    private volatile int _stretch = 1;

    /// <summary>Creates the cluster object without starting it.</summary>
    public ReplicaCluster(NodeConfiguration configuration)
        : base(configuration) => LeaderChanged += (cluster, leader) =>
    {
        if (leader is { IsRemote: false }) _ = ForceFirstRoundsAsync();
    };

    /// <summary>The clock of the package, which cannot be replaced. A wait that must fit the package's timers uses it, too.</summary>
    public static TimeProvider Clock => TimeProvider.System;

    /// <summary>Cancelled when this leadership ends, and while this replica does not lead.</summary>
    /// <remarks>The package's own property throws after the log has failed.</remarks>
    public CancellationToken Leadership
    {
        get
        {
            try
            {
                return LeadershipToken;
            }
            catch (UnreachableException)
            {
                return new CancellationToken(canceled: true);
            }
        }
    }

    /// <summary>True while this replica leads, as far as it knows, and its first entry is committed.</summary>
    public bool IsLeading => !Leadership.IsCancellationRequested;

    /// <summary>The Raft address of the leader, as far as this replica knows.</summary>
    public EndPoint? LeaderEndPoint => Leader?.EndPoint;

    /// <summary>
    /// The Raft address of the leader. Unlike <see cref="LeaderEndPoint"/>, it is null when the package still names this replica although this replica no
    /// longer leads. The package corrects its own value only at the next election.
    /// </summary>
    public EndPoint? PresentLeader => Leader is { } leader && (leader.IsRemote || IsLeading) ? leader.EndPoint : null;

    public bool IsVoter => Members.Any(member => !member.IsRemote);

    /// <summary>The request timeout of the options. <see cref="Stretch"/> works only after this property was set.</summary>
    public TimeSpan UsualRequestTimeout
    {
        get => _usualRequestTimeout;
        init
        {
            _usualRequestTimeout = value;
            RandomOf(this) = new StretchedElectionTimeout(this);
            MemberAdded += (_, added) => RequestTimeoutOf(added.Member) = RequestTimeout;
        }
    }

    /// <summary>The factor by which the configured election and request timeouts are multiplied. The heartbeat interval does not change.</summary>
    public int Stretch
    {
        get => _stretch;
        set
        {
            _stretch = value;
            foreach (var member in Members) RequestTimeoutOf(member) = RequestTimeout;

            // The server of this replica waits for the rest of a request for at most this time. So a leader that stops in the middle of a request does not
            // block this replica for longer.
            if (ServerField.GetValue(this) is { } server) server.GetType().GetProperty("ReceiveTimeout")!.SetValue(server, RequestTimeout);
        }
    }

    public TimeSpan RequestTimeout => _stretch * _usualRequestTimeout;

    /// <summary>The time since the last message of the leader or, on the leader, since a majority answered.</summary>
    public TimeSpan Silence => Timestamp.VolatileRead(in LastLeaderMessageOf(this)).Elapsed;

    /// <summary>
    /// The time in ms after the leader's last message during which this replica grants no vote. Its own election timer starts with the same value.
    /// </summary>
    public ref int ElectionTimeoutMs => ref ElectionTimeoutOf(this);

    /// <summary>True when the last request to a member failed and no message from that member has arrived since.</summary>
    public bool IsGone(EndPoint member) =>
        Members.Any(other => other.IsRemote && other.Status == ClusterMemberStatus.Unavailable && other.EndPoint.Equals(member));

    /// <summary>Sends a request to every follower now, and waits for the answers. Returns false when the leadership has ended.</summary>
    /// <remarks>A read can wait for the same round. If this call were cancelled, the package would end the wait of that read without a majority.</remarks>
    public async Task<bool> ForceRoundAsync()
    {
        try
        {
            await ForceReplicationAsync(CancellationToken.None);
            return true;
        }
        catch (Exception e) when (e is NotLeaderException or OperationCanceledException or ObjectDisposedException or UnreachableException)
        {
            return false;
        }
    }

    /// <summary>Gives up leadership. Returns false when this replica does not lead.</summary>
    public async Task<bool> StepDownAsync(CancellationToken token) => await ResignAsync(token);

    /// <summary>
    /// Lets this replica vote as if its election timeout had passed. The election timer of this replica continues. A message of the leader that arrives at
    /// the same moment takes precedence.
    /// </summary>
    public void EndElectionTimeout()
    {
        ref var lastMessage = ref Unsafe.As<Timestamp, long>(ref LastLeaderMessageOf(this));
        var seen = Volatile.Read(ref lastMessage);
        var timeout = ElectionTimeoutMs * Clock.TimestampFrequency / 1_000;
        if (Clock.GetTimestamp() - seen < timeout) Interlocked.CompareExchange(ref lastMessage, seen - timeout, seen);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "electionTimeout")]
    private static extern ref int ElectionTimeoutOf(RaftCluster<RaftClusterMember> cluster);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "random")]
    private static extern ref Random RandomOf(RaftCluster<RaftClusterMember> cluster);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "lastUpdated")]
    private static extern ref Timestamp LastLeaderMessageOf(RaftCluster<RaftClusterMember> cluster);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "requestTimeout")]
    private static extern ref TimeSpan RequestTimeoutOf(RaftClusterMember member);

    // In its first replication rounds, a new leader finds out which entries each follower has. This method starts these rounds at once, because each of
    // them would otherwise wait for the next heartbeat.
    private async Task ForceFirstRoundsAsync()
    {
        for (var round = 0; round < FirstRoundsMax && !IsLeading; round++)
        {
            if (!await ForceRoundAsync()) return;
        }
    }

    // The package draws a new election timeout from this generator before each wait.
    private sealed class StretchedElectionTimeout(ReplicaCluster cluster) : Random
    {
        public override int Next(int minValue, int maxValue) => cluster.Stretch * Shared.Next(minValue, maxValue);
    }
}
