namespace Membership.Client;

/// <summary>Builds the dry runs for a plan that takes several transactions.</summary>
/// <remarks>
/// A dry run sees only the current state, so it cannot try a part that depends on an earlier one. Each trial is therefore a complete plan for some of the
/// members. The limits that trials share are checked by <see cref="NetworkPlan"/> and <see cref="PlanLimits"/>.
/// </remarks>
internal static class PlanTrials
{
    // A member takes up to four steps. The rest of the transaction is for the settings and the owners.
    private const int MembersMax = 240;

    /// <summary>Returns functions that each fill one transaction. Together, these contain every change of the networks.</summary>
    public static IEnumerable<Func<PlanBatch, int>> Of(IReadOnlyList<NetworkPlan> networks, PlanBasis basis)
    {
        var freed = networks.Where(network => network.IsRenamed).Select(network => network.Held!.Settings.Name).ToHashSet(StringComparer.Ordinal);
        foreach (var network in networks)
        {
            // Only an earlier part frees such a name.
            var name = freed.Contains(network.Name) ? $"trial-{Guid.NewGuid():N}" : network.Name;
            foreach (var steps in network.IsDeletion ? [network.Steps] : Slices(network, name, basis))
            {
                var unit = steps.Select((step, at) => step with { Place = step.Place with { Network = network.Name }, NeedsNext = at < steps.Count - 1 });
                yield return batch => batch.Fill(unit, network.Id);
            }
        }
    }

    private static IEnumerable<List<PlanStep>> Slices(NetworkPlan network, string name, PlanBasis basis)
    {
        var wanted = network.Wanted with { Name = name };
        var listed = (wanted.Members ?? []).ToDictionary(member => member.Node);
        var held = (network.Held?.Members ?? []).ToDictionary(member => member.Node);
        NodeId[] owners = [.. listed.Keys.Where(node => listed[node].Role == Role.Owner), .. held.Keys.Where(node => held[node].Role == Role.Owner)];
        NodeId[] changed = [.. network.Changes.Select(change => change.Node).OfType<NodeId>().Distinct()];

        // The member limit may hold only after the departures of other slices.
        var meetsLimit = network.Steps.Exists(step => step.Place.Field is "max_members" or "node_id");
        var current = network.Held;
        List<PlanStep> lifting = [];
        if (meetsLimit && changed.Length > MembersMax)
        {
            wanted = wanted with { MaxMembers = 0 };
            if (current is { Settings.MaxMembers: > 0 })
            {
                // A new owner joins before the policy changes, and a slice cannot tell that the network is full.
                lifting = NetworkPlan.Make(new(current.Settings.Name) { MaxMembers = 0 }, current with { Members = [] }, basis).Steps;
                current = current with { Settings = current.Settings with { MaxMembers = 0 } };
            }
        }

        foreach (var some in changed.Chunk(MembersMax).DefaultIfEmpty([]))
        {
            var nodes = changed.Length > MembersMax ? some.Union(owners) : listed.Keys.Union(held.Keys);
            var before = current is { } all ? all with { Members = Pick(held, nodes) } : null;
            var after = wanted.Members is null ? wanted : wanted with { Members = Pick(listed, nodes) };
            yield return [.. lifting, .. NetworkPlan.Make(after, before, basis).Steps];

            // Documents can be large, and no member depends on them.
            wanted = wanted with { Roles = null, ExprPolicy = null };
        }
    }

    private static List<T> Pick<T>(Dictionary<NodeId, T> members, IEnumerable<NodeId> nodes) =>
        [.. nodes.Where(members.ContainsKey).Select(node => members[node])];
}
