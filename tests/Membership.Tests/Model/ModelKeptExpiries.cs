namespace Membership.Tests.Model;

/// <summary>An expiry that is kept for a key pair. Network 0 stands for the node's fixed expiry.</summary>
internal sealed record ModelKeptExpiry(PublicKey Pair, ushort Network, long End, Setter Setter);

/// <summary>The kept expiries of the model, since state version 13. Source: reference/admission.md, kept expiries.</summary>
internal sealed class ModelKeptExpiries(MembershipModel model)
{
    public ModelKeptExpiry? Find(PublicKey pair, ushort network) => AllOf(pair).Find(kept => kept.Network == network && kept.End > model.Time);

    public ModelKeptExpiry? LimitOf(ModelNetwork network, ModelNode node) =>
        new[] { Find(node.Key, network.Id), node.FixedEnd is null ? Find(node.Key, 0) : null }.MinBy(kept => kept?.End ?? long.MaxValue);

    public void Keep(PublicKey pair, ushort network, long? end, Setter setter)
    {
        if (!(end > model.Time) || setter.Kind is SetterKind.JoinKey or SetterKind.Nobody) return;
        Forget(pair, network);
        var all = model.KeptRecords.Add(new(pair, network, end.Value, setter));
        var byDate = all.Where(kept => kept.Network == network).OrderBy(kept => kept.End).ThenBy(kept => kept.Pair);
        model.KeptRecords = all.RemoveRange(byDate.SkipLast(model.Limits.RemovedKeyPairsMax));
    }

    public void Forget(PublicKey pair, ushort network) => model.KeptRecords = model.KeptRecords.RemoveAll(kept => kept.Pair == pair && kept.Network == network);

    public void EndNode(ModelNode node)
    {
        Keep(node.Key, 0, node.FixedEnd, new(SetterKind.Admin));
        foreach (var kept in AllOf(node.Key)) node.FormerKeys.ForEach(pair => Keep(pair, kept.Network, kept.End, kept.Setter));
    }

    public void Rotate(ModelNode node, PublicKey pair)
    {
        var moved = AllOf(node.Key);
        model.KeptRecords = model.KeptRecords.RemoveRange(moved);
        moved.ForEach(kept => Keep(pair, kept.Network, kept.End, kept.Setter));
    }

    public void CopyFromRemovals()
    {
        var removals = from network in model.Networks from held in network.Removals orderby held.Value.Revision, network.Id select (network.Id, held);
        foreach (var (network, (pair, removal)) in removals)
        {
            Keep(pair, network, removal.MemberEnd, removal.MemberEndSetter);
            if (!model.Nodes.Exists(node => node.Key == pair || node.FormerKeys.Contains(pair))) Keep(pair, 0, removal.NodeEnd, new(SetterKind.Admin));
        }
    }

    private List<ModelKeptExpiry> AllOf(PublicKey pair) => [.. model.KeptRecords.Where(kept => kept.Pair == pair)];
}
