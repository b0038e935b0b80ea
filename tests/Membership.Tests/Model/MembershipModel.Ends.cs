namespace Membership.Tests.Model;

// The ends of memberships and nodes. The model removes all expired records at once, and the logs stay below the limit of one sweep.
// Their limits turn the hold of expired records off.
internal sealed partial class MembershipModel
{
    public long RunningTime { get; private set; }

    public long RenewalWait { get; private set; }

    private void MoveRunningTime(long gap)
    {
        var before = RenewalWait;
        if (gap > 120_000 && Nodes.Any(node => node.LifetimeS > 0)) RenewalWait = Limits.RenewalWaitMaxMs;
        var passed = Math.Min(gap, Limits.RunningStepMaxMs);
        if (HasDates) MoveLeases(gap - passed + RenewalWait - before, after: Time - gap);
        else RunningTime += Math.Max(0, passed - RenewalWait);
        RenewalWait = Math.Max(0, RenewalWait - passed);
    }

    private bool HasDates => Version >= 9;

    private long NowOfEnds => HasDates ? Time : RunningTime;

    private void MoveLeases(long ms, long after)
    {
        foreach (var node in Nodes.Where(node => node.RenewedEnd > after)) node.RenewedEnd = Math.Max(0, node.RenewedEnd!.Value + ms);
    }

    private void ConvertEndsToDates()
    {
        var offset = Time - RunningTime;
        MoveLeases(RenewalWait, after: RunningTime);
        foreach (var node in Nodes) (node.FixedEnd, node.RenewedEnd, node.LifetimeMaxS) = (node.FixedEnd + offset, node.RenewedEnd + offset, node.LifetimeS);
        foreach (var member in Networks.SelectMany(network => network.Members)) member.End += offset;
        Leftovers = Leftovers.ConvertAll(left => left with { End = left.End + offset });

        // The dates stay the same, so no record counts as changed.
        IgnoreChanges();
    }

    private int MembershipsOf(uint node) => Networks.Count(network => network.Member(node) is not null) + Leftovers.Count(left => left.Node == node);

    private bool IsAtItsLimit(NodeId node) => Node(node)!.LifetimeS > 0 && MembershipsOf(node.Value) >= Limits.EphemeralMembershipsMax;

    private long? EndIn(long ms) => ms == 0 ? null : NowOfEnds + ms;

    private uint DateOf(long? end) => (uint)((end - NowOfEnds + Time) / 1000 ?? 0);

    /// <summary>Returns the ms until an end, 0 for no end, and null for an invalid end.</summary>
    private long? TimeLeft(Expiry expiry)
    {
        var left = (expiry.Seconds * 1000) - (expiry.IsDate ? Time : 0);
        return expiry.Seconds == 0 || (left > 0 && left <= Limits.LifetimeMaxS * 1000L) ? left : null;
    }

    private long? EndOf(uint node, long? own) => new[] { own, Node(new(node))!.End }.Min();

    private bool IsExpired(ModelMember member) => EndOf(member.Node, member.End) <= NowOfEnds;

    private Code SetMemberEnd(SetMemberExpiry m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        if (TimeLeft(m.Expiry) is not { } left) return Code.ExpiryInvalid;
        var network = Network(m.Network)!;
        if (network.Member(m.Target.Value) is not { } member) return Code.NotAMember;
        if (member.Role != Role.Member && ActsAsAdminOf(network)) return Code.RoleRequired;
        var end = EndIn(left) ?? long.MaxValue;
        if (end > member.End && end > ImposedEndOfActor(network)) return RefuseGuest(network);

        _results = new(Number: DateOf(EndIn(left)));
        member.HasChosenEnd = HasDates && _actor.Is(m.Target) && (member.End is null || member.HasChosenEnd);
        member.ExpirySetter = Caller;
        Kept.Forget(Node(m.Target)!.Key, network.Id);
        if (member.End != EndIn(left)) GiveEnd(network, member, EndIn(left));
        RevokeTokensOf(member.Node);
        return Code.Ok;
    }

    private void GiveEnd(ModelNetwork network, ModelMember member, long? end)
    {
        member.End = end;
        Own("member.expiry_set", ("network_id", network.Id), ("target_node_id", member.Node), ("expires_at", DateOf(member.End)));
    }

    private Code SetNodeEnd(SetNodeExpiry m)
    {
        if (Fields(null, m.Node) is not Code.Ok and var fault) return fault;
        if (!IsAdmin) return Code.AdminRequired;
        if (TimeLeft(m.Expiry) is not { } left) return Code.ExpiryInvalid;
        if (Node(m.Node) is not { } node) return Code.NodeNotFound;

        _results = new(Node: m.Node, Number: DateOf(EndIn(left)));
        if (node.FixedEnd != EndIn(left)) Own("node.expiry_set", ("node_id", node.Id), ("expires_at", _results.Number));
        node.FixedEnd = EndIn(left);
        Kept.Forget(node.Key, 0);
        RevokeTokensOf(node.Id);
        return Code.Ok;
    }

    /// <summary>Renews a node. With a lifetime, the command is <c>set_node_ephemeral</c>.</summary>
    private Code Renew(NodeId id, uint? lifetime)
    {
        if (Fields(null, id) is not Code.Ok and var fault) return fault;
        if (!IsNodeOrAdmin(id)) return Code.NotAuthorized;
        if (lifetime > 0 && (lifetime < Limits.EphemeralLifetimeMinS || lifetime > Limits.LifetimeMaxS)) return Code.ExpiryInvalid;
        if (Node(id) is not { } node) return Code.NodeNotFound;
        if (!IsAdmin && node.LifetimeMaxS > 0 && (lifetime == 0 || lifetime > node.LifetimeMaxS)) return Code.NotAuthorized;
        if (lifetime > 0 && MembershipsOf(node.Id) > Limits.EphemeralMembershipsMax) return Code.TooManyMemberships;

        if (lifetime is not null && (IsAdmin || lifetime != node.LifetimeS)) node.LifetimeSetter = Caller;
        if (lifetime is { } seconds && seconds != node.LifetimeS)
        {
            node.LifetimeS = seconds;
            Own("node.ephemeral_set", ("node_id", node.Id), ("lifetime_s", seconds));
        }

        if (IsAdmin && HasDates) node.LifetimeMaxS = lifetime ?? node.LifetimeMaxS;
        if (IsAdmin && lifetime is not null) RestartLease(node);
        else RenewLease(node);
        RevokeTokensOf(node.Id);
        _results = new(Node: id, Number: DateOf(node.End));
        return Code.Ok;
    }

    private void RenewLease(ModelNode node)
    {
        if (Version >= 14) node.RenewedAt = Time;
        if (HasMachines) node.SeenAt = Time;
        RestartLease(node);
    }

    private void RestartLease(ModelNode node)
    {
        if (node.LifetimeS == 0) node.RenewedAt = null;
        if (node.LifetimeS > 0 && HasDates) MoveLeases(-RenewalWait, after: Time);
        if (node.LifetimeS > 0) RenewalWait = 0;
        node.RenewedEnd = EndIn(node.LifetimeS * 1000L);
    }

    private void SweepEnds()
    {
        var members = Networks.SelectMany(network => network.Members, (network, member) => new ModelLeftover(network.Id, member.Node, member.End))
            .Concat(Leftovers).Where(member => EndOf(member.Node, member.End) <= NowOfEnds)
            .OrderBy(member => (EndOf(member.Node, member.End), member.Network, member.Node)).ToList();
        var nodes = Nodes.Where(node => node.End <= NowOfEnds).OrderBy(node => (node.End, node.Id)).ToList();
        if (members.Count + nodes.Count == 0) return;

        Revision++;
        foreach (var member in members.Where(member => !RemoveLeftover(member)))
        {
            var network = Network(new(member.Network))!;
            if (network.Owner is { } owner && IsExpired(owner)) Expire(network, owner.Node);
            if (network.Member(member.Node) is not null) Expire(network, member.Node);
        }

        foreach (var node in nodes)
        {
            Own("node.deregistered", ("node_id", node.Id), ("cause", "expired"));
            Forget(node, new(EndsNode: true));
            PublishAsSystem();
        }

        EndValuesWithoutScope();
        NoteChanges();
    }

    private void Expire(ModelNetwork network, uint node)
    {
        OwnEndingTags(network, node, "network.left", ("node_id", node), ("network_id", network.Id), ("cause", "expired"));
        TakeOut(network, node, new(EndsNode: Node(new(node))!.End <= NowOfEnds));
        DropSentIn(network, node, "inviter_left");
        PublishAsSystem();
    }
}
