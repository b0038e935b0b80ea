namespace Membership.Replication.Raft;

/// <summary>Uses a replication round of the Raft package to confirm a leadership.</summary>
internal static class ConfirmingRound
{
    /// <summary>Waits until a majority confirms that this replica leads. Only a replication round that begins after the call counts.</summary>
    /// <param name="round">Waits for a replication round of the Raft package.</param>
    /// <param name="token">Cancels the wait.</param>
    /// <remarks>
    /// When a round begins, the package toggles a switch that separates the callers of this round from those of the next round. If a caller reads the
    /// switch just before it is toggled, its wait ends at once, although no majority has answered. So a wait that ends at once does not count and is
    /// repeated. Only one caller may wait at a time: if one of several callers cancels its wait, the package ends the waits of all others without a
    /// majority.
    /// </remarks>
    public static async ValueTask WaitAsync(Func<CancellationToken, ValueTask> round, CancellationToken token)
    {
        while (true)
        {
            var confirmed = round(token);
            var isUnconfirmed = confirmed.IsCompletedSuccessfully;
            await confirmed.ConfigureAwait(false);
            if (!isUnconfirmed) return;
        }
    }
}
