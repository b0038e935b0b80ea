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

    /// <summary>Returns true when an enrolment would be handled as this host needs.</summary>
    public bool IsUsable(MembershipState state) => state.Tables.Machines.Settings is { } stored && (stored.HasSteps || !host.HasSteps);

    /// <summary>Returns when the settings are usable, or the state version is held below 15. Returns false in the second case.</summary>
    /// <exception cref="ReplicaUnavailableException">The cluster is unavailable.</exception>
    public async ValueTask<bool> RequireAsync(CancellationToken cancel)
    {
        if (!replica.Value.IsStarted) throw new ReplicaUnavailableException("The replica is not started.");
        if (replica.Value.Read(this, static (state, writer) => writer.IsUsable(state))) return true;
        if (!await replica.Value.ReachesVersionAsync(StateVersions.Machines, cancel)) return false;
        await WriteAsync(onlyIfUnusable: true, cancel);
        return true;
    }

    /// <summary>Stores what has changed, in state version 15 or later. Returns true when nothing is left to agree on.</summary>
    /// <exception cref="ReplicaUnavailableException">The cluster is unavailable.</exception>
    public async Task<bool> WriteAsync(bool onlyIfUnusable, CancellationToken cancel)
    {
        await _writing.WaitAsync(cancel);
        try
        {
            if (onlyIfUnusable && replica.Value.Read(this, static (state, writer) => writer.IsUsable(state))) return true;
            var needsReports = await replica.Value.ReadAsync(host, static (state, host) => host.NeedsReports(state), cancel);
            ImmutableArray<ReplicaReport> reports = needsReports ? await replica.Value.ClusterStatusAsync(cancel) : [];
            var (stored, wanted) = replica.Value.Read(reports, (state, reports) => (state.Tables.Machines.Settings, host.Choose(state, reports)));
            if (wanted == stored) return wanted.IsChosen;

            var outcome = await replica.Value.ProposeAsync(new ServeMachines(wanted), Actor.Admin(), cancel);
            if (!outcome.IsOk) throw new ReplicaUnavailableException($"The settings of the machine routes were not stored: {outcome.Code.ToText()}.");
            return wanted.IsChosen;
        }
        finally
        {
            _writing.Release();
        }
    }
}
