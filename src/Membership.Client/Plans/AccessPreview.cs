using Membership.Events;

namespace Membership.Client;

/// <summary>
/// The effects of a change on the peers, tokens and join keys of one network, from dry runs and the state. Plans and the CLI's risky commands share it. It
/// omits what the caller may not read.
/// </summary>
internal sealed class AccessPreview
{
    private readonly OptionalReads _reads;
    private readonly AccessChange _change;
    private readonly List<AccessWarning> _warnings = [];
    private SecretEffects? _secrets;
    private AdmittingKeys? _admitting;

    private AccessPreview(OptionalReads reads, AccessChange change)
    {
        _reads = reads;
        _change = change;
    }

    public string Name => _change.Name;

    public NetworkId Id => _change.Network?.Network ?? default;

    /// <summary>The pairs of peers that are gained and lost; null when the members were not read.</summary>
    public PeerChange? Peers { get; private set; }

    /// <summary>The number of removals that the change clears by admitting their machines.</summary>
    public int ClearedRemovals { get; private set; }

    /// <summary>A line for each rule that is removed or added, and one that counts the pairs of peers.</summary>
    public IEnumerable<PlannedChange> Changes
    {
        get
        {
            var former = _change.FormerRules.Pairs;
            var final = _change.Rules?.Pairs ?? former;
            foreach (var pair in former.Except(final)) yield return Line($"peer rule {pair} is removed");
            foreach (var pair in final.Except(former)) yield return Line($"peer rule {pair} is added");
            if (Peers is { } peers) yield return Line($"pairs of peers: {peers.Gained} gained, {peers.Lost} lost");
        }
    }

    public IEnumerable<AccessWarning> Warnings => [.. _warnings, .. _secrets?.Warnings() ?? [], .. _admitting?.Warnings() ?? []];

    public static async Task<AccessPreview> ReadAsync(OptionalReads reads, AccessChange change)
    {
        var preview = new AccessPreview(reads, change);
        if (change.Members is { } members) await preview.ReadMembersAsync(members).ConfigureAwait(false);
        if (change.Rules is { IsDefault: false } rules && rules.Connects([], []))
            preview._warnings.Add(new(null, "the peer rule *:* connects all members, so the other rules have no effect"));
        await preview.WarnOfSuccessorAsync().ConfigureAwait(false);
        if (change is { RuleAfterKick: JoinRule.Open, Leaving.Count: > 0 }) preview.WarnOfOpenNetwork();
        if (change.Network is { } network) await preview.ReadSecretsAsync(network).ConfigureAwait(false);
        if (change is { RuleAfterKick: JoinRule.Token, Leaving.Count: > 0 } && preview._secrets is { KeepsJoinToken: true }) preview.WarnOfJoinToken();
        return preview;
    }

    /// <summary>Warns that a suspension does not stop a node's lease or fixed expiry; null for a permanent node.</summary>
    public static AccessWarning? FindExpiry(NodeInfo node) => node switch
    {
        { Lifetime: not null } => new(
            node.Node,
            $"is ephemeral, and expires at {node.ExpiresAt:u} even while suspended unless it renews its lease",
            $"to keep it, a registry admin can run 'membership node ephemeral {node.Node} off'"),
        { ExpiresAt: { } date } => new(
            node.Node, $"expires at {date:u} even while suspended", $"to keep it, a registry admin can run 'membership node expiry {node.Node} END'"),
        _ => null,
    };

    /// <summary>Completes the warnings from the state after a node has left, and returns its removal if it has one.</summary>
    /// <param name="node">The node.</param>
    /// <param name="pair">Its public key, if known.</param>
    public async Task<RemovalInfo?> ReadDepartureAsync(NodeId node, PublicKey? pair)
    {
        // A caller that can still list removals also still sees who has set the tokens.
        if (await _reads.RemovalsAsync(Id, pair).ConfigureAwait(false) is not { } removals) return null;
        if (_secrets is not null) await _secrets.ReadOutcomeAsync().ConfigureAwait(false);
        var removal = removals.Find(one => one.Node == node || one.PublicKey == pair);
        foreach (var key in removal?.KeyIds ?? []) _admitting?.Add(key, node);
        return removal;
    }

    private async Task ReadMembersAsync(IReadOnlyDictionary<NodeId, MemberInfo> members)
    {
        var final = _change.FinalTags ?? TagsOf(members.Values.Where(member => !_change.Leaving.Contains(member.Node)));
        HashSet<NodeId> suspended = [.. _change.Suspending, .. members.Values.Where(member => member.IsSuspended).Select(member => member.Node)];
        foreach (var node in await ReadJoiningAsync().ConfigureAwait(false))
        {
            if (suspended.Add(node)) _warnings.Add(new(node, "was suspended earlier, and stays so after it joins"));
        }

        Peers = PeerChange.Between(
            new(_change.FormerRules, TagsOf(members.Values.Where(member => !member.IsSuspended))),
            new(_change.Rules ?? _change.FormerRules, final.Where(member => !suspended.Contains(member.Key)).ToDictionary()));

        foreach (var node in _change.Suspending.Where(members.ContainsKey)) await WarnOfExpiryAsync(members[node]).ConfigureAwait(false);
        if (_change.Rules is not { } rules) return;
        var unused = Mesh.TagsOf(rules);
        unused.ExceptWith(final.Values.SelectMany(tags => tags));
        foreach (var tag in unused) _warnings.Add(new(null, $"no member has the tag {tag} of the peer rules"));
    }

    // Returns the new members that are suspended, because their node is, or because they were when they left.
    private async Task<List<NodeId>> ReadJoiningAsync()
    {
        var joining = _change.Joining;
        Dictionary<PublicKey, RemovalInfo> removals = [];
        if (joining.Count > 0 && _change.Network is not null)
        {
            foreach (var removal in await _reads.RemovalsAsync(Id).ConfigureAwait(false) ?? []) removals[removal.PublicKey] = removal;
            foreach (var (node, last) in await Readmissions.ReadAsync(_reads, Id, joining, removals).ConfigureAwait(false))
            {
                if (last.Cause == RemovalCause.Suspended) continue;
                _warnings.Add(new(node, last.HasRemoval ? $"is readmitted, which clears its removal ({last})" : $"is readmitted ({last})"));
            }

            ClearedRemovals = joining.Count(node => removals.ContainsKey(node.PublicKey));
        }

        var suspended = joining.Where(node => node.IsSuspended || removals.GetValueOrDefault(node.PublicKey)?.Cause == RemovalCause.Suspended);
        return [.. suspended.Select(node => node.Node)];
    }

    private async Task WarnOfSuccessorAsync()
    {
        foreach (var change in _change.Events.OfType<OwnerChanged>().Where(one => one.Network == Id && _change.Leaving.Contains(one.OldOwner)))
        {
            if (change.NewOwner.IsNobody)
            {
                var remedy = $"a registry admin can name another with 'membership member set {Id} NODE owner'";
                _warnings.Add(new(null, $"the registry becomes the owner in place of node {change.OldOwner}", remedy));
                continue;
            }

            var successor = await _reads.NodeAsync(change.NewOwner).ConfigureAwait(false);
            var text = AccessWarning.WithName(successor, $"becomes the owner in place of node {change.OldOwner}");
            _warnings.Add(new(change.NewOwner, text, $"a registry admin can choose another with 'membership member set {Id} NODE owner'"));
        }
    }

    private void WarnOfOpenNetwork() => _warnings.Add(new(
        null,
        $"the join rule is open, so {AccessWarning.ListOf(_change.Leaving)} can rejoin at any time",
        $"change it with 'membership network join-rule {Id} RULE'"));

    private void WarnOfJoinToken() => _warnings.Add(new(
        null,
        $"{AccessWarning.ListOf(_change.Leaving)} can rejoin with the join token",
        $"replace it with 'membership network join-rule {Id} token --join-token-file FILE'"));

    private async Task WarnOfExpiryAsync(MemberInfo member)
    {
        var id = member.Node;
        if (member.OwnExpiresAt is { } date)
            _warnings.Add(new(id, $"loses its membership at {date:u} even while suspended", $"to keep it, run 'membership member expiry {Id} {id} END'"));
        if (member.ExpiresAt == member.OwnExpiresAt) return;
        var warning = await _reads.NodeAsync(id).ConfigureAwait(false) is { } node ? FindExpiry(node) : null;
        _warnings.Add(warning ?? new(id, $"expires at {member.ExpiresAt:u} even while suspended", "ask a registry admin to remove its lease or expiry"));
    }

    private async Task ReadSecretsAsync(NetworkInfo network)
    {
        HashSet<NodeId> targets = [.. _change.Leaving, .. _change.Suspending];
        if (targets.Count + _change.Demoting.Count == 0 && _change.Rules is null or { IsDefault: true }) return;
        var keys = await _reads.KeysAsync(Id).ConfigureAwait(false) ?? [];
        _secrets = new(_reads, _change, network, keys);
        await _secrets.ReadAsync().ConfigureAwait(false);

        var working = keys.FindAll(_secrets.KeepsWorking);
        if (_change.WarnsOfReturn) _admitting = await AdmittingKeys.ReadAsync(_reads, Id, targets, working).ConfigureAwait(false);
        if (_change.Rules is { } rules && !rules.Connects([], [])) WarnOfUnmatchedKeys(rules, working);
    }

    private void WarnOfUnmatchedKeys(PeerRules rules, List<JoinKeyInfo> keys)
    {
        // A key can match a rule such as *:monitor, and still have a tag that was renamed.
        var dropped = Mesh.TagsOf(_change.FormerRules);
        dropped.ExceptWith(Mesh.TagsOf(rules));
        foreach (var key in keys)
        {
            var name = AccessWarning.NameOf(key);
            if (rules.SightOf(key.Tags).Tags.IsEmpty)
                _warnings.Add(new(null, $"{name} with the tags [{string.Join(", ", key.Tags)}] matches no peer rule, so its new machines get no peers"));
            else if (key.Tags.FirstOrDefault(dropped.Contains) is { } tag)
                _warnings.Add(new(null, $"{name} still assigns the tag {tag}, which the peer rules no longer use"));
        }
    }

    private static Dictionary<NodeId, IReadOnlyList<string>> TagsOf(IEnumerable<MemberInfo> members) =>
        members.ToDictionary(member => member.Node, member => (IReadOnlyList<string>)member.Tags);

    private PlannedChange Line(string text) => new(Name, null, AccessEffect.None, text);
}
