using System.Globalization;
using Membership;
using Membership.Client;

namespace SmallRegistry;

/// <summary>Deregisters the hosts that have not reported for the time in the setting <c>HostLifetime</c>.</summary>
internal sealed class Cleanup(IMembership membership, IConfiguration settings) : ILeaderJob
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

                // The host stays if it has just reported, or if this replica no longer leads. A silent host may return with its join key.
                var removal = new Transaction()
                    .Require(leadership.Fence)
                    .Require(Condition.UnchangedSince(seen.Revision, seen.Scope, Hosts.LastSeen))
                    .DeregisterNode(seen.Scope.Node!.Value, allowReturn: true);
                await membership.RunTransactionAsync(removal, leadership.Ended);
            }
        }
    }
}
