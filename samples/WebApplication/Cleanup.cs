using System.Globalization;
using Membership;
using Membership.Client;
using Membership.Queries;
using Membership.Replication;

namespace SmallRegistry;

/// <summary>Deregisters the hosts that have not reported for the time in the setting <c>HostLifetime</c>, unless they are suspended.</summary>
internal sealed class Cleanup(IMembership membership, MembershipReplica replica, IConfiguration settings, ILogger<Cleanup> logger) : ILeaderJob
{
    public async Task RunAsync(Leadership leadership)
    {
        // Hosts could not report while the cluster had no leader, so the first round waits for a whole lifetime, too.
        var lifetime = settings.GetValue<TimeSpan>("HostLifetime");
        using var timer = new PeriodicTimer(lifetime);
        while (await timer.WaitForNextTickAsync(leadership.Ended))
        {
            await foreach (var seen in membership.EnumerateValuesAsync(new(Scope.Cluster) { Nested = true, Name = Hosts.LastSeen }, cancel: leadership.Ended))
            {
                if (DateTimeOffset.UtcNow - DateTimeOffset.Parse(seen.Content.ToString(), CultureInfo.InvariantCulture) < lifetime) continue;

                // A missing machine does not report either. Deregistering it would lose the name and roles that its suspension is meant to keep.
                if (await IsSuspendedAnywhereAsync(seen.Scope.Node!.Value, leadership.Ended)) continue;

                // The host stays if it has just reported, or if this replica no longer leads. A silent host may return with its join key.
                var removal = new Transaction()
                    .Require(leadership.Fence)
                    .Require(Condition.UnchangedSince(seen.Revision, seen.Scope, Hosts.LastSeen))
                    .DeregisterNode(seen.Scope.Node!.Value, allowReturn: true);
                var outcome = await membership.RunTransactionAsync(removal, leadership.Ended);
                if (outcome.Code is not (Code.Ok or Code.ConditionFailed))
                    logger.LogWarning("Could not remove the idle host {Host}: {Outcome}. The next round tries again.", seen.Scope.Node, outcome);
            }
        }
    }

    private Task<bool> IsSuspendedAnywhereAsync(NodeId host, CancellationToken cancel) => replica.ReadAsync(host, (state, id) =>
    {
        var admin = new Viewer(state, Actor.Admin());
        if (admin.GetNode(id).Answer is not { } node) return false;
        return node.IsSuspended || node.Networks.Any(network => admin.GetMember(network, id).Answer is { IsSuspended: true });
    }, cancel);
}
