using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Client;

/// <summary>Keeps the current peers of one node, until it is disposed or the node's access is revoked.</summary>
/// <remarks>
/// A failure empties the list only when the node or its membership is gone, or its key was replaced. After any other failure, the object keeps the last list,
/// and tries again with pauses that grow to ten seconds. A suspension is not a failure: the list is empty until the node is resumed. Thread-safe.
/// </remarks>
public sealed class PeerList : IAsyncDisposable
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;
    private volatile Stage _stage = new(PeerHistory.Empty, Revision: 0);

    private PeerList(IMembership membership, PeerSelection selection, TimeProvider time, out Task first)
    {
        first = _stage.Next.Task;
        _following = FollowAsync(new(membership, selection), new(PauseMin, PauseMax, time));
    }

    /// <summary>The peers by id.</summary>
    public ImmutableSortedDictionary<NodeId, Peer> Current => _stage.Peers.Current;

    /// <summary>The node itself with its own values, if <see cref="PeerSelection.IncludeSelf"/> is set and the node has a network. Otherwise null.</summary>
    public Peer? Self => _stage.Peers.Self;

    /// <summary>The revision of the last update of <see cref="Current"/>.</summary>
    public ulong Revision => _stage.Revision;

    /// <summary>The reason why the list is not current: no replica responds, the registry rejects the stream, or access was revoked. Otherwise null.</summary>
    public Exception? Failure => _stage.Failure;

    /// <summary>Starts to follow the peers, and returns when the first list has arrived.</summary>
    /// <param name="membership">A client of the node itself or of an admin.</param>
    /// <param name="selection">The node, and the values to include.</param>
    /// <param name="cancel">Cancels the wait for the first list.</param>
    /// <exception cref="MembershipRequestException">The registry rejected the stream, or no replica responded in time.</exception>
    public static Task<PeerList> StartAsync(IMembership membership, PeerSelection selection, CancellationToken cancel = default) =>
        StartAsync(membership, selection, TimeProvider.System, cancel);

    /// <summary>Starts a list whose pauses follow a clock.</summary>
    internal static async Task<PeerList> StartAsync(IMembership membership, PeerSelection selection, TimeProvider time, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(membership);
        ArgumentNullException.ThrowIfNull(selection);
        var list = new PeerList(membership, selection, time, out var first);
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
    /// Returns the current list as added peers, and then each difference from the previous item. A change of <see cref="Self"/> is a difference, too.
    /// A slow caller gets merged changes. The sequence ends when the object is disposed.
    /// </summary>
    /// <exception cref="MembershipRequestException">Access was revoked. The last item has removed all peers.</exception>
    /// <exception cref="ObjectDisposedException">The client was disposed.</exception>
    public async IAsyncEnumerable<PeerChanges> ReadChangesAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        PeerHistory? seen = null;
        while (true)
        {
            var stage = _stage;
            var changes = stage.Peers.Since(seen ?? PeerHistory.Empty);
            if (seen is null || changes.Self != seen.Self || changes is not { Added: [], Changed: [], Removed: [] }) yield return changes;
            seen = stage.Peers;
            if (stage is { IsLast: true, Failure: { } failure }) ExceptionDispatchInfo.Throw(failure);
            if (stage.IsLast) yield break;
            await stage.Next.Task.WaitAsync(cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Closes the stream. <see cref="Current"/> keeps the last list.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(false);
    }

    private async Task FollowAsync(PeerSource source, BackOff first)
    {
        await using var owned = source.ConfigureAwait(false);
        var backOff = first;
        while (!_stage.IsLast)
        {
            try
            {
                if (_stage.Failure is not null) await backOff.PauseAsync(_stop.Token);
                _stop.Token.ThrowIfCancellationRequested();
                await foreach (var update in source.ReadAsync(_stage.Failure, _stop.Token).ConfigureAwait(false))
                {
                    backOff = first;
                    Publish(new(_stage.Peers.After(update), update.Revision));
                }

                Publish(new(_stage.Peers, Revision, IsLast: true));
            }
            catch (Exception) when (_stop.IsCancellationRequested)
            {
                Publish(new(_stage.Peers, Revision, IsLast: true));
            }
            catch (Exception e)
            {
                Publish(source.EndsAccess(e)
                    ? new(_stage.Peers.With([]), Revision, e, IsLast: true)
                    : new(_stage.Peers, Revision, e, IsLast: e is ObjectDisposedException));
            }
        }
    }

    private void Publish(Stage next)
    {
        (var last, _stage) = (_stage, next);
        last.Next.SetResult();
    }

    private sealed record Stage(PeerHistory Peers, ulong Revision, Exception? Failure = null, bool IsLast = false)
    {
        public TaskCompletionSource Next { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>The difference between two lists of peers. Each part is ordered by id.</summary>
/// <param name="Current">The later list.</param>
/// <param name="Added">The peers that only the later list has.</param>
/// <param name="Changed">The peers that differ, as they are in the later list.</param>
/// <param name="Removed">The peers that only the earlier list has.</param>
public sealed record PeerChanges(
    ImmutableSortedDictionary<NodeId, Peer> Current, ImmutableArray<Peer> Added, ImmutableArray<Peer> Changed, ImmutableArray<Peer> Removed)
{
    /// <summary>The <see cref="PeerList.Self"/> of the later list.</summary>
    public Peer? Self { get; init; }

    /// <inheritdoc/>
    public bool Equals(PeerChanges? other) => RecordContent<PeerChanges>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<PeerChanges>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<PeerChanges>.Print(this);
}
