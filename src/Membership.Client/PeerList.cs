using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Membership.Queries;

namespace Membership.Client;

/// <summary>Keeps the current peers of one node, until it is disposed or the node's access ends.</summary>
/// <remarks>While no replica answers, the object keeps the last list and tries again. When the access ends, the list becomes empty. Thread-safe.</remarks>
public sealed class PeerList : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;
    private volatile Stage _stage = new(ImmutableSortedDictionary<NodeId, Peer>.Empty, Revision: 0);

    private PeerList(IMembership membership, PeerSelection selection, out Task first)
    {
        first = _stage.Next.Task;
        _following = FollowAsync(membership, selection);
    }

    /// <summary>The peers by id.</summary>
    public ImmutableSortedDictionary<NodeId, Peer> Current => _stage.Peers;

    /// <summary>The revision of the last update of <see cref="Current"/>.</summary>
    public ulong Revision => _stage.Revision;

    /// <summary>The reason why the list is not kept current: no replica answers, or the access has ended. Otherwise null.</summary>
    public Exception? Failure => _stage.Failure;

    /// <summary>Starts to follow the peers, and returns when the first list has arrived.</summary>
    /// <param name="membership">A client of the node itself or of an admin.</param>
    /// <param name="selection">The node, and the values to include.</param>
    /// <param name="cancel">Ends the wait for the first list.</param>
    /// <exception cref="MembershipRequestException">The registry refused the stream, or no replica answered in time.</exception>
    public static async Task<PeerList> StartAsync(IMembership membership, PeerSelection selection, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(membership);
        ArgumentNullException.ThrowIfNull(selection);
        var list = new PeerList(membership, selection, out var first);
        try
        {
            await first.WaitAsync(cancel).ConfigureAwait(false);
            if (list.Failure is { } failure) ExceptionDispatchInfo.Throw(failure);
            return list;
        }
        catch
        {
            await list.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Returns the current list as added peers, and then each difference from the previous item. A slow caller gets merged changes. The sequence ends when
    /// the object is disposed.
    /// </summary>
    /// <exception cref="MembershipRequestException">The access has ended. The last item has removed all peers.</exception>
    public async IAsyncEnumerable<PeerChanges> ReadChangesAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        ImmutableSortedDictionary<NodeId, Peer>? seen = null;
        while (true)
        {
            var stage = _stage;
            var changes = PeerChanges.Between(seen ?? stage.Peers.Clear(), stage.Peers);
            if (seen is null || changes is not { Added: [], Changed: [], Removed: [] }) yield return changes;
            seen = stage.Peers;
            if (stage is { IsLast: true, Failure: { } failure }) ExceptionDispatchInfo.Throw(failure);
            if (stage.IsLast) yield break;
            await stage.Next.Task.WaitAsync(cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the stream. <see cref="Current"/> keeps the last list.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(false);
    }

    private async Task FollowAsync(IMembership membership, PeerSelection selection)
    {
        string? cursor = null;
        while (!_stage.IsLast)
        {
            try
            {
                if (_stage.Failure is not null) await Task.Delay(RetryPause, TimeProvider.System, _stop.Token).ConfigureAwait(false);
                await foreach (var update in membership.WatchPeersAsync(selection, cursor, _stop.Token).ConfigureAwait(false))
                {
                    cursor = update.Cursor;
                    Publish(new(update.ApplyTo(Current), update.Revision));
                }

                Publish(new(Current, Revision, IsLast: true));
            }
            catch (Exception) when (_stop.IsCancellationRequested)
            {
                Publish(new(Current, Revision, IsLast: true));
            }
            catch (Exception e)
            {
                Publish(e is MembershipRequestException { MayRetry: true } ? new(Current, Revision, e) : new(Current.Clear(), Revision, e, IsLast: true));
            }
        }
    }

    private void Publish(Stage next)
    {
        (var last, _stage) = (_stage, next);
        last.Next.SetResult();
    }

    private sealed record Stage(ImmutableSortedDictionary<NodeId, Peer> Peers, ulong Revision, Exception? Failure = null, bool IsLast = false)
    {
        public TaskCompletionSource Next { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>The difference between two lists of peers. Each part is ordered by id.</summary>
/// <param name="Current">The later list.</param>
/// <param name="Added">The peers that only the later list has.</param>
/// <param name="Changed">The peers that differ, as they are in the later list.</param>
/// <param name="Removed">The peers that only the earlier list has.</param>
public sealed record PeerChanges(ImmutableSortedDictionary<NodeId, Peer> Current, ImmutableArray<Peer> Added, ImmutableArray<Peer> Changed, ImmutableArray<Peer> Removed)
{
    internal static PeerChanges Between(ImmutableSortedDictionary<NodeId, Peer> earlier, ImmutableSortedDictionary<NodeId, Peer> later) => new(
        later,
        [.. later.Values.Where(peer => !earlier.ContainsKey(peer.Node))],
        [.. later.Values.Where(peer => earlier.TryGetValue(peer.Node, out var former) && former != peer)],
        [.. earlier.Values.Where(peer => !later.ContainsKey(peer.Node))]);
}
