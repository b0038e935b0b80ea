using Membership.Replication.Readers;
using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

/// <summary>The parts of a reader. A reader copies the log from another replica instead of taking part in Raft.</summary>
internal sealed class ReaderParts : IRoleParts
{
    // A hundred readers ask the same voters, so each asks the followers only after this pause.
    private static readonly TimeSpan FollowerPause = TimeSpan.FromSeconds(10);

    private readonly CommonParts _common;
    private readonly Freshness _freshness;
    private readonly LogCopy _copy;
    private readonly LogPuller _puller;
    private readonly Dictionary<string, Deadline> _pauses = [];

    public ReaderParts(CommonParts common)
    {
        var (context, _, files, peers, storage, raft) = _common = common;
        var (options, time, log) = (context.Options, context.Time, storage.Log);
        Requests = new(common, () => LeaderId, () => peers.Directory.Find(LeaderId)?.RaftEndPoint);
        _freshness = new(log, time);
        _copy = new(files.Folder, log, storage.VoteGate, raft.CatchUp, storage.Installer, files.FailedWrites);
        _puller = new(options.ReplicaId, _copy, new(options, peers.Directory), peers.Sources, _freshness, peers.Channels, Requests.Leader.Refresh, time, context.Logger);
        Source = new(
            files.Store, log, peers.Readers, storage.Scheduler, raft.CatchUp, _freshness, confirmation: null, Requests.Reads,
            () => common.DescribeSource(_puller.LeaderTerm, LeaderId), time);
    }

    /// <inheritdoc/>
    public RequestParts Requests { get; }

    /// <inheritdoc/>
    public EntrySource Source { get; }

    /// <inheritdoc/>
    public ReplicaRole Role => ReplicaRole.Reader;

    /// <inheritdoc/>
    public string? LeaderId => _puller.Leader;

    /// <inheritdoc/>
    public bool HasLeader => LeaderId is not null;

    /// <summary>True until the reader has a state that is as new as its addition to the cluster.</summary>
    public bool IsWaiting => _common.Files.Folder.Meta!.ListedAt is var listedAt && (listedAt == 0 || _common.Files.Store.AppliedIndex < listedAt);

    /// <inheritdoc/>
    public MissingVote? MissingVote => null;

    /// <inheritdoc/>
    public TimeSpan? StateAge => _freshness.Age ?? (_common.Files.Store.Summary.ClusterTime is > 0 and var time
        ? TimeSpan.FromMilliseconds(long.Abs(_common.Context.Time.GetUtcNow().ToUnixTimeMilliseconds() - time))
        : null);

    /// <inheritdoc cref="LogCopy.OpenAsync"/>
    public Task JoinAsync(CancellationToken token) => _copy.OpenAsync(token);

    /// <inheritdoc/>
    public void StartAsking()
    {
        var (lifetime, peers) = (_common.Lifetime, _common.Peers);

        lifetime.Run(stop => peers.Exchange.RunAsync(QuestionFor, stop));
        lifetime.Run(stop => _common.Raft.Watch.RunAsync(() => LeaderId, stop));
        lifetime.Run(_ => CopyAsync(_puller.RunAsync));
        lifetime.Run(_ => CopyAsync(_puller.ProbeAsync));
    }

    private PeerQuestion? QuestionFor(string replicaId)
    {
        if (replicaId != LeaderId && (_common.Peers.Directory.IsFormer(replicaId) || !_pauses.GetValueOrDefault(replicaId).IsOver)) return null;
        _pauses[replicaId] = Deadline.After(FollowerPause, _common.Context.Time.Running());
        return new();
    }

    // The loops of a reader end at a fault, too.
    private async Task CopyAsync(Func<CancellationToken, Task> loop)
    {
        var lifetime = _common.Lifetime;
        try
        {
            await loop(lifetime.Stopped).ConfigureAwait(false);
        }
        catch (ReplicaFaultException e)
        {
            if (e.Fault.Kind == ReplicaFaultKind.Removed) _common.Files.Folder.MarkRemoved();
            lifetime.Fault.Raise(e.Fault);
        }
        catch (OperationCanceledException) when (lifetime.Stopped.IsCancellationRequested)
        {
            // The replica is stopping.
        }
    }
}
