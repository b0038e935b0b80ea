namespace Membership.Client;

/// <summary>Finds the network of the registry that each description stands for, by its name or its earlier name.</summary>
internal static class NetworkMatches
{
    /// <summary>Returns each description with its network, or with null for a new one. Renames come first, so that each name is free before it is used again.</summary>
    /// <exception cref="PlanException">A rename is ambiguous.</exception>
    public static List<(NetworkDescription Wanted, HeldNetwork? Held)> Of(IReadOnlyList<NetworkDescription> wanted, IEnumerable<HeldNetwork> held)
    {
        var free = new Dictionary<string, HeldNetwork>(StringComparer.Ordinal);
        foreach (var network in held) free[network.Settings.Name] = network;
        var rest = new OrderedDictionary<string, NetworkDescription>(wanted.Select(network => KeyValuePair.Create(network.Name, network)), StringComparer.Ordinal);
        var renames = wanted.Where(network => network.RenamedFrom is { } former && former != network.Name).ToList();
        CheckEach(renames);

        List<(NetworkDescription, HeldNetwork?)> matches = [];
        while (renames.Find(network => !free.ContainsKey(network.Name) && free.ContainsKey(network.RenamedFrom!)) is { } next)
        {
            matches.Add((next, free[next.RenamedFrom!]));
            _ = (free.Remove(next.RenamedFrom!), rest.Remove(next.Name), renames.Remove(next));
        }

        // Both names exist. If a description has the earlier one, the rename is done, and its name serves another network.
        if (renames.Find(network => free.ContainsKey(network.RenamedFrom!) && !rest.ContainsKey(network.RenamedFrom!)) is { } blocked)
            throw Fault(blocked, $"the networks {blocked.RenamedFrom} and {blocked.Name} both exist");
        matches.AddRange(rest.Values.Select(network => (network, free.GetValueOrDefault(network.Name))));
        return matches;
    }

    // After names have gone round in a circle, the registry would not show whether the renames are done.
    private static void CheckEach(List<NetworkDescription> renames)
    {
        var newNames = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var network in renames)
        {
            if (!newNames.TryAdd(network.RenamedFrom!, network.Name)) throw Fault(network, $"network {newNames[network.RenamedFrom!]} has the same earlier name");
            for (var name = network.Name; newNames.TryGetValue(name, out name);)
            {
                if (name == network.Name) throw Fault(network, "networks cannot exchange their names in one plan");
            }
        }
    }

    private static PlanException Fault(NetworkDescription network, string problem) => new(new(network.Name, null, "renamed_from"), Code.InvalidArgument, problem);
}
