using System.Threading.Channels;
using Membership.Events;
using Membership.Replication;
using Membership.State;

namespace Membership.Web.Machines;

/// <summary>The work of the machine routes that no request starts: storing their settings, and running the enrolment steps after an approval.</summary>
/// <remarks>Its pauses use the system clock, so that a test's stopped clock cannot block it.</remarks>
internal sealed class MachineBackground(IServiceProvider services, Lazy<MembershipReplica> replica, SettingsWriter settings, EnrolmentSteps? steps)
{
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(5);

    // Gives the leader's host time to act first, so that the hosts don't all propose the same steps.
    private static readonly TimeSpan FollowerPause = TimeSpan.FromMilliseconds(300);

    private readonly Channel<bool> _wakes = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private volatile bool _hasVersion;

    public async Task RunAsync(CancellationToken stop)
    {
        replica.Value.Applied += WakeFor;
        try
        {
            while (!stop.IsCancellationRequested)
            {
                await TryWorkAsync(stop);
                using var timeout = new CancellationTokenSource(IdleMax, TimeProvider.System);
                using var idle = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
                await ((Task)_wakes.Reader.ReadAsync(idle.Token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            replica.Value.Applied -= WakeFor;
        }
    }

    private static bool MayActivate(AppliedEvent applied) =>
        applied.Event is NetworkJoined { KeyId: not null } or MemberSuspensionSet { Suspended: false } or NodeSuspensionSet { Suspended: false };

    // A new state version has no event. Its entry has no outcomes either.
    private void WakeFor(AppliedEntry entry)
    {
        if (_hasVersion ? steps is not null && entry.Events.Any(MayActivate) : entry.Outcomes.IsEmpty) _wakes.Writer.TryWrite(true);
    }

    private async Task TryWorkAsync(CancellationToken stop)
    {
        try
        {
            _hasVersion = replica.Value.IsStarted && replica.Value.Read(0, static (state, _) => state.Version) >= StateVersions.Machines;
            if (!_hasVersion) return;
            await settings.UpdateAsync(stop);
            if (steps?.FindDue() is null or []) return;
            if (replica.Value.Status.Role != ReplicaRole.Leader) await Task.Delay(FollowerPause, TimeProvider.System, stop);
            await steps.RunDueAsync(services, stop);
        }
        catch (Exception e) when (e is ReplicaUnavailableException or OperationCanceledException or ObjectDisposedException)
        {
            // The replica reports its own outages, and the next round tries again.
        }
    }
}
