using Membership.Replication.Log;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Engine;

/// <summary>Handles a start at which all snapshots of this replica are lost, so that the state must come from a peer.</summary>
internal static class LostSnapshots
{
    private static readonly TimeSpan StartingMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StartingPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Moves the content of the data folder aside. The replica can then start again with an empty folder and without a vote.</summary>
    /// <exception cref="DataFolderException">No other replica has a state. The folder is unchanged.</exception>
    public static async Task SetAsideAsync(SnapshotsLostException lost, ReplicaContext context, DataFolder folder, PeerSet peers, CancellationToken token)
    {
        if (!await IsStateElsewhereAsync(peers, context.Time, token).ConfigureAwait(false))
        {
            throw new DataFolderException(
                DataFolderProblem.Damaged,
                folder.Path,
                $"{lost.Message}. And no other replica has a state to send: start this one again once the others serve. {LogOpenException.AfterDamage}",
                lost);
        }

        var aside = folder.MoveContentAside();
        context.Logger.SetAside(lost.Message, aside);
    }

    // Replicas are often started together, so a peer that is still opening its folder is asked again.
    private static async Task<bool> IsStateElsewhereAsync(PeerSet peers, TimeProvider time, CancellationToken token)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var statuses = await peers.AskAllAsync((peer, t) => peer.GetStatusAsync(t), token).ConfigureAwait(false);
            if (statuses.Any(status => status.Revision > 0)) return true;
            if (!statuses.Any(status => status.IsClosed) || time.GetElapsedTime(began) > StartingMax) return false;
            await time.PauseAsync(StartingPause, token).ConfigureAwait(false);
        }
    }
}
