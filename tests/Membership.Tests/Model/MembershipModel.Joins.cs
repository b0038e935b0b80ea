namespace Membership.Tests.Model;

// Join keys, join requests, and `set_member`.
internal sealed partial class MembershipModel
{
    private Code SetRole(SetMember m)
    {
        if (Fields(m.Network, m.Target) is not Code.Ok and var fault) return fault;
        if (!IsAdmin) return Code.AdminRequired;
        if (m.Role is not (Role.Member or Role.Admin or Role.Owner)) return Code.InvalidRole;
        if (Network(m.Network) is not { } network) return Code.NetworkNotFound;
        if (Node(m.Target) is not { } node) return Code.NodeNotFound;
        var old = network.Member(node.Id);
        if (old?.Role == Role.Owner && m.Role != Role.Owner) return Code.CannotChangeOwner;
        var isSuspended = IsSuspended(network, node.Id) || (old is null && ModelRemovals.IsSuspended(network, node));
        if (m.Role == Role.Owner && old?.Role != Role.Owner && isSuspended) return Code.Suspended;
        if (old is null && network.IsFull) return Code.NetworkFull;
        if (old is null && IsAtItsLimit(m.Target)) return Code.TooManyMemberships;

        if (old is null) Kept.Forget(node.Key, 0);
        var member = old ?? Admit(network, node, Role.Member);
        if (member.Role != Role.Owner && m.Role == Role.Owner) HandOver(network, member);
        else if (member.Role != Role.Owner && member.Role != m.Role) ChangeRole(network, member, m.Role);
        _results = new(Role: member.Role, Flag: old is not null);
        return Code.Ok;
    }

    private Code CreateKey(CreateJoinKey m)
    {
        if (m.KeyId == 0 || !IsDescription(m.Label)) return Code.InvalidArgument;
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        if (m.Enrols && !IsAdmin) return Code.AdminRequired;
        if (!IsExternalId(m.ExternalId)) return Code.ExternalIdInvalid;
        if (TimeLeft(m.Expiry) is not { } left || m.MemberLifetimeS > Limits.LifetimeMaxS) return Code.ExpiryInvalid;
        if (m.NodeLifetimeS > 0 && (m.NodeLifetimeS < Limits.EphemeralLifetimeMinS || m.NodeLifetimeS > Limits.LifetimeMaxS)) return Code.ExpiryInvalid;
        if (m.Tags.Length > Limits.TagsMax) return Code.TooManyTags;
        if (!m.Tags.All(tag => IsLabel(tag, Limits.TagBytesMax))) return Code.TagInvalid;
        var network = Network(m.Network)!;
        if (network.Keys.Count(IsLive) >= Limits.JoinKeysMax) return Code.TooManyJoinKeys;
        if (network.Keys.ContainsKey(m.KeyId)) return Code.KeyInUse;

        var key = new ModelJoinKey(m, _actor.Kind == ActorKind.Node ? _actor.Id : 0, left == 0 ? null : Time + left, [.. m.Tags.Distinct()], Used: 0);
        network.Keys = network.Keys.Add(m.KeyId, key with { TokenSetter = IsNetworkAdminOf(m.Network) ? network.AdminToken!.Value.Setter.Value : 0 });
        _results = new(Number: m.KeyId);
        (string, object)[] attributes =
        [
            ("network_id", network.Id), ("key_id", m.KeyId), ("label", m.Label), ("expires_at", key.End / 1000 ?? 0), ("uses", m.Uses), ("tags", key.Tags),
            ("member_lifetime_s", m.MemberLifetimeS),
        ];
        if (m.Enrols) attributes = [.. attributes, ("enrols", true), ("node_lifetime_s", m.NodeLifetimeS)];
        Own("join_key.created", m.RequiresApproval ? [.. attributes, ("requires_approval", true)] : attributes);
        return Code.Ok;
    }

    private Code RevokeKey(RevokeJoinKey m)
    {
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        if (LiveKey(m.Network, m.KeyId) is null) return Code.JoinKeyNotFound;

        DropKey(Network(m.Network)!, m.KeyId, "revoked");
        return Code.Ok;
    }

    private Code UseKey(JoinWithKey m)
    {
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (!IsNodeOrAdmin(m.Node)) return Code.NotAuthorized;
        if (Node(m.Node) is not { } node) return Code.NodeNotFound;
        if (Version >= 9 && Network(m.Network)?.Member(node.Id) is not null) return Code.AlreadyMember;
        if (ShownKey(m.Network, m.KeyId, m.Proof, node.Key, node) is not { } key) return Code.JoinTokenInvalid;
        var network = Network(m.Network)!;
        if (network.Member(node.Id) is not null) return Code.AlreadyMember;
        if (network.IsFull) return Code.NetworkFull;
        if (IsAtItsLimit(m.Node)) return Code.TooManyMemberships;

        Spend(network, key, node);
        return Code.Ok;
    }

    private Code Enrol(EnrolNode m)
    {
        if (Fields(m.Network) is not Code.Ok and var fault) return fault;
        if (m.HostName is not null && !IsHostName(m.HostName)) return Code.InvalidArgument;
        if (EnrolMachine(m) is not Code.Ok and var refusal) return refusal;

        if (HasMachines && IsAdmin) (_shownActor, _actorRole) = (Actor.ForKey(m.PublicKey), "key");
        Claim(Node(_results.Node)!, m.HostName);
        return Code.Ok;
    }

    private Code EnrolMachine(EnrolNode m)
    {
        if (!IsAdmin && !(_actor.Kind == ActorKind.Key && _actor.PublicKey == m.PublicKey)) return Code.NotAuthorized;
        if (m.Verdict == Code.KeyInvalid) return Code.KeyInvalid;
        if (m.Verdict == Code.SignatureInvalid && IsAdmin) return Code.SignatureInvalid;
        if (Nodes.Any(held => held.FormerKeys.Contains(m.PublicKey))) return Code.KeyInUse;
        if (!HasGuests) return EnrolBefore12(m);

        var node = Nodes.Find(held => held.Key == m.PublicKey);
        if (Network(m.Network) is not { } network) return Code.JoinTokenInvalid;
        if (node is not null && network.Member(node.Id) is not null) return EnrolAgain(m, network, node);
        if (ShownKey(m.Network, m.KeyId, m.Proof, m.PublicKey, node) is not { Made.Enrols: true } key) return Code.JoinTokenInvalid;
        if (node is { IsSuspended: true }) return RejectSuspended(m);
        if (Version >= 14 && network.Removals.GetValueOrDefault(m.PublicKey)?.Cause == RemovalCause.Suspended) return RejectSuspended(m);
        if (network.IsFull) return Code.NetworkFull;
        if (node is not null && IsAtItsLimit(new(node.Id))) return Code.TooManyMemberships;
        if (node is not null)
        {
            // The new membership is named after the host name of this request.
            Claim(node, m.HostName);
        }
        else
        {
            if (Register(new(m.PublicKey)) is not Code.Ok and var refusal) return refusal;
            node = Nodes[^1];
            if (key.Made.NodeLifetimeS > 0) ReplaceLifetime(key, node);
            node.FixedEnd = new[] { ModelRemovals.Find(network, m.PublicKey, m.KeyId)?.NodeEnd, Kept.Find(node.Key, 0)?.End }.Min();
            Kept.Forget(node.Key, 0);
            if (node.FixedEnd is not null) Own("node.expiry_set", ("node_id", node.Id), ("expires_at", DateOf(node.FixedEnd)));
            node.ExternalId = key.Made.ExternalId;
            if (node.ExternalId != "") Own("identity.external_id_set", ("node_id", node.Id), ("external_id", node.ExternalId));
        }

        var isLimited = Kept.LimitOf(network, node)?.End < (EndByKey(network, key, node).End ?? long.MaxValue);
        Spend(network, key, node);
        var isApplied = OfferLifetime(network, key, node) is not false && !isLimited;
        Remember(network, key, node, isApplied);
        return Enrolled(network, node, wasMember: false, isApplied);
    }

    private Code EnrolAgain(EnrolNode m, ModelNetwork network, ModelNode node)
    {
        var member = network.Member(node.Id)!;
        var used = node.UsedKeys.FindAll(held => held.Network == network.Id);
        var key = LiveKey(m.Network, m.KeyId) is { Made.Enrols: true } live && live.Made.Verifier.Mac == m.Proof ? live : null;
        if (member.AwaitsApproval && !node.IsSuspended) return EnrolWaiting(m, network, node, key);
        if (IsSuspended(network, node.Id))
        {
            // A suspended member needs the same proof, but no key takes effect.
            if (Version >= 14) return key is not null || used.Exists(held => held.Enrols) ? RejectSuspended(m) : Code.JoinTokenInvalid;
            if (key is not null && !used.Exists(held => held.Enrols)) return Enrolled(network, node, wasMember: true, isApplied: false);
            key = null;
        }

        if (key is not null && (key.Made.RequiresApproval || !IsFor(key, node)))
        {
            // The key gives an active member nothing, but counts as one of its keys.
            if (!used.Exists(held => held.Id == m.KeyId)) Remember(network, key, node, isApplied: false);
            used = node.UsedKeys.FindAll(held => held.Network == network.Id);
            key = null;
        }

        if (key is not null && !used.Exists(held => held.Id == m.KeyId))
        {
            bool?[] terms = [OfferLifetime(network, key, node), OfferTags(network, key, member), OfferExpiry(network, key, member)];
            if (terms.Contains(true) || !terms.Contains(false)) CountUse(network, key, node);
            var isApplied = !terms.Contains(false) && HasExpiryOf(key, member);
            Remember(network, key, node, isApplied);
            return Enrolled(network, node, wasMember: true, isApplied);
        }

        if (!used.Exists(held => held.Enrols)) return Code.JoinTokenInvalid;
        var last = used.FindLast(held => held.Enrols);
        if (last.Id != m.KeyId || last.End is null || key is null) return Enrolled(network, node, wasMember: true, last.Id == m.KeyId && last.End is null);

        bool?[] again = [OfferLifetime(network, key, node), OfferTags(network, key, member), HasExpiryOf(key, member) || MayReplaceExpiry(key, member)];
        if (!again.Contains(false)) Remember(network, key, node);
        return Enrolled(network, node, wasMember: true, isApplied: !again.Contains(false));
    }

    private Code RejectSuspended(EnrolNode m)
    {
        if (Version >= 14) _suspendedMachine = m.PublicKey;
        return Code.Suspended;
    }

    private Code Enrolled(ModelNetwork network, ModelNode node, bool wasMember, bool isApplied)
    {
        RenewLease(node);
        var member = network.Member(node.Id)!;
        _results = new(Node: new(node.Id), Role: member.Role, Number: DateOf(EndOf(node.Id, member.End)), Flag: wasMember);
        if (!isApplied) _results = _results with { Network = new(network.Id) };
        return Code.Ok;
    }

    // Each offer returns true if the key's term replaces the setting, false if another setting stays, and null if both are equal.
    private bool? OfferLifetime(ModelNetwork network, ModelJoinKey key, ModelNode node)
    {
        // A node may shorten an imposed lifetime, which then still is the key's.
        if (key.Made.NodeLifetimeS == 0 ? node.LifetimeS == 0 : node.LifetimeMaxS == key.Made.NodeLifetimeS) return null;
        if (node.LifetimeSetter.Kind is not (SetterKind.Nobody or SetterKind.JoinKey) || network.Member(node.Id)!.Role != Role.Member) return false;
        if (Networks.Count(other => other.Member(node.Id) is not null) > 1 || MembershipsOf(node.Id) > Limits.EphemeralMembershipsMax) return false;
        ReplaceLifetime(key, node);
        return true;
    }

    private void ReplaceLifetime(ModelJoinKey key, ModelNode node)
    {
        GiveLifetime(key, node);
        node.LifetimeSetter = new(SetterKind.JoinKey);
    }

    private bool? OfferTags(ModelNetwork network, ModelJoinKey key, ModelMember member)
    {
        if (member.Tags.SequenceEqual(key.Tags) || LeavesTagsAlone(key)) return null;
        if (member.TagsSetter.Kind is not (SetterKind.Nobody or SetterKind.JoinKey)) return false;
        if (key.Made.MemberLifetimeS > 0 && !MayReplaceExpiry(key, member)) return false;
        GiveTags(network, member, key.Tags);
        member.TagsSetter = new(SetterKind.JoinKey);
        return true;
    }

    private bool? OfferExpiry(ModelNetwork network, ModelJoinKey key, ModelMember member)
    {
        if (HasExpiryOf(key, member)) return null;
        if (!MayReplaceExpiry(key, member)) return false;
        (var end, member.ExpirySetter) = WithinKept(network, member, (EndIn(key.Made.MemberLifetimeS * 1000L), member.ExpirySetter));
        if (end == member.End) return false;
        GiveEnd(network, member, end);
        return true;
    }

    private bool HasExpiryOf(ModelJoinKey key, ModelMember member) => member.End == EndIn(key.Made.MemberLifetimeS * 1000L);

    private bool LeavesTagsAlone(ModelJoinKey key) => Version >= 14 && key.Tags.Count == 0;

    private bool MayReplaceExpiry(ModelJoinKey key, ModelMember member)
    {
        if (member is not { Role: Role.Member, ExpirySetter.Kind: SetterKind.JoinKey }) return false;
        var keepsTagsOfKey = LeavesTagsAlone(key) && member is { Tags.Count: > 0, TagsSetter.Kind: SetterKind.JoinKey };
        var extends = (EndIn(key.Made.MemberLifetimeS * 1000L) ?? long.MaxValue) > member.End;
        return !(keepsTagsOfKey && extends);
    }

    private Code Lift(LiftRemoval m)
    {
        if (Fields(m.Network) is not Code.Ok and var fault) return fault;
        if (!IsAdmin) return Code.AdminRequired;
        if (Network(m.Network) is not { } network) return Code.NetworkNotFound;

        _results = new(Flag: Removals.Lift(network, m.PublicKey));
        if (_results.Flag) Own("removal.lifted", ("network_id", network.Id), ("public_key", m.PublicKey.ToString()));
        return Code.Ok;
    }

    private Code EnrolBefore12(EnrolNode m)
    {
        var (node, network) = (Nodes.Find(held => held.Key == m.PublicKey), Network(m.Network));
        var isMember = node is not null && network?.Member(node.Id) is not null;
        var key = ShownKey(m.Network, m.KeyId, m.Proof, m.PublicKey, node) is { Made.Enrols: true } shown ? shown : null;
        if (key is null && !(isMember && node!.UsedKeys.Exists(used => used.Enrols && used.Network == network!.Id))) return Code.JoinTokenInvalid;
        var isApplied = key is not null || (node!.UsedKeys.FindLast(used => used.Enrols && used.Network == network!.Id) is var last
            && last.Id == m.KeyId && !(last.End <= Time));
        if (key is not null && isMember && Version < 11) Remember(network!, key, node!);
        else if (key is not null && isMember) isApplied = TakeEffect(network!, key, node!);
        if (key is not null && !isMember)
        {
            if (network!.IsFull) return Code.NetworkFull;
            if (node is not null && IsAtItsLimit(new(node.Id))) return Code.TooManyMemberships;
            if (node is null)
            {
                if (Register(new(m.PublicKey)) is not Code.Ok and var refusal) return refusal;
                node = Nodes[^1];
                node.LifetimeS = node.LifetimeMaxS = key.Made.NodeLifetimeS;
                if (node.LifetimeS > 0) Own("node.ephemeral_set", ("node_id", node.Id), ("lifetime_s", node.LifetimeS));
            }

            Spend(network, key, node);
            isApplied = !MustKeepLifetime(network, key, node);
            if (isApplied && Version >= 11) GiveLifetime(key, node);
        }

        return Enrolled(network!, node!, isMember, isApplied || Version < 11);
    }

    private bool TakeEffect(ModelNetwork network, ModelJoinKey key, ModelNode node)
    {
        var member = network.Member(node.Id)!;
        var end = new[] { EndIn(key.Made.MemberLifetimeS * 1000L), RefusesFrom(network.Id, key, node.Key, node), ImposedEnd(network, key.Creator) }.Min();
        if (MustKeepLifetime(network, key, node) || (member.Role != Role.Member && end != member.End)) return false;

        GiveLifetime(key, node);
        if (!member.Tags.SequenceEqual(key.Tags)) Own("member_tags.changed", ("network_id", network.Id), ("target_node_id", node.Id), ("tags", key.Tags));
        (member.Tags, member.HasChosenEnd) = (key.Tags, false);
        if (member.End != end) GiveEnd(network, member, end);
        RevokeTokensOf(node.Id);
        CountUse(network, key, node);
        return true;
    }

    private static bool HasLifetimeOf(ModelJoinKey key, ModelNode node) =>
        (node.LifetimeS, node.LifetimeMaxS) == (key.Made.NodeLifetimeS, key.Made.NodeLifetimeS);

    private bool MustKeepLifetime(ModelNetwork network, ModelJoinKey key, ModelNode node) =>
        !HasLifetimeOf(key, node) && (network.Member(node.Id)!.Role != Role.Member || MembershipsOf(node.Id) > 1);

    private void GiveLifetime(ModelJoinKey key, ModelNode node)
    {
        if (HasLifetimeOf(key, node)) return;
        if (node.LifetimeS != key.Made.NodeLifetimeS) Own("node.ephemeral_set", ("node_id", node.Id), ("lifetime_s", key.Made.NodeLifetimeS));
        node.LifetimeS = node.LifetimeMaxS = key.Made.NodeLifetimeS;
        RestartLease(node);
        RevokeTokensOf(node.Id);
    }

    private void Spend(ModelNetwork network, ModelJoinKey key, ModelNode node)
    {
        var id = key.Made.KeyId;
        var byKey = EndByKey(network, key, node);
        var member = Admit(network, node, key: id, needsApproval: key.Made.RequiresApproval);
        member.TagsSetter = member.ExpirySetter = Recorded(SetterKind.JoinKey);
        if (key.Tags.Count > 0) GiveTags(network, member, key.Tags);
        if (HasGuests) LimitByKey(network, key, member, byKey);
        else Inherit(network, member, key.Creator, EndIn(key.Made.MemberLifetimeS * 1000L), RefusesFrom(network.Id, key, node.Key, node));
        _results = new(Role: member.Role, Number: DateOf(member.End));
        if (network.Keys.ContainsKey(id)) CountUse(network, key, node);
    }

    /// <summary>Gives a new member the earliest of the key's expiry, its own former ones, and that of the guest behind the key.</summary>
    private void LimitByKey(ModelNetwork network, ModelJoinKey key, ModelMember member, (long? End, Setter Setter) byKey)
    {
        (var end, member.ExpirySetter) = WithinKept(network, member, byKey);
        Inherit(network, member, key.Creator == 0 ? key.TokenSetter : key.Creator, [end]);
    }

    private (long? End, Setter Setter) EndByKey(ModelNetwork network, ModelJoinKey key, ModelNode node)
    {
        var former = ModelRemovals.Find(network, node.Key, key.Made.KeyId);
        (long? End, Setter Setter)[] ends =
        [
            (EndIn(key.Made.MemberLifetimeS * 1000L), new(SetterKind.JoinKey)),
            (former?.MemberEnd, former?.MemberEndSetter ?? default),
            (node.FixedEnd is null ? former?.NodeEnd : null, new(SetterKind.Admin)),
        ];
        return ends.MinBy(one => one.End ?? long.MaxValue);
    }

    private (long? End, Setter Setter) WithinKept(ModelNetwork network, ModelMember member, (long? End, Setter Setter) offered) =>
        Kept.LimitOf(network, Node(new(member.Node))!) is { } kept && !(offered.End <= kept.End) ? (kept.End, kept.Setter) : offered;

    private void CountUse(ModelNetwork network, ModelJoinKey key, ModelNode node)
    {
        var id = key.Made.KeyId;
        network.Keys = network.Keys.SetItem(id, key with { Used = key.Used + 1 });
        if (key.Used + 1 == key.Made.Uses) DropKey(network, id, "used_up");
        if (key.Made.Enrols || (Version >= 11 && network.Keys.ContainsKey(id))) Remember(network, key, node);
    }

    private ModelJoinKey? ShownKey(NetworkId network, uint id, TokenMac proof, PublicKey pair, ModelNode? node) =>
        LiveKey(network, id) is { } key && key.Made.Verifier.Mac == proof && !IsPaused(Network(network)!, key) && !Refuses(Network(network)!, key, pair, node)
        && (node is null || IsFor(key, node))
            ? key
            : null;

    private static bool IsFor(ModelJoinKey key, ModelNode node) => key.Made.ExternalId == "" || key.Made.ExternalId == node.ExternalId;

    private bool IsPaused(ModelNetwork network, ModelJoinKey key) => IsSuspendedMember(network, key.Creator) || IsSuspendedMember(network, key.TokenSetter);

    private bool Refuses(ModelNetwork network, ModelJoinKey key, PublicKey pair, ModelNode? node) =>
        HasGuests ? Removals.Refuses(network, pair, key.Made.KeyId) : RefusesFrom(network.Id, key, pair, node) <= Time;

    private bool IsLive(KeyValuePair<uint, ModelJoinKey> key) => !(key.Value.End <= Time);

    private ModelJoinKey? LiveKey(NetworkId network, uint id) => Network(network)?.Keys.FirstOrDefault(key => key.Key == id && IsLive(key)).Value;

    private void DropKey(ModelNetwork network, uint id, string cause)
    {
        Own("join_key.removed", ("network_id", network.Id), ("key_id", id), ("cause", network.Keys[id].End <= Time ? "expired" : cause));
        network.Keys = network.Keys.Remove(id);
    }

    private void DropKeysOf(ModelNetwork network, uint creator, string cause)
    {
        foreach (var (id, _) in network.Keys.Where(key => key.Value.Creator == creator)) DropKey(network, id, cause);
    }

    private Code Ask(RequestJoin m)
    {
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (!IsNodeOrAdmin(m.Node)) return Code.NotAuthorized;
        if (Node(m.Node) is not { } node) return Code.NodeNotFound;
        if (Network(m.Network) is not { } network) return Code.NetworkNotFound;
        if (network.JoinRule != JoinRule.Approval) return Code.NotApprovalNetwork;
        if (network.Member(node.Id) is not null) return Code.AlreadyMember;

        _results = new(Flag: HasAsked(network, node.Id));
        if (_results.Flag) return Code.Ok;
        if (Networks.Count(other => HasAsked(other, node.Id)) >= Limits.NodeJoinRequestsMax) return Code.TooManyJoinRequests;
        if (Nodes.Count(other => HasAsked(network, other.Id)) >= Limits.NetworkJoinRequestsMax) return Code.TooManyJoinRequests;

        DropRequest(network, node.Id, "expired");
        network.Requests = network.Requests.Add(node.Id, Time);
        Own("join_request.created", ("network_id", network.Id), ("node_id", node.Id));
        return Code.Ok;
    }

    private Code DecideRequest(DecideJoinRequest m)
    {
        if (Fields(m.Network, m.Target, m.Node) is not Code.Ok and var fault) return fault;
        if (ManagerGate(m.Network, m.Node) is not Code.Ok and var refusal) return refusal;
        var network = Network(m.Network)!;
        if (!HasAsked(network, m.Target.Value)) return Code.JoinRequestNotFound;
        if (m.Approve && network.IsFull) return Code.NetworkFull;
        if (m.Approve && IsAtItsLimit(m.Target)) return Code.TooManyMemberships;

        DropRequest(network, m.Target.Value, m.Approve ? "approved" : "declined");
        if (m.Approve) Inherit(network, Admit(network, Node(m.Target)!), Sponsor);
        return Code.Ok;
    }

    private Code Withdraw(WithdrawJoinRequest m)
    {
        if (Fields(m.Network, m.Node) is not Code.Ok and var fault) return fault;
        if (!IsNodeOrAdmin(m.Node)) return Code.NotAuthorized;
        if (Network(m.Network) is not { } network || !HasAsked(network, m.Node.Value)) return Code.JoinRequestNotFound;

        DropRequest(network, m.Node.Value, "withdrawn");
        return Code.Ok;
    }

    private bool HasAsked(ModelNetwork network, uint node) => network.Requests.TryGetValue(node, out var time) && Time - time <= Limits.InviteTtlMs;

    private void DropRequest(ModelNetwork network, uint node, string cause)
    {
        if (!network.Requests.ContainsKey(node)) return;

        Own("join_request.removed", ("network_id", network.Id), ("node_id", node), ("cause", HasAsked(network, node) ? cause : "expired"));
        network.Requests = network.Requests.Remove(node);
    }

    private void DropRequests(ModelNetwork network, string cause)
    {
        foreach (var node in network.Requests.Keys) DropRequest(network, node, cause);
    }

    private void DropExpiredKeysAndRequests(int max)
    {
        var keys = from network in Networks from key in network.Keys where !IsLive(key) orderby key.Value.End, network.Id, key.Key select (network, key.Key);
        foreach (var (network, id) in keys.Take(max).ToList()) DropKey(network, id, "expired");

        var requests =
            from network in Networks
            from request in network.Requests
            where !HasAsked(network, request.Key)
            orderby request.Value, network.Id, request.Key
            select (network, request.Key);
        foreach (var (network, node) in requests.Take(max).ToList()) DropRequest(network, node, "expired");
    }

    private void SweepKeysAndRequests(int max)
    {
        DropExpiredKeysAndRequests(max);
        if (_ownEvents.Count > 0) Revision++;
        PublishAsSystem();
    }
}
