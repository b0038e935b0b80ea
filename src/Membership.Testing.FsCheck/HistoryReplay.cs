using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Testing.FsCheck;

/// <summary>Plays generated histories on a test cluster, where the application's subscribers, jobs and queries see their effects.</summary>
public static class HistoryReplay
{
    /// <summary>
    /// Sends the requests of a history in order. The cluster has the newest state version and its own clock and revisions, and the clock is not moved. So some
    /// outcomes can differ from those in <see cref="History.Steps"/>.
    /// </summary>
    /// <param name="cluster">A cluster without nodes. The history then finds the ids that it expects.</param>
    /// <param name="history">The history.</param>
    /// <returns>The outcome of each request, in order.</returns>
    /// <exception cref="InvalidOperationException">The cluster has nodes, or has no majority.</exception>
    public static async Task<IReadOnlyList<Outcome>> PlayAsync(this MembershipTestCluster cluster, History history)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(history);
        if ((await cluster.ReadAsync().ConfigureAwait(false)).Nodes().Any()) throw new InvalidOperationException("The cluster already has nodes. Start a new one for each history.");

        var requests = History.Of([new Upgrade(MembershipState.NewestVersion), .. history.Commands.Where(command => command is Request or ForClubs)]);
        var lane = cluster.Leader.Replica.OpenLane();
        return await Task.WhenAll(requests.Steps.SelectMany(step => step.Proposals).Select(proposal => lane.ProposeAsync(proposal.Mutation, proposal.Actor))).ConfigureAwait(false);
    }
}
