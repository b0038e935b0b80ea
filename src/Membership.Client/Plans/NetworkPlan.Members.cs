using System.Globalization;
using Membership.State;

namespace Membership.Client;

internal sealed partial class NetworkPlan
{
    private const string OrRegistry = "unless a registry admin first hands the network to the registry";

    // The members after the steps so far.
    private readonly Dictionary<NodeId, (Role Role, IReadOnlyList<string> Tags)> _members;

    private readonly Dictionary<NodeId, MemberInfo> _held;

    // The described members, without those that have expired, were kicked or are gone.
    private readonly List<MemberDescription> _listed;

    // The expiries after the steps so far.
    private readonly Dictionary<NodeId, Expiry> _expiries;

    // The suspended members after the steps so far.
    private readonly HashSet<NodeId> _suspended;

    private NodeId? _formerOwner;

    // The present owner, when the described one has expired or is gone.
    private NodeId? _successor;

    /// <summary>The listed members that the plan could do without. An owner is not among them, because its departure passes the network on.</summary>
    public IEnumerable<MemberDescription> SkippableMembers
    {
        get
        {
            NodeId?[] owners = [_formerOwner, Owner];
            return (_wanted.Members ?? []).Where(member => !owners.Contains(member.Node));
        }
    }

    /// <summary>The listed members whose date has passed, and that the network no longer has.</summary>
    public IEnumerable<PlanMember> ExpiredMembers =>
        from member in SkippableMembers where _basis.HasExpired(member) && !_held.ContainsKey(member.Node) select new PlanMember(Name, member.Node);

    /// <summary>The listed members that stay out because a caller has removed them.</summary>
    public IEnumerable<PlanMember> KeptOut =>
        from member in _wanted.Members ?? []
        where IsBarred(member) && !_basis.HasExpired(member) && _basis.Barred[(Id, member.Node)].Cause != RemovalCause.Expired
        select new PlanMember(Name, member.Node);

    private NodeId? Owner => _members.Where(member => member.Value.Role == Role.Owner).Select(member => (NodeId?)member.Key).FirstOrDefault();

    /// <summary>Returns the remark on a listed member that has expired or, without a date, whose node is not registered.</summary>
    public static string SkipRemark(Expiry? expiredAt) =>
        expiredAt is { } date ? $"is skipped, because it expired at {TextOf(date)}" : "is skipped, because it is not registered";

    private static string TextOf(Expiry expiry) =>
        expiry == Expiry.Never ? "never" : DateTimeOffset.FromUnixTimeSeconds(expiry.Seconds).ToString("u", CultureInfo.InvariantCulture);

    // Returns the owner that the description names, unless this member has expired or is gone.
    private NodeId? FindOwner()
    {
        var (seen, owner) = (new HashSet<NodeId>(), (NodeId?)null);
        foreach (var member in _wanted.Members ?? [])
        {
            if (!seen.Add(member.Node)) throw Fault("node_id", "the node is listed twice", member.Node);
            if (member.Expiry is { IsDate: false, Seconds: > 0 }) throw Fault("expires_at", "it must be a date, because a duration would begin anew with each plan", member.Node);
            if (member.Role != Role.Owner) continue;
            owner = owner is null ? member.Node : throw Fault("role", $"node {owner} is the owner already", member.Node);
        }

        if (owner is null || _listed.Any(member => member.Node == owner)) return owner;
        if (Owner is { } present && present != owner) Remark($"stays the owner in place of node {owner}", _successor = present);
        return null;
    }

    // Returns the members that must leave, and remarks on the others that the description and the registry do not share.
    private List<NodeId> FindRemoved()
    {
        List<NodeId> removed = [];
        if (_wanted.Members is not { } described) return removed;
        foreach (var member in described)
        {
            if (_basis.HasExpired(member) && _held.ContainsKey(member.Node)) removed.Add(member.Node);
            else if (_basis.HasExpired(member)) Remark(SkipRemark(member.Expiry), member.Node);
            else if (_basis.IsGone(member)) Remark(SkipRemark(expiredAt: null), member.Node);
            else if (IsBarred(member)) Remark(BarredRemark(member), member.Node);
        }

        var named = described.Select(member => member.Node).ToHashSet();
        foreach (var (node, member) in _held.Where(member => !named.Contains(member.Key) && member.Key != _successor))
        {
            // Removing a waiting member would decline it.
            if (member.AwaitsApproval) Remark("is not listed, and keeps waiting for approval", node);
            else if (_basis.Prune && _basis.IsLasting(member)) removed.Add(node);
            else Remark($"is not listed, and stays as {member.Role.ToText()}{EndOf(member)}", node);
        }

        return removed;
    }

    private bool IsBarred(MemberDescription member) => _basis.Barred.ContainsKey((Id, member.Node));

    private string BarredRemark(MemberDescription member) =>
        $"stays out ({_basis.Barred[(Id, member.Node)]}): delete it from the file, or readmit it with 'membership member set {Id} {member.Node} member'";

    private string EndOf(MemberInfo member)
    {
        if (_expiries.TryGetValue(member.Address.Node, out var date)) return $" until it expires at {TextOf(date)}";
        return _basis.IsLasting(member) ? "" : " until its lease lapses";
    }

    // Sets the owner, removes and suspends members, and replaces the peer rules. A plan in parts also changes the tags that the rules name.
    private void MakeRoom(NodeId? owner)
    {
        var (listed, former, removed) = (_listed.Select(member => member.Node).ToHashSet(), _formerOwner = Owner, FindRemoved());

        if (owner is null && former is { } leaves && removed.Contains(leaves)) throw Fault("members", $"one of them needs the role owner, {OrRegistry}");

        var (count, max) = (_members.Count - removed.Count + listed.Count(node => !_members.ContainsKey(node)), _wanted.MaxMembers ?? _now.MaxMembers);
        if (max > 0 && count > max) throw Fault("max_members", $"the network would have {count} members, and allows {max}");

        var leavesEarly = removed.ToLookup(node => OrdersAccess && node != former);
        foreach (var node in leavesEarly[true]) Remove(node);
        foreach (var member in _listed.Where(member => member.Node != former && _held.ContainsKey(member.Node))) Suspend(member);
        Retag(_order?.Early);

        // The owner changes first, because an owner cannot leave. A full network needs room for a new one.
        var first = Steps.Count;
        if (owner is { } joining && !_members.ContainsKey(joining) && _now.MaxMembers > 0 && _members.Count >= _now.MaxMembers)
            SetMaxMembers(_members.Count < Limits.Production.PolicyMembersMax ? (uint)_members.Count + 1 : 0);
        if (owner is { } next && next != former) SetOwner(next, former, changesAgain: former is { } old && (removed.Contains(old) || BecomesPlain(old)));
        foreach (var node in leavesEarly[false]) Remove(node);
        foreach (var member in _listed.Where(member => member.Node == former)) Suspend(member);
        SetPeerRules();
        Retag(_order?.WithRules);
        if (_order is not null && _wanted.MaxMembers is null) SetMaxMembers(max!.Value);
        RestoreEnterprise(first);

        // A new owner must meet neither the former rules, nor a former owner that goes.
        if (OrdersAccess) KeepTogether(first);
        Retag(_order?.Late);
    }

    private void Remove(NodeId node)
    {
        Guard(node);
        Note("loses access", node, AccessEffect.Loses);
        Removes(all => all.OfMember(node, leaves: true));
        Add("members", (all, network) => all.LeaveNetwork(node, network), growth: PlanLimits.KeylessRemovalBytes - PlanLimits.BytesOf(_members[node].Tags));
        Steps[^1] = Steps[^1] with { Node = node };
        _members.Remove(node);
    }

    private void Suspend(MemberDescription member)
    {
        var node = member.Node;
        if (!member.IsSuspended || !_suspended.Add(node)) return;
        if (_members[node].Role == Role.Owner) throw Fault("suspended", "an owner cannot be suspended", node);
        var first = Steps.Count;
        SetEnterprise(true);
        Guard(node);
        Note("is suspended", node);
        Add("suspended", (all, network) => all.SetMemberSuspended(network, node, suspended: true), node);
        RestoreEnterprise(first);
    }

    private void Retag(IEnumerable<(NodeId Node, string[] Tags)>? changes)
    {
        foreach (var (node, tags) in changes ?? []) SetTags(node, tags);
    }

    private void SetMembers()
    {
        foreach (var member in _listed)
        {
            var role = member.Node == _successor ? Role.Owner : member.Role ?? (_members.TryGetValue(member.Node, out var held) ? held.Role : Role.Member);
            SetRole(member, role, wasOwner: member.Node == _formerOwner);
            SetExpiry(member);
            if (!member.IsOptional && _held.TryGetValue(member.Node, out var present) && present.ExpiresAt != present.OwnExpiresAt)
                Remark("expires with its registration, and then stops the plan unless it is optional", member.Node);
            if (_held.GetValueOrDefault(member.Node) is { AwaitsApproval: true })
                Remark($"keeps waiting for approval: approve it with 'membership member resume {Id} {member.Node}'", member.Node);
            else if (!member.IsSuspended && _suspended.Contains(member.Node)) Remark("is suspended, and stays so", member.Node);

            // The node's suspension hides that of the member, so a step for it would appear in every plan.
            if (member.IsSuspended && _held.GetValueOrDefault(member.Node) is { IsNodeSuspended: true })
                Remark("is suspended in all networks, so the plan skips its suspension in this one: suspend the member before resuming the node", member.Node);
            SetTags(member.Node, member.Tags?.Distinct(StringComparer.Ordinal).ToArray());
        }
    }

    private bool BecomesPlain(NodeId node) => _listed.Any(member => member.Node == node && member.Role == Role.Member);

    private void SetOwner(NodeId owner, NodeId? former, bool changesAgain)
    {
        if (former is { } old) Guard(old);
        SetRole(_listed.First(member => member.Node == owner), Role.Owner, wasOwner: false);
        if (former is not { } admin) return;
        _members[admin] = _members[admin] with { Role = Role.Admin };
        if (!changesAgain) Note("role: owner -> admin", admin);
    }

    private void SetRole(MemberDescription member, Role role, bool wasOwner)
    {
        var node = member.Node;
        var isMember = _members.TryGetValue(node, out var held);
        if (held.Role == role && isMember) return;
        if (held.Role == Role.Owner) throw Fault("role", $"another member needs the role owner, {OrRegistry}", node);
        if (isMember) Note($"role: {(wasOwner ? Role.Owner : held.Role).ToText()} -> {role.ToText()}", node);
        else Note($"joins as {role.ToText()}", node, AccessEffect.Gains);
        if (isMember && role == Role.Member) Removes(all => all.OfMember(node, leaves: false));
        Guard(node);
        var first = Steps.Count;
        Add(isMember ? "role" : "node_id", (all, network) => all.SetMember(network, node, role), node, growth: isMember ? null : PlanLimits.BytesOf([]));
        _members[node] = (role, held.Tags ?? []);
        if (isMember) return;
        Steps[first] = Steps[first] with { Joins = true };
        SetFirstTerms(member, first);
    }

    // A plan in several transactions must not leave a new member without its expiry or its suspension.
    private void SetFirstTerms(MemberDescription member, int joinStep)
    {
        if (member.Expiry is { IsDate: true }) SetExpiry(member);
        Suspend(member);
        KeepTogether(joinStep);
    }

    private void SetExpiry(MemberDescription member)
    {
        var (node, present) = (member.Node, _expiries.GetValueOrDefault(member.Node));
        if (member.Expiry is null && present != Expiry.Never) Remark($"keeps its expiry at {TextOf(present)}, which is not listed", node);
        if (member.Expiry is not { } expiry || expiry == present) return;
        Guard(node);
        Note($"expiry: {TextOf(present)} -> {TextOf(expiry)}", node);
        var growth = present == Expiry.Never ? RecordBytes.Expiry + RecordBytes.ExpiringMember : 0;
        Add("expires_at", (all, network) => all.SetMemberExpiry(network, node, expiry), node, growth: growth);
        _expiries[node] = expiry;
    }

    private void SetTags(NodeId node, string[]? tags)
    {
        if (tags is null || tags.SequenceEqual(_members[node].Tags)) return;

        // The registry's rejection would not say what is wrong with the tags.
        if (tags.Length > Limits.Production.TagsMax)
            throw new PlanException(new(Name, node, "tags"), Code.TooManyTags, $"a member can have {Limits.Production.TagsMax} tags, not {tags.Length}");
        if (TagFormat.FindProblem(tags) is { } problem) throw new PlanException(new(Name, node, "tags"), Code.TagInvalid, problem);
        Note($"tags: {ListOf(_members[node].Tags)} -> {ListOf(tags)}", node);
        Guard(node);
        var growth = PlanLimits.BytesOf(tags) - PlanLimits.BytesOf(_members[node].Tags);
        Add("tags", (all, network) => all.SetMemberTags(network, node, tags), node, tags.Sum(tag => 3 + tag.Length), growth);
        _members[node] = _members[node] with { Tags = tags };
    }

    private void Guard(NodeId node) => _guards.Add(node);
}
