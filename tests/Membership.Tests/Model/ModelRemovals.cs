using System.Collections.Immutable;

namespace Membership.Tests.Model;

/// <summary>The removals of the model, since state version 12. Source: reference/admission.md, removals.</summary>
internal sealed class ModelRemovals(MembershipModel model)
{
    /// <summary>Returns the record of a pair that a key has admitted.</summary>
    public static ModelRemoval? Find(ModelNetwork network, PublicKey pair, uint key) =>
        network.Removals.GetValueOrDefault(pair) is { } removal && removal.Keys.Exists(used => used.Id == key) ? removal : null;

    public static ImmutableList<(uint Id, bool Enrols)> KeysOf(ModelNetwork network, ModelNode node) =>
        [.. node.UsedKeys.Where(used => used.Network == network.Id).Select(used => (used.Id, used.Enrols))];

    /// <summary>Any admission ends a removal. The former keys have then admitted the member, but have not taken effect.</summary>
    public static void Admit(ModelNetwork network, ModelNode node)
    {
        if (network.Removals.GetValueOrDefault(node.Key) is not { } removal) return;
        network.Removals = network.Removals.Remove(node.Key);
        foreach (var (id, enrols) in removal.Keys)
            node.UsedKeys = node.UsedKeys.RemoveAll(used => (used.Network, used.Id) == (network.Id, id)).Add((network.Id, id, enrols, 0));
    }

    public bool Refuses(ModelNetwork network, PublicKey pair, uint key) => Find(network, pair, key) is { } removal
        && (removal.End <= model.Time || (removal.Cause == RemovalCause.Left && removal.Keys.Contains((key, true))));

    public void DepartSuspended(ModelNetwork network, ModelNode node) => Store(network, node.Key, New(RemovalCause.Suspended, network, node));

    public static bool IsSuspended(ModelNetwork network, ModelNode node) => network.Removals.GetValueOrDefault(node.Key)?.Cause == RemovalCause.Suspended;

    public void Depart(ModelNetwork network, ModelNode node, ModelDeparture departure)
    {
        var removal = New(departure.Cause, network, node);
        if (removal.Keys.IsEmpty)
        {
            if (model.Version < 14 || departure.EndsNode) return;
            var imposed = network.Member(node.Id)!.ImposedEnd;
            if (departure.IsByCaller) Store(network, node.Key, removal);
            else if (imposed <= model.Time) Store(network, node.Key, removal with { Cause = RemovalCause.Expired, MemberEnd = imposed });
            return;
        }

        if (!departure.IsByCaller)
        {
            var member = network.Member(node.Id)!;
            var isDropped = !departure.IsChosen && member.ExpirySetter.Kind == SetterKind.JoinKey && !(member.End <= model.Time);
            if (member.ImposedEnd is { } end && !isDropped) removal = removal with { MemberEnd = end, MemberEndSetter = member.ExpirySetter };
            if (isDropped && model.Kept.LimitOf(network, node) is { } kept) removal = removal with { MemberEnd = kept.End, MemberEndSetter = kept.Setter };
            removal = ByDates(removal, departure.EndsNode ? node.FixedEnd : null);
            var hasLeft = !departure.EndsNode && !(removal.End <= model.Time) && removal.Keys.Exists(used => used.Enrols);
            if (hasLeft) removal = removal with { Cause = RemovalCause.Left };
        }

        if (removal.Cause != RemovalCause.None) Store(network, node.Key, removal);
    }

    /// <summary>Covers all networks whose keys the node has used or that have suspended it, after its memberships have ended.</summary>
    public void EndNode(ModelNode node, ModelDeparture departure)
    {
        foreach (var network in model.Networks.Where(network => IsKeyless(network.Removals.GetValueOrDefault(node.Key))))
            network.Removals = network.Removals.Remove(node.Key);
        foreach (var network in NetworksOf(node))
        {
            var removal = network.Removals.GetValueOrDefault(node.Key);
            if (removal is null && !KeysOf(network, node).Exists(used => network.Keys.ContainsKey(used.Id))) continue;
            if (removal is null || (departure.IsByCaller && !IsSuspended(network, node))) removal = New(departure.Cause, network, node);
            var ofFormerNode = model.Version >= 14 && removal.Node != node.Id ? removal.NodeEnd : null;
            if (!removal.IsByCaller) removal = ByDates(removal, new[] { ofFormerNode, node.FixedEnd }.Min());
            Store(network, node.Key, removal);
            if (removal.Cause != RemovalCause.None) node.FormerKeys.ForEach(pair => Store(network, pair, removal));
        }
    }

    public void Rotate(ModelNode node, PublicKey pair)
    {
        foreach (var network in NetworksOf(node).Where(network => network.Removals.ContainsKey(node.Key)))
            network.Removals = network.Removals.Remove(node.Key).SetItem(pair, network.Removals[node.Key]);
    }

    public bool Lift(ModelNetwork network, PublicKey pair)
    {
        if (network.Removals.GetValueOrDefault(pair) is not { } removal) return false;
        if (removal.Cause == RemovalCause.None && !(removal.End <= model.Time)) return false;
        if (removal.Cause is RemovalCause.Expired or RemovalCause.None)
        {
            model.Kept.Forget(pair, network.Id);
            model.Kept.Forget(pair, 0);
        }

        var lifted = new ModelRemoval(RemovalCause.None, removal.Node, model.Time, model.Revision, removal.Keys);
        var (ofMember, ofNode) = (model.Kept.Find(pair, network.Id), model.Kept.Find(pair, 0));
        if (!removal.Keys.IsEmpty) lifted = lifted with { MemberEnd = ofMember?.End, MemberEndSetter = ofMember?.Setter ?? default, NodeEnd = ofNode?.End };
        Store(network, pair, lifted);
        return true;
    }

    /// <summary>Keeps the latest removals by callers, the latest other ones, and a tenth as many records that only remember keys.</summary>
    public void Store(ModelNetwork network, PublicKey pair, ModelRemoval removal)
    {
        network.Removals = network.Removals.SetItem(pair, removal);
        var max = (int)Math.Ceiling(model.Limits.RemovedKeyPairsMax / (GroupOf(removal).HasOnlyKeys ? 10.0 : 1));
        var group = network.Removals.Where(held => GroupOf(held.Value) == GroupOf(removal)).OrderBy(held => held.Value.Revision);
        network.Removals = network.Removals.RemoveRange(group.SkipLast(max).Select(held => held.Key));

        static (bool IsByCaller, bool HasOnlyKeys, bool IsKeyless) GroupOf(ModelRemoval held) =>
            (held.IsByCaller, held is { Cause: RemovalCause.None, End: null }, IsKeyless(held));
    }

    private static bool IsKeyless(ModelRemoval? removal) => removal is { Keys.IsEmpty: true, Cause: RemovalCause.Kicked or RemovalCause.Expired };

    private static ModelRemoval ByDates(ModelRemoval removal, long? nodeEnd) =>
        removal with { NodeEnd = nodeEnd, Cause = (removal.MemberEnd ?? nodeEnd) is null ? RemovalCause.None : RemovalCause.Expired };

    private ModelRemoval New(RemovalCause cause, ModelNetwork network, ModelNode node) =>
        new(cause, node.Id, model.Time, model.Revision, KeysOf(network, node));

    private IEnumerable<ModelNetwork> NetworksOf(ModelNode node) =>
        model.Networks.Where(network =>
            !KeysOf(network, node).IsEmpty || IsSuspended(network, node) || IsKeyless(network.Removals.GetValueOrDefault(node.Key)));
}
