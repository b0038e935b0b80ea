using Membership.Replication.Raft;
using Membership.Replication.Readers;
using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

// Contains the members for readers: every replica serves them, and a reader copies the log instead of taking part in Raft.
internal sealed partial class ReplicaEngine
{
    private readonly ReaderList _readers;
    private Freshness _freshness = null!;

    // Null on a voter.
    private LogPuller? _puller;

    /// <summary>True when this replica is a reader.</summary>
    public bool IsReader => _options.Reader;

    /// <summary>Answers the requests of readers.</summary>
    public EntrySource Source { get; private set; } = null!;

    /// <summary>The number of readers that the state lists.</summary>
    public int ReaderCount => Store.Readers.Length;

    /// <summary>True until a reader has a state that is as new as its addition to the cluster.</summary>
    public bool WaitsForState => IsReader && _folder.Meta!.ListedAt is var listedAt && (listedAt == 0 || Store.AppliedIndex < listedAt);

    /// <inheritdoc cref="MembershipReplica.StateAge"/>
    public TimeSpan? StateAge => !IsReader ? null : _freshness.Age ?? (Store.Summary.ClusterTime is > 0 and var time
        ? TimeSpan.FromMilliseconds(long.Abs(_time.GetUtcNow().ToUnixTimeMilliseconds() - time))
        : null);

    /// <summary>Returns whether the state lists a replica as a reader.</summary>
    public bool IsListedReader(string replicaId) => _readers.Find(replicaId) is not null;

    private async Task OpenReadingAsync(CancellationToken token)
    {
        _freshness = new(_log, _time);
        Source = new(Store, _log, _readers, Scheduler, _catchUp, _freshness, IsReader ? null : new(_freshness, Reads, _log, _time), Reads, DescribeSource, _time);
        if (!IsReader) return;
        var copy = new LogCopy(_folder, _log, _voteGate, _catchUp, _installer);
        await copy.OpenAsync(token);
        _puller = new(_options.ReplicaId, copy, new(_options, _directory), _freshness, _peers, _leaderTracker.Refresh, _time, _logger);
    }

    private PullAnswer? DescribeSource() => Quarantine.IsActive || Fault.Current is not null
        ? null
        : new(PullVerdict.Served) { Term = _puller?.LeaderTerm ?? Term, Leader = LeaderId, Via = _puller?.Via ?? [], MayCompress = _options.Peers.Network is TcpNetwork };

    // The sender of a pointer can be a reader, which is not among the other peers.
    private IEnumerable<PeerClient> SnapshotPeers => _peers.Find(_puller?.Via.FirstOrDefault()) is { } source ? _peers.All.Prepend(source).Distinct() : _peers.All;

    private void JoinAsReader(LogPuller puller)
    {
        // A hundred readers ask the same voters, so each asks less often than a voter does.
        _poller.Add(5 * ClientEndPoints.Period, Clients.CheckAsync);
        Run(_poller.RunAsync);
        Run(_ => CopyAsync(puller.RunAsync));
        Run(_ => CopyAsync(puller.ProbeAsync));
    }

    // The loops of a reader end at a fault, too.
    private async Task CopyAsync(Func<CancellationToken, Task> loop)
    {
        try
        {
            await loop(Stopped);
        }
        catch (ReplicaFaultException e)
        {
            if (e.Fault.Kind == ReplicaFaultKind.Removed) _folder.MarkRemoved();
            Fault.Raise(e.Fault);
        }
        catch (OperationCanceledException) when (Stopped.IsCancellationRequested)
        {
            // The replica is stopping.
        }
    }
}
