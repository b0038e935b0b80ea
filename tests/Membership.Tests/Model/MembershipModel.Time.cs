namespace Membership.Tests.Model;

// Source: reference/time.md, cluster time. Since state version 2, also session time, and the rule for setting cluster time back.
internal sealed partial class MembershipModel
{
    private long _leaderTime;

    public long SessionTime { get; private set; }

    /// <summary>Cluster time and session time when the last signed request was admitted; null before the first.</summary>
    private (long Time, long SessionTime)? _lastSigned;

    private bool _hasSigned;

    /// <summary>The earliest time to which cluster time can go back without a command; 0 for no limit.</summary>
    public long TimeFloor => Version >= 2 && _lastSigned is { } last ? last.Time + SessionTime - last.SessionTime : 0;

    private void RaiseVersion(uint version)
    {
        if (version <= Version) return;
        if (Version == 1) _lastSigned = _hasSigned || Time - FoundedAt > Limits.SessionTtlMs ? (Time, SessionTime) : null;
        if (Version < 9 && version >= 9) ConvertEndsToDates();
        if (Version < 12 && version >= 12) new ModelMigration(this).Run();
        if (Version < 13 && version >= 13) Kept.CopyFromRemovals();
        if (Version < 14 && version >= 14) HandOwnerlessNetworksToRegistry();
        if (Version < 15 && version >= 15) MigrateMachines();
        Version = version;
        NoteChanges();
    }

    // An upgrade takes no revision, so no record counts as changed.
    private void HandOwnerlessNetworksToRegistry()
    {
        foreach (var network in Networks) network.IsOwnedByRegistry = network.Owner is null;
        IgnoreChanges();
    }

    private void MoveTime(long leaderTime)
    {
        _leaderTime = leaderTime;
        if (FoundedAt == 0) FoundedAt = Time = SessionTime = leaderTime;
        var before = Time;
        Time = Math.Max(Time, leaderTime);
        SessionTime += Version == 1 ? Time - before : Math.Min(Time - before, Limits.SessionStepMaxMs);
        if (Version >= 7) MoveRunningTime(Time - before);
        if (!IsAhead || leaderTime < TimeFloor) return;
        Sweep(int.MaxValue);
        SweepKeysAndRequests(int.MaxValue);
        Revision++;
        GoBack();
        Events.Add(new(Revision, Time, "system", "system", null, Corrected(before)));
        Hits.Add("time", "went back");
    }

    private void GoBack()
    {
        if (HasDates) MoveLeases(_leaderTime - Time, after: -1);
        Time = _leaderTime;
        foreach (var node in Nodes.Where(node => node.RenewedAt > Time)) node.RenewedAt = null;
        ForgetLaterSightings();
        SessionFloorTime = Math.Max(SessionFloorTime, SessionTime);
    }

    private bool IsAhead => Version >= 2 && Time - _leaderTime > Limits.TimeAheadMaxMs;

    private Code CorrectTime()
    {
        if (Version < 2) return Code.UnknownCommand;
        if (!_actor.IsAdmin) return Code.AdminRequired;
        if (!IsAhead) return Code.Ok;
        foreach (var gone in Invites.Where(invite => !IsLive(invite)))
            _inviteEvents.Add((gone.Network, gone.Target, Text("invite.expired", ("network_id", gone.Network), ("target_node_id", gone.Target))));
        Invites.RemoveAll(invite => !IsLive(invite));
        DropExpiredKeysAndRequests(int.MaxValue);
        var before = Time;
        if (_lastSigned is not null && TimeFloor > _leaderTime) _lastSigned = (_leaderTime, SessionTime);
        GoBack();
        _results = new(Number: (uint)((before - Time) / 1000));
        Own("cluster.time_corrected", ("old_time", before), ("new_time", Time));
        return Code.Ok;
    }

    private string Corrected(long before) => Text("cluster.time_corrected", ("old_time", before), ("new_time", Time));
}
