using Membership.Legacy;
using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Refuses requests for which the state has no room. As the state fills, it first refuses the growth of nodes and networks, and last the removals.</summary>
/// <remarks>Source: reference/limits.md. A refusal is not stored, because its outcome would need room, too.</remarks>
internal static class StateRoom
{
    /// <summary>The prefix of the values in which subscriptions keep their cursors.</summary>
    private const string CursorPrefix = "subscription.";

    // Each need includes the earlier ones.
    private enum Need
    {
        // The mutation removes records.
        Removal,

        // The mutation adds no record, but its outcome is stored.
        Outcome,

        // The mutation adds some bytes to restrict access, or to keep a service running.
        Reserve,

        Growth,
    }

    /// <summary>Checks a request that has passed <see cref="ExactlyOnce.Admit"/>. One request can exceed the limit by its own size.</summary>
    public static (Code Code, Exemption Exemption) Check(MutationContext c, in ProposalHeader header, Mutation? mutation, Session? session)
    {
        if (c.State.Header.Limit.BytesMax == 0) return default;
        var (code, key) = (CheckSize(c, header, mutation, session), SessionKey.Of(header.Actor, header.RequestId.Client));
        if (code != Code.Ok || c.StateVersion < StateVersions.Shares) return (code, Exemption.None);
        if (ReplacesOutcome(header, mutation, session) || OutcomeRoom.TryMake(c, key)) return default;
        var mayRemove = IsRemoval(c.State, mutation) && OutcomeRoom.HasReserve(c.State, key);
        var exemption = mutation is RenewNode { IsAnnotated: false } ? Exemption.Renewal : mayRemove ? Exemption.Removal : Exemption.None;
        return (OutcomeRoom.RefusalOf(c.State, key), exemption);
    }

    /// <summary>Returns the number of idempotency keys of admins, and of all other callers, above which the oldest ones end early.</summary>
    /// <remarks>In a full state, keys must not occupy the reserve for a day.</remarks>
    public static long KeysKept(Draft state) => state.Header.Limit.BytesMax is > 0 and var max
        ? Math.Min(state.Limits.IdempotencyKeysKept, max / (state.Tables.LimitedBytes(state.Header) < max ? 8 : 64) / RecordBytes.IdempotencyKey)
        : state.Limits.IdempotencyKeysKept;

    /// <summary>Returns true when a request needs no extra deduplication memory, because it settles an earlier outcome.</summary>
    public static bool ReplacesOutcome(in ProposalHeader header, Mutation? mutation, Session? session)
    {
        if (mutation is RunTransaction { Steps.Length: > 1 } || header.RequestId.IsOfKey) return false;
        return session is not null && session.Outcomes.TryGetFirst(out var oldest) && oldest.Key <= header.Settled;
    }

    private static Code CheckSize(MutationContext c, in ProposalHeader header, Mutation? mutation, Session? session)
    {
        var (max, bytes) = (c.State.Header.Limit.BytesMax, c.State.Tables.LimitedBytes(c.State.Header));
        if (bytes < max / 2) return Code.Ok;

        var (need, part) = (NeedOf(c.State, mutation), max / 16);
        if (need == Need.Growth && bytes >= (c.Actor.IsAdmin ? max : max - 2 * part)) return Code.StateFull;
        if (c.StateVersion <= 10 && need > Need.Removal && Version10Capacity.RejectsKey(c, header.RequestId)) return Code.Overloaded;

        // The reserve lies above the size that the state had when it got its limit, which can be more than the limit.
        var parts = (need == Need.Removal ? 3 : 1) + (c.Actor.IsAdmin ? 1 : 0);
        if (bytes < Math.Max(max, c.State.Header.BytesAtLimit) + parts * part) return Code.Ok;
        if (need > Need.Outcome) return Code.StateFull;
        if (c.StateVersion <= 10) return Version10Capacity.CheckOutcomeInFullState(header, mutation, session);
        return Code.Ok;
    }

    private static bool IsRemoval(Draft state, Mutation? mutation) => NeedOf(state, mutation) == Need.Removal;

    // A mutation that is not listed counts as growth.
    private static Need NeedOf(Draft state, Mutation? mutation) => mutation switch
    {
        DeregisterNode or DeleteNetwork or LeaveNetwork or KickMember or RemoveMemberTags or RevokeInvite or RevokeJoinKey or WithdrawJoinRequest or RemoveValue
            or LiftRemoval or RespondInvite { Accept: false } or DecideJoinRequest { Approve: false } or SetMemberTags { Tags.IsEmpty: true }
            or SetExprPolicy { Document.IsEmpty: true } or SetRbacPreassignments { Roles.IsEmpty: true } or SetNetworkAdminToken { Token: null }
            or DeclareValue { Declaration.IsDefault: true } => Need.Removal,
        null or RenewNode or SetTaskExec or SetNetworkEnterprise or CorrectClusterTime or RotateSigningKey => Need.Outcome,
        RegisterNode node when state.TryGetKeyHolder(node.PublicKey, out _) => Need.Outcome,
        JoinNetwork join when state.IsMember(join.Network, join.Node) => Need.Outcome,
        JoinWithKey join when state.IsMember(join.Network, join.Node) => Need.Outcome,
        EnrolNode enrol when state.TryGetKeyHolder(enrol.PublicKey, out var holder) && state.IsMember(enrol.Network, holder.Node) => Need.Outcome,
        SetValue value when state.Tables.Values.Rows.TryGetValue(new(value.Scope, value.Name), out var old) && value.Content.Bytes.Length <= old.Bytes.Length
            => Need.Outcome,
        AllocateValue value when state.Tables.Values.Rows.ContainsKey(new(value.Scope, value.Name)) => Need.Outcome,
        DeclareValue declare when state.Tables.Values.DeclarationOf(declare.Declaration.Name) is not null => Need.Outcome,
        SetValue { Scope.IsCluster: true, Content.Bytes.Length: <= 32 } value when IsCursor(value.Name) => Need.Reserve,
        DeclareValue declare when IsCursor(declare.Declaration.Name) => Need.Reserve,
        SetMember set when state.IsMember(set.Network, set.Target) => Need.Reserve,
        RotateNodeKey or SetJoinRule or SetNetworkAdminToken or PromoteMember or DemoteMember or TransferOwnership or SetMemberExpiry or SetNodeExpiry
            or SetNodeEphemeral or SetPeerRules or SetMemberSuspended or SetNodeSuspended => Need.Reserve,
        RunTransaction transaction => NeedOfSteps(state, transaction),
        _ => Need.Growth,
    };

    private static Need NeedOfSteps(Draft state, RunTransaction transaction) =>
        transaction.Steps.IsEmpty ? Need.Outcome : transaction.Steps.Max(step => NeedOf(state, step.Mutation));

    private static bool IsCursor(string name) => name.StartsWith(CursorPrefix, StringComparison.Ordinal);
}

/// <summary>The reason why a request runs although its caller has no room for another outcome.</summary>
internal enum Exemption
{
    None,

    /// <summary>A renewal without an audit record is harmless to repeat, so its outcome is not stored. Its result has <see cref="Results.Flag"/>.</summary>
    Renewal,

    /// <summary>A removal may use the reserve, but only if it finds something to remove.</summary>
    Removal,
}
