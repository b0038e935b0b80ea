namespace Membership.Tests.Model;

// The rules of guests. Before state version 12, those of imposed ends, and the memory that join keys have of removed machines.
internal sealed partial class MembershipModel
{
    private static long? ImposedOwnEnd(ModelNetwork network, uint node) => network.Member(node)?.ImposedEnd;

    private static long? ImposedDate(ModelNetwork network, ModelNode node) => new[] { ImposedOwnEnd(network, node.Id), node.FixedEnd }.Min();

    private long? ImposedEnd(ModelNetwork network, uint id) =>
        HasGuests ? ImposedOwnEnd(network, id)
        : Version < 11 || Node(new(id)) is not { } node ? null
        : node.LifetimeMaxS == 0 ? ImposedDate(network, node)
        : new[] { ImposedDate(network, node), node.RenewedEnd, EndIn(node.LifetimeS * 1000L) }.Min();

    private long? ImposedEndOfActor(ModelNetwork network) =>
        Version >= 11 ? ImposedEnd(network, Sponsor) : HasDates ? ImposedOwnEnd(network, Sponsor) : null;

    private Code RefuseGuest(ModelNetwork network)
    {
        if (HasGuests) _refusal = new(Number: DateOf(ImposedEndOfActor(network)));
        return Code.RoleRequired;
    }

    private bool OutlastsActor(ModelNetwork network, ModelMember member) =>
        (ImposedDate(network, Node(new(member.Node))!) ?? long.MaxValue) > ImposedEnd(network, Sponsor);

    private VersionedVerifier TokenOfActor(ModelNetwork network, TokenVerifier verifier) =>
        new(Revision, verifier) { Setter = Version < 11 ? default : IsNetworkAdminOf(new(network.Id)) ? network.AdminToken!.Value.Setter : _actor.Node };

    private void Inherit(ModelNetwork network, ModelMember member, uint sponsor, params long?[] ends)
    {
        if (ends.Append(ImposedEnd(network, sponsor)).Min() is not { } end) return;
        if (!ends.Contains(end)) member.ExpirySetter = Recorded(SetterKind.Node, new(sponsor));
        GiveEnd(network, member, end);
        RevokeTokensOf(member.Node);
        if (HasGuests) _results = _results with { Number = DateOf(end) };
    }

    /// <summary>In state version 11, the tokens of a member end as soon as it has an imposed end.</summary>
    private void RevokeTokensOf(uint node)
    {
        if (HasGuests) return;
        foreach (var network in Networks.Where(network => network.Member(node) is not null).OrderBy(network => network.Id))
        {
            if (ImposedEnd(network, node) is not null) EndTokens(network, node);
        }
    }

    private bool DoTokensEndWith(ModelNetwork network, ModelMember departing) => HasGuests && (IsExpired(departing)
        ? Version >= 15 || departing.ImposedEnd is not null || Node(new(departing.Node))!.FixedEnd <= Time
        : departing.ImposedEnd is not null && (Version >= 13 || ImposedEndOfActor(network) is not null));

    private void EndTokens(ModelNetwork network, uint node)
    {
        foreach (var (id, _) in network.Keys.Where(key => key.Value.TokenSetter == node)) DropKey(network, id, "revoked");
        if (network.AdminToken?.Setter.Value == node)
        {
            network.AdminToken = null;
            Own("network.admin_token_changed", ("network_id", network.Id));
        }

        if (network.JoinToken?.Setter.Value != node) return;
        network.JoinToken = new(Revision, new(network.JoinToken.Value.Verifier.Salt, new(new byte[32])));
        Own("network.join_rule_changed", ("network_id", network.Id), ("old_rule", JoinRule.Token), ("new_rule", JoinRule.Token), ("token_changed", true));
    }

    /// <summary>Returns the time from which a key refuses a machine; null for never.</summary>
    private long? RefusesFrom(ushort network, ModelJoinKey key, PublicKey pair, ModelNode? node)
    {
        if (node?.UsedKeys.FindAll(used => (used.Network, used.Id) == (network, key.Made.KeyId)) is [var own])
            return Version < 11 ? 0 : key.Used == 0 ? null : key.Made.Enrols ? 0 : own.End;
        return key.RemovedPairs.Where(removed => removed.Key == pair || node?.FormerKeys.Contains(removed.Key) is true)
            .Min(removed => (long?)removed.Value.End);
    }

    private void Remember(ModelNetwork network, ModelJoinKey key, ModelNode node, bool isApplied = true)
    {
        node.UsedKeys = node.UsedKeys
            .RemoveAll(used => Network(new(used.Network)) is null || (used.Network, used.Id) == (network.Id, key.Made.KeyId))
            .RemoveAll(used => used.Network == network.Id && !network.Keys.ContainsKey(used.Id) && (key.Made.Enrols || !used.Enrols))
            .Add((network.Id, key.Made.KeyId, key.Made.Enrols, isApplied ? null : 0));
        node.UsedKeys = node.UsedKeys.RemoveRange(node.UsedKeys.Where(used => used.Network == network.Id && !used.Enrols).SkipLast(8));
    }

    private static long? EndFor(ModelJoinKey? key, bool isRemoved, long? date) => key is null or { Used: 0 } ? null : isRemoved ? 0 : date;

    private void RememberEnd(ModelNetwork network, ModelNode node, bool isRemoved) => node.UsedKeys = node.UsedKeys.ConvertAll(used =>
        Version < 11 || used.Network != network.Id
            ? used
            : used with { End = EndFor(network.Keys.GetValueOrDefault(used.Id), isRemoved, ImposedDate(network, node)) });

    private void RememberPairs(ModelNode node, bool isRemoved)
    {
        foreach (var used in node.UsedKeys)
        {
            if (Version < 11 || Network(new(used.Network)) is not { } network || network.Keys.GetValueOrDefault(used.Id) is not { Used: > 0 } key) continue;
            var (end, pairs) = (new[] { used.End, EndFor(key, isRemoved, node.FixedEnd) }.Min(), key.RemovedPairs);
            foreach (var pair in node.FormerKeys.Append(node.Key)) pairs = end is null ? pairs.Remove(pair) : pairs.SetItem(pair, (end.Value, Revision));
            network.Keys = network.Keys.SetItem(used.Id, key with { RemovedPairs = pairs });

            var all = (from held in network.Keys from pair in held.Value.RemovedPairs orderby pair.Value.Revision select (held.Key, Pair: pair.Key)).ToList();
            if (all.Count <= Limits.RemovedKeyPairsMax) continue;
            foreach (var (id, pair) in all.SkipLast(Limits.RemovedKeyPairsMax - (Limits.RemovedKeyPairsMax / 10)))
                network.Keys = network.Keys.SetItem(id, network.Keys[id] with { RemovedPairs = network.Keys[id].RemovedPairs.Remove(pair) });
        }
    }
}
