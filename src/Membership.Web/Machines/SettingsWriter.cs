using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Membership.Replication;
using Membership.State;

namespace Membership.Web.Machines;

/// <summary>Stores the first address range, and whether the hosts have enrolment steps. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class SettingsWriter(HostOptions host, Lazy<MembershipReplica> replica)
{
    private readonly SemaphoreSlim _writing = new(1, 1);

    /// <summary>Returns when an enrolment would be handled as this host needs. Returns false if the state version is held below 15.</summary>
    /// <exception cref="ReplicaUnavailableException">The cluster is unavailable.</exception>
    public async ValueTask<bool> RequireAsync(CancellationToken cancel)
    {
        if (!replica.Value.IsStarted) throw new ReplicaUnavailableException("The replica is not started.");
        if (Holds(IsUsable)) return true;
        if (!await replica.Value.ReachesVersionAsync(StateVersions.Machines, cancel)) return false;
        await WriteUnlessAsync(IsUsable, cancel);
        return true;
    }

    /// <summary>Stores what the hosts agree on, unless nothing is left to decide. It needs state version 15.</summary>
    /// <exception cref="ReplicaUnavailableException">The cluster is unavailable.</exception>
    public Task UpdateAsync(CancellationToken cancel) => WriteUnlessAsync(static (stored, host) => stored.IsChosen && stored.HasSteps == host.HasSteps, cancel);

    private static bool IsUsable(MachineSettings stored, HostOptions host) => stored.HasSteps || !host.HasSteps;

    private bool Holds(Func<MachineSettings, HostOptions, bool> check) =>
        replica.Value.Read(0, static (state, _) => state.Tables.Machines.Settings) is { } stored && check(stored, host);

    private async Task WriteUnlessAsync(Func<MachineSettings, HostOptions, bool> isDone, CancellationToken cancel)
    {
        await _writing.WaitAsync(cancel);
        try
        {
            if (Holds(isDone)) return;
            var needsReports = await replica.Value.ReadAsync(host, static (state, host) => host.NeedsReports(state), cancel);
            ImmutableArray<ReplicaReport> reports = needsReports ? await replica.Value.ClusterStatusAsync(cancel) : [];
            var (stored, wanted) = replica.Value.Read(reports, (state, reports) => (state.Tables.Machines.Settings, host.Choose(state, reports)));
            if (wanted == stored) return;

            var outcome = await replica.Value.ProposeAsync(new ServeMachines(wanted), Actor.Admin(), cancel);
            if (!outcome.IsOk) throw new ReplicaUnavailableException($"The settings of the machine routes were not stored: {outcome.Code.ToText()}.");
        }
        finally
        {
            _writing.Release();
        }
    }
}
