using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Events;
using Membership.Protocol.Json;
using Membership.State;

namespace Membership.Client;

/// <summary>Compares the description of one network with the registry, and lists the steps that remove the differences.</summary>
/// <remarks>
/// A plan in parts first removes and suspends members, then changes tags and rules in a <see cref="TagOrder"/>, and finally adds members. So between two
/// transactions, each pair of peers is one that the network had before, or one that the description allows.
/// </remarks>
internal sealed partial class NetworkPlan
{
    // The most steps that the owners and the rules take in their shared transaction.
    private const int OwnerAndRulesSteps = 12;

    private readonly NetworkDescription _wanted;
    private readonly PlanBasis _basis;
    private readonly NetworkInfo? _info;
    private readonly List<NodeId> _guards = [];

    // The changes that may remove further records, each with the words for these records.
    private readonly Dictionary<PlannedChange, Func<Belongings, IEnumerable<string>>> _losses = [];

    // Null when the steps are meant for one transaction.
    private readonly TagOrder? _order;

    // The settings after the steps so far.
    private NetworkDescription _now;

    // The line with both complete lists of peer rules. Plan ids depend on it, but the preview shows only the difference.
    private PlannedChange? _rulesChange;

    private List<PlannedChange> _previewed = [];

    private NetworkPlan(NetworkDescription wanted, HeldNetwork? held, PlanBasis basis, TagOrder? order = null)
    {
        Held = held;
        _order = order;
        (_wanted, _basis, Id) = (wanted, basis, held?.Id ?? default);
        _info = held?.Info;
        _now = held?.Settings ?? new(wanted.Name) { Enterprise = false, MaxMembers = 0, AllowedPorts = [], Description = "", ExprPolicy = "", Roles = [] };
        _members = held?.Members.ToDictionary(member => member.Address.Node, member => (member.Role, (IReadOnlyList<string>)member.Tags)) ?? [];
        _held = held?.Members.ToDictionary(member => member.Address.Node) ?? [];
        _suspended = [.. _held.Keys.Where(node => _held[node].IsSuspended)];
        _listed = [.. (wanted.Members ?? []).Where(member => !basis.HasExpired(member) && !basis.IsGone(member) && !IsBarred(member))];
        _expiries = _held.Values.Where(member => member.OwnExpiresAt is not null).ToDictionary(member => member.Address.Node, member => Expiry.At(member.OwnExpiresAt!.Value));
    }

    public string Name => _wanted.Name;

    /// <summary>The id; the default value for a new network.</summary>
    public NetworkId Id { get; }

    public NetworkDescription Wanted => _wanted;

    /// <summary>The network in the registry; null for a new one.</summary>
    public HeldNetwork? Held { get; }

    public bool IsRenamed => Held is not null && Held.Settings.Name != Name;

    public IEnumerable<NodeId> FinalMembers => _members.Keys;

    public List<PlanStep> Steps { get; private set; } = [];

    /// <summary>Warns that members can lose peers between the parts; null when they keep them.</summary>
    public PlanRemark? Disruption { get; private set; }

    /// <summary>An estimate of the bytes that the plan frees beside those of its steps: cleared removals, and the values of departing members.</summary>
    public long ClearedBytes { get; private set; }

    /// <summary>The changes that the plan id covers.</summary>
    public List<PlannedChange> Changes { get; private set; } = [];

    public List<PlanRemark> Remarks { get; } = [];

    /// <summary>The changes with those of the preview. The plan id omits the preview, because its counts change with each ephemeral machine.</summary>
    public IEnumerable<PlannedChange> ShownChanges => Changes.Where(change => change != _rulesChange).Concat(_previewed);

    public PeerChange Peers { get; private set; }

    public bool IsDeletion { get; private init; }

    private PeerRules FormerRules => _info?.PeerRules ?? PeerRules.Everybody;

    private PeerRules FinalRules => _wanted.PeerRules ?? FormerRules;

    private bool HasPeerRules => !FormerRules.IsDefault || !FinalRules.IsDefault;

    private bool OrdersAccess => HasPeerRules || _order is not null;

    /// <summary>Plans a network of the description.</summary>
    /// <param name="wanted">The description.</param>
    /// <param name="held">The network in the registry; null when it does not exist.</param>
    /// <param name="basis">The facts of the whole plan.</param>
    /// <exception cref="PlanException">The description contradicts itself or the network.</exception>
    public static NetworkPlan Of(NetworkDescription wanted, HeldNetwork? held, PlanBasis basis)
    {
        var plan = Make(wanted, held, basis);
        plan.Split(mayAddTags: true);
        if (wanted.PeerRules is null && plan.HasPeerRules) plan.Remark($"keeps its peer rules {ListOf(plan.FormerRules.Pairs)}, which are not listed");
        return plan;
    }

    /// <summary>Plans the deletion of a network that the description lacks.</summary>
    public static NetworkPlan OfDeletion(HeldNetwork held, PlanBasis basis)
    {
        var plan = new NetworkPlan(held.Settings, held, basis) { IsDeletion = true };
        plan.Changes.Add(new(plan.Name, null, AccessEffect.None, "is deleted") { Deletes = true });
        plan.Removes(all => all.OfNetwork(held.Settings));
        foreach (var member in held.Members) plan.Note("loses access", member.Address.Node, AccessEffect.Loses);
        foreach (var member in held.Members.Where(member => member is { IsSuspended: true, IsNodeSuspended: false, AwaitsApproval: false }))
            plan.Remark("is suspended, and the suspension is deleted with the network", member.Node);
        plan.Add("name", (all, network) => all.DeleteNetwork(network));
        plan._members.Clear();
        return plan;
    }

    /// <summary>Returns the steps of each transaction.</summary>
    public IEnumerable<List<PlanStep>> Parts()
    {
        for (var done = 0; done < Steps.Count;)
        {
            var count = new PlanBatch(_basis).Fill(Steps.Skip(done), Id);
            yield return Steps.GetRange(done, count);
            done += count;
        }
    }

    /// <summary>If one transaction cannot hold the steps, replaces them with steps that can be interrupted. The changes stay the same.</summary>
    /// <param name="mayAddTags">True to let members hold former and final tags at once.</param>
    public void Split(bool mayAddTags)
    {
        if (!Parts().Skip(1).Any()) return;
        var before = _held.Values.Where(member => !member.IsSuspended).ToDictionary(member => member.Node, member => (IReadOnlyList<string>)member.Tags);
        var after = _members.Where(member => !_suspended.Contains(member.Key)).ToDictionary(member => member.Key, member => member.Value.Tags);
        var withRulesMax = Math.Min(_basis.StepsMax, Limits.Production.TransactionStepsMax - OwnerAndRulesSteps);
        var owners = new[] { _formerOwner, Owner }.OfType<NodeId>().Distinct();
        var order = TagOrder.Of(new(FormerRules, before), new(FinalRules, after), owners, withRulesMax, mayAddTags);
        Steps.Clear();
        Steps = Make(_wanted, Held, _basis, order).Steps;
        var cause = mayAddTags ? "the plan found no safe order for their tags" : "the state has no capacity for their old and new tags together";
        Disruption = order.Disrupted == 0 ? null : new(Name, null, $"{order.Disrupted} members can lose peers between the parts, because {cause}");
    }

    /// <summary>Adds a line after each change that removes further records.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public async Task ListLossesAsync(IMembership membership, CancellationToken cancel)
    {
        if (_losses.Count == 0) return;
        var belongings = await Belongings.ReadAsync(membership, Id, cancel).ConfigureAwait(false);
        Changes = [.. Changes.SelectMany(WithLosses)];
        ClearedBytes += _held.Keys.Where(node => !_members.ContainsKey(node)).Sum(node => belongings.ValueBytes.GetValueOrDefault(node));

        PlannedChange[] WithLosses(PlannedChange change) => _losses.TryGetValue(change, out var find) && string.Join(", ", find(belongings)) is { Length: > 0 } text
            ? [change, new(Name, change.Node, AccessEffect.None, $"loses {text}") { Deletes = true }]
            : [change];
    }

    /// <summary>Adds the effects on peers, tokens and join keys.</summary>
    /// <param name="reads">The registry.</param>
    /// <param name="events">The events of the plan's dry run.</param>
    public async Task PreviewAsync(OptionalReads reads, IReadOnlyList<Event> events)
    {
        // During a hold, an expired member has no removal yet. Only the dry run of its admission reveals it.
        var expired = events.OfType<NetworkLeft>().Where(left => left.Network == Id && left.Cause == DepartureCause.Expired).Select(left => left.Node);
        if (expired.FirstOrDefault(node => _members.ContainsKey(node) && !_held.ContainsKey(node)) is { IsNobody: false } returning)
            throw Fault("node_id", $"it has expired, so delete it from the file, or run 'membership member set {Id} {returning} member'", returning);

        HashSet<NodeId> suspending = [.. _suspended.Where(node => _held.GetValueOrDefault(node) is not { IsSuspended: true })];
        NodeId?[] setters = [_info?.AdminTokenSetBy, _info?.JoinTokenSetBy];
        HashSet<NodeId> demoting = [.. setters.OfType<NodeId>().Where(node => BecomesPlain(node) && _held.GetValueOrDefault(node)?.Role >= Role.Admin)];
        if (!HasPeerRules && suspending.Count + demoting.Count == 0 && Changes.All(line => line.Effect == AccessEffect.None)) return;

        // Another join rule discards the join token, whoever has set it.
        var network = _info is null || _wanted.JoinRule is null or JoinRule.Token ? _info : _info with { JoinTokenSetBy = null };
        var change = new AccessChange(Name, network)
        {
            Rules = IsDeletion ? null : FinalRules,
            Members = _held,
            FinalTags = _members.ToDictionary(member => member.Key, member => member.Value.Tags),
            Leaving = IsDeletion ? [] : [.. _held.Keys.Where(node => !_members.ContainsKey(node))],
            Joining = [.. _members.Keys.Where(node => !_held.ContainsKey(node)).Select(_basis.Joining.GetValueOrDefault).OfType<NodeInfo>()],
            RuleAfterKick = _wanted.JoinRule ?? _info?.JoinRule,
            Suspending = suspending,
            Demoting = demoting,
            Events = events,
        };
        var preview = await AccessPreview.ReadAsync(reads, change).ConfigureAwait(false);
        Peers = preview.Peers.GetValueOrDefault();
        ClearedBytes += preview.ClearedRemovals * PlanLimits.RemovalBytes;
        if (HasPeerRules) _previewed = [.. preview.Changes];
        foreach (var warning in preview.Warnings) Remark(warning.Text, warning.Node);
        if (reads.Warning is { } incomplete) Remark(incomplete);
    }

    /// <summary>Lists the steps for one transaction or, with an order, for several.</summary>
    public static NetworkPlan Make(NetworkDescription wanted, HeldNetwork? held, PlanBasis basis, TagOrder? order = null)
    {
        var plan = new NetworkPlan(wanted, held, basis, order);
        plan.SetName(isNew: held is null);
        var enterprise = wanted.Enterprise ?? held?.Settings.Enterprise ?? true;
        var rule = wanted.JoinRule ?? held?.Settings.JoinRule ?? JoinRule.Invite;
        if (!enterprise && rule.HasInvites()) throw plan.Fault("enterprise", "this join rule needs the value true");
        if (enterprise != plan._now.Enterprise) plan.Note($"enterprise: {(enterprise ? "on" : "off")}");

        var owner = plan.FindOwner();
        if (held is null) plan.Create(owner, rule, enterprise);
        else if (wanted.Rules is { } rules && rules != held.Settings.Rules) throw plan.Fault("rules", "they cannot change after the creation of the network");

        // Strangers must not join under the former peer rules.
        var opensLate = plan.OrdersAccess && wanted.JoinRule == JoinRule.Open;
        if (!opensLate) plan.SetJoinRule();
        plan.MakeRoom(owner);
        if (opensLate) plan.SetJoinRule();

        // The settings are final before members join, because the member limit may rise.
        var first = plan.Steps.Count;
        plan.SetPolicy(held?.Settings.MaxMembers ?? 0);
        plan.SetDocuments();
        plan.RestoreEnterprise(first);
        plan.SetEnterprise(enterprise);
        plan.SetMembers();
        plan.SetEnterprise(enterprise);
        return plan;
    }

    private static bool IsSameDocument(string one, string other)
    {
        if (CanonicalJson.Of(Encoding.UTF8.GetBytes(one)).Span.SequenceEqual(CanonicalJson.Of(Encoding.UTF8.GetBytes(other)).Span)) return true;
        try
        {
            return one.Length > 0 && other.Length > 0 && JsonElement.DeepEquals(JsonElement.Parse(one), JsonElement.Parse(other));
        }
        catch (ArgumentOutOfRangeException)
        {
            // A number has an exponent beyond 32 bits, so only its text can be compared.
            return false;
        }
    }

    private static string? TokenFor(JoinRule rule) => rule == JoinRule.Token ? RandomNumberGenerator.GetHexString(48) : null;

    // A document in a string does not count towards the nesting of the request.
    private static string? Quote(string? document) => document is { Length: > 0 } ? $"\"{JsonEncodedText.Encode(document)}\"" : null;

    private static string ListOf<T>(IEnumerable<T> items) => $"[{string.Join(", ", items)}]";

    private static string TextOf(JoinRule rule) => rule == JoinRule.Token ? "token, with a random token" : rule.ToText();

    private void SetName(bool isNew)
    {
        if (isNew && _wanted.RenamedFrom is { } former) Remark($"is new, because no network has the name {former}");
        if (_now.Name == Name) return;
        CheckName();
        Note($"is renamed from {_now.Name}");
        Add("name", (all, network) => all.RenameNetwork(network, Name));
    }

    private void CheckName()
    {
        if (NameRules.FindNetworkNameProblem(Name) is { } problem) throw Fault("name", $"{char.ToLowerInvariant(problem[0])}{problem[1..^1]}");
    }

    private void Create(NodeId? owner, JoinRule rule, bool enterprise)
    {
        CheckName();
        var network = new NewNetwork
        {
            Creator = owner,
            Name = Name,
            JoinRule = rule,
            JoinToken = TokenFor(rule),
            Enterprise = enterprise,
            Rules = _wanted.Rules,
            ExprPolicy = Quote(_wanted.ExprPolicy),
        };
        var first = Steps.Count;
        var growth = PlanLimits.NetworkBytes + RecordBytes.Of(Name) + PlanLimits.BytesOf([]) + (_wanted.ExprPolicy?.Length ?? 0);
        NodeId[] named = owner is null ? [] : [owner.Value];
        Steps.Add(new(new(Name, null, "name"), (all, _) => all.CreateNetwork(network), named, network.ExprPolicy?.Length ?? 0) { Growth = growth });
        Changes.Insert(0, new(Name, null, AccessEffect.None, $"is created, join rule {TextOf(rule)}"));
        if (network.ExprPolicy is not null) Note("expression policy is set");
        _now = _now with { JoinRule = rule, Enterprise = enterprise, ExprPolicy = _wanted.ExprPolicy ?? "" };
        if (owner is null)
        {
            Note("is owned by the registry");
            return;
        }

        Note("joins as owner", owner, AccessEffect.Gains);
        _members[owner.Value] = (Role.Owner, []);
        SetFirstTerms(_listed.First(member => member.Node == owner), first);
    }

    private void SetJoinRule()
    {
        if (_wanted.JoinRule is not { } rule || rule == _now.JoinRule) return;
        if (rule.HasInvites()) SetEnterprise(true);
        var token = TokenFor(rule);
        Note($"join rule: {_now.JoinRule!.Value.ToText()} -> {TextOf(rule)}");
        if (_now.JoinRule.Value.HasInvites()) Removes(all => all.OfJoinRule(rule));
        Add("join_rule", (all, network) => all.SetJoinRule(network, rule, token));
    }

    // Each field has a step of its own, so that a rejection names the field.
    private void SetPolicy(uint formerMax)
    {
        var max = _wanted.MaxMembers ?? formerMax;
        if (max != formerMax && max > Limits.Production.PolicyMembersMax) throw new PlanException(new(Name, null, "max_members"), Code.PolicyInvalid);
        if (max != formerMax) Note($"max_members: {formerMax} -> {max}");
        SetMaxMembers(max);
        if (_wanted.AllowedPorts?.Distinct().ToArray() is { } ports && !ports.SequenceEqual(_now.AllowedPorts!))
        {
            Note($"allowed_ports: {ListOf(_now.AllowedPorts!)} -> {ListOf(ports)}");
            ChangePolicy("allowed_ports", new() { AllowedPorts = ports }, 11 * ports.Length);
        }

        if (_wanted.Description is not { } text || text == _now.Description) return;
        Note($"description: '{_now.Description}' -> '{text}'");
        ChangePolicy("description", new() { Description = text }, 6 * text.Length);
    }

    private void SetMaxMembers(uint max)
    {
        if (max != _now.MaxMembers) ChangePolicy("max_members", new() { MaxMembers = max }, bytes: 0);
        _now = _now with { MaxMembers = max };
    }

    private void ChangePolicy(string field, PolicyChange change, int bytes)
    {
        SetEnterprise(true);
        Add(field, (all, network) => all.SetNetworkPolicy(network, change), bytes: bytes, growth: 0);
    }

    private void SetDocuments()
    {
        if (_wanted.ExprPolicy is { } document && !IsSameDocument(document, _now.ExprPolicy!))
        {
            var quoted = Quote(document);
            Note($"expression policy is {(quoted is null ? "removed" : "set")}");
            var growth = document.Length - _now.ExprPolicy!.Length;
            Add("expr_policy", (all, network) => all.SetExprPolicy(network, quoted), bytes: quoted?.Length ?? 0, growth: growth);
        }

        if (_wanted.Roles is not { } roles || (roles.Count == _now.Roles!.Count && roles.ToHashSet().SetEquals(_now.Roles))) return;
        foreach (var (id, role) in _now.Roles.Except(roles)) Note($"role {role.ToText()} is no longer pre-assigned to '{id}'");
        foreach (var (id, role) in roles.Except(_now.Roles)) Note($"role {role.ToText()} is pre-assigned to '{id}'");
        SetEnterprise(true);
        var added = roles.Sum(RecordBytes.Of) - _now.Roles.Sum(RecordBytes.Of);
        Add("roles", (all, network) => all.SetRbacPreassignments(network, roles), bytes: roles.Sum(role => 40 + (6 * role.ExternalId.Length)), growth: added);
    }

    private void SetPeerRules()
    {
        var rules = FinalRules;
        if (rules.Equals(FormerRules)) return;
        if (rules.Pairs.Length > PeerRules.PairsMax)
            throw Fault("peer_rules", $"a network can have at most {PeerRules.PairsMax} pairs, not {rules.Pairs.Length}");
        if (TagFormat.FindProblem(Mesh.TagsOf(rules)) is { } problem) throw Fault("peer_rules", problem);
        Note($"peer rules: {ListOf(FormerRules.Pairs)} -> {ListOf(rules.Pairs)}");
        _rulesChange = Changes[^1];
        Add("peer_rules", (all, network) => all.SetPeerRules(network, rules), bytes: 70 * rules.Pairs.Length);
    }

    // A network keeps its policy, its pre-assigned roles and its suspensions without the flag. So the flag is set for the steps that change them.
    private void SetEnterprise(bool enterprise)
    {
        if (enterprise != _now.Enterprise) Add("enterprise", (all, network) => all.SetNetworkEnterprise(network, enterprise));
        _now = _now with { Enterprise = enterprise };
    }

    // After an interruption, the next plan would keep a provisional flag that the description omits. So the flag must not outlast its transaction.
    private void RestoreEnterprise(int first)
    {
        if (_order is null || _wanted.Enterprise is not null || _info is { Enterprise: true }) return;
        SetEnterprise(false);
        KeepTogether(first);
    }

    private void Add(string field, Action<Transaction, NetworkRef> add, NodeId? member = null, int bytes = 0, int? growth = null)
    {
        Steps.Add(new(new(Name, member, field), AddTo, [.. _guards], bytes) { Growth = growth });
        _guards.Clear();

        NetworkRef AddTo(Transaction all, NetworkRef network)
        {
            add(all, network);
            return network;
        }
    }

    // Puts the steps from this index on into one transaction.
    private void KeepTogether(int first)
    {
        for (var i = first; i < Steps.Count - 1; i++) Steps[i] = Steps[i] with { NeedsNext = true };
    }

    private void Note(string text, NodeId? node = null, AccessEffect effect = AccessEffect.None) => Changes.Add(new(Name, node, effect, text));

    private void Removes(Func<Belongings, IEnumerable<string>> find) => _losses[Changes[^1]] = find;

    private void Remark(string text, NodeId? node = null) => Remarks.Add(new(Name, node, text));

    private PlanException Fault(string field, string problem, NodeId? member = null) => new(new(Name, member, field), Code.InvalidArgument, problem);
}
