using Membership.Queries;
using Membership.Replication.Requests;
using Membership.Replication.Watch;
using Membership.State;

namespace Membership.Replication.Engine;

/// <summary>The records that follow the state: checkpoints, recent versions of networks, and events for watchers.</summary>
/// <remarks>The caller of a method must hold the state lock.</remarks>
internal sealed class StateViews
{
    private readonly ReplicaContext _context;
    private readonly MembershipStore _store;
    private readonly StateQuarantine _quarantine;

    /// <summary>Starts the records at the present state.</summary>
    public StateViews(ReplicaContext context, ReplicaLifetime lifetime, FolderParts files)
    {
        (_context, _store, _quarantine) = (context, files.Store, files.Quarantine);
        var options = context.Options;
        Checkpoints = new(options, _store.Summary, _quarantine, context.Time, context.Logger);
        Networks = new(_store.Current);
        Invariants = new(_store, context.Time.Running(), context.Logger, lifetime.Stopped);
        Invariants.OnLoaded(_store.Current);
        Events = new(revision: 0, options.WatchEventsMax, options.WatchBytesMax, () => _quarantine.Current);
        Events.CatchUpWith(_store.Current);
        _quarantine.Activated += Events.Wake;
        lifetime.Stopped.Register(Events.Close);
        Delivery = new(Events, subjects => new CredentialRecords(_store).NetworksOf(subjects.Node), context.Time, lifetime.Stopped) { Expiries = new(_store) };
    }

    /// <summary>Compares this replica's state with the leader's state at each checkpoint.</summary>
    public Checkpoints Checkpoints { get; }

    /// <summary>Recent versions of all networks.</summary>
    public NetworkHistory Networks { get; }

    public InvariantMonitor Invariants { get; }

    public EventRing Events { get; }

    public EventDelivery Delivery { get; }

    /// <summary>The number of times that the state was replaced as a whole.</summary>
    public int StateReplacements { get; private set; }

    /// <summary>Records an entry that the store has applied.</summary>
    public void OnApplied(AppliedEntry applied)
    {
        Networks.OnApplied(applied.Networks, _store.Revision);
        AffectedNetworks.Attach(applied.Events, _store);
        Events.Append(applied.Events, _store.Revision);
        _context.Meter.Applied.OnApplied(_store.AppliedIndex, applied);
        _context.Applied(applied);
    }

    /// <summary>Replaces the state. Records of the former state are removed, because they do not apply to the new one.</summary>
    public void ReplaceState(MembershipState state)
    {
        _store.ReplaceState(state);
        StateReplacements++;
        Checkpoints.Forget();
        Networks.Restart(state);
        Invariants.OnLoaded(state);

        // The events that led to a repaired state may differ from those that watchers have received.
        if (_quarantine.IsActive) Events.Restart(state.Revision);
        else Events.CatchUpWith(state);
    }
}
