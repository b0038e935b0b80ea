namespace Membership.Tests.Model;

// The commands for members, and the succession of owners.
internal sealed partial class MembershipModel
{
    private Code Join(JoinNetwork m)
    {
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (!IsNodeOrAdmin(m.Node)) return Code.NotAuthorized;
        if (Node(m.Node) is not { } node) return Code.NodeNotFound;
        if (Network(m.Network) is not { } network) return Code.NetworkNotFound;
        if (network.HasInvites) return Code.InviteOnly;
        if (network.JoinRule == JoinRule.Token && m.Proof?.Mac != network.JoinToken!.Value.Verifier.Mac) return Code.JoinTokenInvalid;
        if (IsSuspendedMember(network, network.JoinToken?.Setter.Value ?? 0)) return Code.JoinTokenInvalid;
        if (network.Member(node.Id) is not null) return Code.AlreadyMember;
        if (network.IsFull) return Code.NetworkFull;
        if (IsAtItsLimit(m.Node)) return Code.TooManyMemberships;

        var member = Admit(network, node);
        if (HasGuests) Inherit(network, member, network.JoinToken?.Setter.Value ?? 0);
        return Code.Ok;
    }

    /// <summary>Adds a member. Before state version 14, the first member becomes the owner, regardless of pre-assigned roles.</summary>
    private ModelMember Admit(ModelNetwork network, ModelNode node, Role? given = null, uint? key = null, bool needsApproval = false)
    {
        var isFirst = Version < 14 && network.Members.Count == 0;
        var role = isFirst ? Role.Owner : given ?? PreAssigned(network, node) ?? Role.Member;
        network.Members.Add(NewMember(node.Id, role));
        var wasSuspended = ModelRemovals.IsSuspended(network, node);
        var waits = needsApproval && !wasSuspended;
        if (!waits) ModelRemovals.Admit(network, node);
        if (key is null) Kept.Forget(node.Key, network.Id);
        _results = new(Role: role);

        List<(string, object)> attributes = [("node_id", node.Id), ("network_id", network.Id), ("role", role)];
        if (key is { } id) attributes.Add(("key_id", id));
        Own("network.joined", [.. attributes]);
        if (isFirst) OwnerChanged(network, 0, node.Id, "first_joiner");
        if (waits) BeginWait(network, network.Members[^1]);
        else Suspend(network, network.Members[^1], wasSuspended);
        RevokeTokensOf(node.Id);
        if (key is { } admitting && HasMachines) NoteAdmittingKey(network.Members[^1], network.Keys[admitting].Made);
        Activate(network, network.Members[^1]);
        if (Invites.Find(invite => invite.Network == network.Id && invite.Target == node.Id) is { } held) Drop(held, "joined");
        DropRequest(network, node.Id, "joined");
        return network.Members[^1];
    }

    private ModelMember NewMember(uint node, Role role) => new()
    {
        Node = node, Role = role, JoinedAt = Time, JoinRevision = Revision,
        TagsSetter = Recorded(SetterKind.Nobody), ExpirySetter = Recorded(SetterKind.Nobody),
    };

    private Code Leave(LeaveNetwork m)
    {
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (!IsNodeOrAdmin(m.Node)) return Code.NotAuthorized;
        if (Node(m.Node) is not { } node) return Code.NodeNotFound;
        if (Network(m.Network) is not { } network) return Code.NetworkNotFound;
        if (network.Member(node.Id) is not { } member) return Code.NotAMember;
        if (member.Role == Role.Owner && network.Enterprise) return Code.CannotLeave;

        OwnEndingTags(network, node.Id, "network.left", ("node_id", node.Id), ("network_id", network.Id));
        TakeOut(network, node.Id, IsAdmin ? new(RemovalCause.Kicked) : new(IsChosen: true));
        DropSentIn(network, node.Id, "inviter_left");
        return Code.Ok;
    }

    private Code Kick(KickMember m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var network = Network(m.Network)!;
        if (!network.Enterprise && network.Member(m.Target.Value) is not { AwaitsApproval: true }) return Code.EnterpriseRequired;
        if (network.Member(m.Target.Value) is not { } target) return Code.NotAMember;
        if (target.Role == Role.Owner) return Code.CannotKickOwner;
        if (target.Role == Role.Admin && ActsAsAdminOf(network)) return Code.CannotKickAdmin;

        OwnEndingTags(network, target.Node, "member.kicked", ("target_node_id", target.Node), ("network_id", network.Id), ("role", target.Role));
        TakeOut(network, target.Node, new(RemovalCause.Kicked));
        DropSentIn(network, target.Node, "inviter_kicked");
        return Code.Ok;
    }

    private void TakeOut(ModelNetwork network, uint node, ModelDeparture departure)
    {
        var member = network.Member(node)!;
        var isBlocked = IsSuspendedByCaller(network, node);
        if (isBlocked || departure.IsByCaller) EndWait(network, member);
        if (member.AwaitsApproval) GiveUpWait(network, Node(new(node))!);
        else if (isBlocked) Removals.DepartSuspended(network, Node(new(node))!);
        else if (HasGuests) Removals.Depart(network, Node(new(node))!, departure);
        else RememberEnd(network, Node(new(node))!, departure.IsByCaller);
        var pair = Node(new(node))!.Key;
        if (Version >= 13 && Kept.Find(pair, network.Id) is null) Kept.Keep(pair, network.Id, member.ImposedEnd, member.ExpirySetter);
        var isRemoved = Version >= 14 && (departure.IsByCaller || departure.IsCleanup);
        if (Version >= 15 || isRemoved || IsSuspended(network, node) || DoTokensEndWith(network, member)) EndTokens(network, node);
        network.Members.Remove(member);
        EndValuesWithoutScope();
        DropKeysOf(network, node, "creator_left");
        if (member.Role == Role.Owner) Succeed(network, node);
    }

    private void Succeed(ModelNetwork network, uint formerOwner)
    {
        var heir = network.Members.Where(left => MaySucceed(network, left)).MinBy(left => RankAsHeir(network, left));
        if (heir is null && Version < 14) return;
        heir?.Role = Role.Owner;
        network.IsOwnedByRegistry = heir is null;
        OwnerChanged(network, formerOwner, heir?.Node ?? 0, "succession");
    }

    private bool MaySucceed(ModelNetwork network, ModelMember member)
    {
        if (IsExpired(member)) return false;
        return Version < 14 || (member is { Role: Role.Admin, ImposedEnd: null } && !IsSuspended(network, member.Node));
    }

    /// <summary>The member with the lowest rank succeeds an owner. Among equals, the first member wins.</summary>
    private (bool, bool, bool, bool) RankAsHeir(ModelNetwork network, ModelMember member)
    {
        if (IsSuspended(network, member.Node)) return (true, true, true, true);
        var expires = EndOf(member.Node, member.End) is not null;
        var isPlain = member.Role != Role.Admin;
        return HasGuests ? (false, member.ImposedEnd is not null, isPlain, expires) : (false, HasDates && expires, isPlain, false);
    }

    private void OwnerChanged(ModelNetwork network, uint oldOwner, uint newOwner, string cause) =>
        _successionEvents.Add((network.Id, Text(
            "network.owner_changed",
            ("network_id", network.Id), ("old_owner", oldOwner), ("new_owner", newOwner), ("cause", cause))));

    private Code Promote(PromoteMember m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (OwnerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var network = Network(m.Network)!;
        if (!network.Enterprise) return Code.EnterpriseRequired;
        if (network.Member(m.Target.Value) is not { } target) return Code.NotAMember;
        if (target.Role == Role.Owner) return Code.CannotChangeOwner;
        if (target.Role == Role.Admin) return Code.AlreadyAdmin;
        if (OutlastsActor(network, target)) return RefuseGuest(network);

        ChangeRole(network, target, Role.Admin);
        _results = new(Role: Role.Admin);
        return Code.Ok;
    }

    private Code Demote(DemoteMember m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (OwnerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var network = Network(m.Network)!;
        if (!network.Enterprise) return Code.EnterpriseRequired;
        if (network.Member(m.Target.Value) is not { } target) return Code.NotAMember;
        if (target.Role == Role.Owner) return Code.CannotChangeOwner;
        if (target.Role == Role.Member) return Code.AlreadyPlainMember;

        ChangeRole(network, target, Role.Member);
        _results = new(Role: Role.Member);
        return Code.Ok;
    }

    /// <summary>Changes a role. A demotion also removes the tokens, invites and join keys that the member created in this network.</summary>
    private void ChangeRole(ModelNetwork network, ModelMember member, Role role, string? cause = null)
    {
        List<(string, object)> attributes =
        [
            ("target_node_id", member.Node), ("network_id", network.Id), ("old_role", member.Role), ("new_role", role),
        ];
        if (cause is not null) attributes.Add(("cause", cause));
        Own(role == Role.Admin ? "member.promoted" : "member.demoted", [.. attributes]);
        member.Role = role;
        if (role != Role.Member) return;

        if (Version >= 15) EndTokens(network, member.Node);
        DropSentIn(network, member.Node, "inviter_demoted");
        DropKeysOf(network, member.Node, "creator_demoted");
    }

    private Code Transfer(TransferOwnership m)
    {
        if (m.ToRegistry && !m.NewOwner.IsNobody) return Code.InvalidArgument;
        if (Fields(m.Network, m.ToRegistry ? null : m.NewOwner, m.Node) is not Code.Ok and var fault) return fault;
        if (OwnerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var network = Network(m.Network)!;
        if (!IsAdmin && (m.ToRegistry || network.IsOwnedByRegistry)) return Code.AdminRequired;

        _results = new(Node: new(network.Owner?.Node ?? 0));
        if (m.ToRegistry)
        {
            if (network.IsOwnedByRegistry) return Code.AlreadyOwner;
            HandOver(network, successor: null);
            return Code.Ok;
        }

        if (!network.Enterprise) return Code.EnterpriseRequired;
        if (network.Member(m.NewOwner.Value) is not { } successor) return Code.NotAMember;
        if (successor.Role == Role.Owner) return Code.AlreadyOwner;
        if (IsSuspended(network, successor.Node)) return Code.Suspended;
        if (!HasGuests && OutlastsActor(network, successor)) return Code.RoleRequired;

        HandOver(network, successor);
        return Code.Ok;
    }

    /// <summary>Hands a network to a member, or to the registry for null.</summary>
    private void HandOver(ModelNetwork network, ModelMember? successor)
    {
        var owner = network.Owner;
        Own(
            "network.ownership_transferred", ("network_id", network.Id), ("old_owner", owner?.Node ?? 0),
            ("new_owner", successor?.Node ?? 0), ("new_owner_old_role", successor?.Role ?? Role.None));
        owner?.Role = Role.Admin;
        successor?.Role = Role.Owner;
        network.IsOwnedByRegistry = successor is null;
    }

    private Code ChangeTags(NetworkId network, NodeId node, IReadOnlyList<string> given, NodeId? claimed, Func<List<string>, IEnumerable<string>> change)
    {
        if (Fields(network, node, claimed) is not Code.Ok and var fault) return fault;
        if (ManagerGate(network, claimed) is not Code.Ok and var refusal) return refusal;
        if (given.Count > Limits.TagsMax) return Code.TooManyTags;
        if (!given.All(tag => IsLabel(tag, Limits.TagBytesMax))) return Code.TagInvalid;
        if (Network(network)!.Member(node.Value) is not { } target) return Code.NotAMember;
        var tags = change(target.Tags).Distinct().ToList();
        if (tags.Count > Limits.TagsMax) return Code.TooManyTags;

        target.TagsSetter = Caller;
        if (tags.SequenceEqual(target.Tags)) return Code.Ok;
        GiveTags(Network(network)!, target, tags);
        return Code.Ok;
    }

    private void GiveTags(ModelNetwork network, ModelMember member, List<string> tags)
    {
        OwnEndingTags(network, member.Node, "member_tags.changed", ("network_id", network.Id), ("target_node_id", member.Node), ("tags", tags));
        member.Tags = tags;
    }
}
