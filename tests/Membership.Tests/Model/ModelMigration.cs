namespace Membership.Tests.Model;

/// <summary>The rise to state version 12, which turns the memory of join keys into removals.</summary>
internal sealed class ModelMigration(MembershipModel model)
{
    public void Run()
    {
        foreach (var network in model.Networks)
        {
            foreach (var node in model.Nodes) MigrateNode(network, node);
        }

        foreach (var network in model.Networks.OrderBy(network => network.Id))
        {
            foreach (var (id, key) in network.Keys)
            {
                foreach (var (pair, removed) in key.RemovedPairs) MigratePair(network, key.Made, pair, removed.End, removed.Revision);
                network.Keys = network.Keys.SetItem(id, key with { RemovedPairs = key.RemovedPairs.Clear() });
            }
        }
    }

    private static ModelRemoval From(ModelRemoval removal, long? end) =>
        end is null || removal.End <= end ? removal
        : end == 0 ? removal with { Cause = RemovalCause.Removed, MemberEnd = null }
        : removal with { Cause = RemovalCause.Expired, MemberEnd = end };

    private void MigrateNode(ModelNetwork network, ModelNode node)
    {
        node.UsedKeys = node.UsedKeys.ConvertAll(used => used.Network == network.Id && WasOnlyShown(used.Id) ? used with { End = 0 } : used);
        if (network.Member(node.Id) is not null) return;

        var keys = ModelRemovals.KeysOf(network, node).RemoveAll(used => WasOnlyShown(used.Id));
        var removal = new ModelRemoval(RemovalCause.None, node.Id, At: 0, model.Revision, keys);
        var refusing = node.UsedKeys.FindAll(used => used.Network == network.Id && network.Keys.GetValueOrDefault(used.Id) is { Used: > 0 });
        removal = From(removal, refusing.Min(used => used.End));
        if (!(removal.End <= model.Time) && refusing.Exists(used => used.Enrols)) removal = removal with { Cause = RemovalCause.Left };
        if (removal.Cause != RemovalCause.None) model.Removals.Store(network, node.Key, removal);

        bool WasOnlyShown(uint key) => network.Keys.GetValueOrDefault(key) is { Used: 0 };
    }

    // The pair may belong to a new node. If the key has admitted this node, too, the node's memory counts.
    private void MigratePair(ModelNetwork network, CreateJoinKey key, PublicKey pair, long end, ulong revision)
    {
        var node = model.Nodes.Find(held => held.Key == pair || held.FormerKeys.Contains(pair));
        if (node is not null && ModelRemovals.KeysOf(network, node).Exists(used => used.Id == key.KeyId)) return;
        if (node is not null && network.Member(node.Id) is not null)
        {
            node.UsedKeys = node.UsedKeys.Insert(0, (network.Id, key.KeyId, key.Enrols, 0));
            return;
        }

        var place = node?.Key ?? pair;
        var removal = network.Removals.GetValueOrDefault(place) ?? new(RemovalCause.None, node?.Id ?? 0, At: 0, revision, []);
        if (!removal.Keys.Contains((key.KeyId, key.Enrols))) removal = removal with { Keys = removal.Keys.Add((key.KeyId, key.Enrols)) };
        model.Removals.Store(network, place, From(removal, end));
    }
}
