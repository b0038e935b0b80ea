using System.Text.Json.Nodes;
using Membership;
using Membership.Client;

namespace PilotFront.Old;

/// <summary>
/// Makes networks at the old registry equal to those of the cluster: name, enterprise flag, members and roles. By these, the old registry decides which nodes
/// may connect to each other. Clients read all other properties from the cluster. A copy is deleted only when the cluster has deleted its network.
/// </summary>
internal sealed class NetworkCopies(MembershipClient cluster, OldRegistry old, FrontStore store, JoinProofs proofs)
{
    private readonly Dictionary<ushort, string> _names = [];
    private readonly HashSet<ushort> _enterprise = [];

    // Join tokens from before the front, which joining nodes have shown.
    private readonly Dictionary<ushort, string> _tokens = [];

    /// <summary>Forgets the copies that the old registry has lost in a crash. Call this method once for each connection.</summary>
    public async Task RefreshAsync(CancellationToken cancel)
    {
        foreach (var network in await old.ListNetworksAsync(cancel))
        {
            _names[network.Id] = network.Name;
            if (network.IsEnterprise) _enterprise.Add(network.Id);
        }

        var lost = store.Read(state => state.Networks.Where(pair => !_names.ContainsKey(pair.Value)).Select(pair => pair.Key).ToList());
        if (lost.Count > 0) store.Change(state => lost.ForEach(network => state.Networks.Remove(network)));
    }

    /// <summary>
    /// Finds the copies that exist before the first start, by their names and then by their ids, because an import changes invalid names. Clients can then be
    /// served while the members are still being compared.
    /// </summary>
    public async Task AdoptAsync(CancellationToken cancel)
    {
        await RefreshAsync(cancel);
        var copies = _names.ToDictionary(network => network.Value, network => network.Key);
        var others = new List<ushort>();
        var found = new Dictionary<ushort, ushort>();
        await foreach (var network in cluster.EnumerateNetworksAsync(cancel: cancel))
        {
            if (copies.Remove(network.Name, out var copy)) found[network.Network.Value] = copy;
            else others.Add(network.Network.Value);
        }

        foreach (var network in others.Intersect(copies.Values)) found[network] = network;
        store.Change(state =>
        {
            foreach (var (network, copy) in found) state.Networks[network] = copy;
        });
    }

    /// <summary>Returns the names of the networks that only the old registry has.</summary>
    public IEnumerable<string> FindUnknown() =>
        _names.Keys.Except(store.Read(state => state.Networks.Values.ToList())).Select(copy => _names[copy]).Order(StringComparer.Ordinal);

    /// <summary>Makes the copy of one network equal, or deletes it if the cluster does not have the network.</summary>
    /// <returns>The differences that remain.</returns>
    /// <exception cref="OldRegistryException">The old registry has refused to create, show or delete the copy.</exception>
    public async Task<IReadOnlyList<string>> CopyAsync(NetworkId network, CancellationToken cancel)
    {
        var found = await cluster.GetNetworkAsync(network, cancel: cancel);
        if (found.Code == Code.NetworkNotFound)
        {
            await DeleteAsync(network, cancel);
            return [];
        }

        var info = found.Require();
        var listed = await cluster.EnumerateNodesAsync(network, cancel: cancel).ToListAsync(cancel);
        var members = new Dictionary<NodeId, string>();
        foreach (var member in listed) members[member.Address.Node] = member.Role.ToText();
        var copy = CopyOf(network) ?? await CreateAsync(info, cancel);
        var equal = new MemberCopy(old, proofs, info, members, copy, _enterprise.Contains(copy))
        {
            Tokens = [store.Read(state => state.JoinToken), .. _tokens.TryGetValue(copy, out var older) ? [older] : Array.Empty<string>()],
        };
        try
        {
            List<string> problems = [.. await equal.RunAsync(cancel), .. UnenforcedRules.Of(info, listed)];
            return await TryNameAsync(copy, info.Name, cancel) is { } refusal ? [.. problems, refusal] : problems;
        }
        finally
        {
            if (equal.ShownToken is { } shown) _tokens[copy] = shown;
            _ = equal.IsEnterprise ? _enterprise.Add(copy) : _enterprise.Remove(copy);
        }
    }

    private async Task DeleteAsync(NetworkId network, CancellationToken cancel)
    {
        if (CopyOf(network) is not { } copy) return;
        try
        {
            await ChangeAsync("delete_network", copy, cancel);
        }
        catch (OldRegistryException e) when (e.Says("not found"))
        {
            // An earlier attempt has deleted it.
        }

        _names.Remove(copy);
        _enterprise.Remove(copy);
        _tokens.Remove(copy);
        store.Change(state => state.Networks.Remove(network.Value));
    }

    private async Task<string?> TryNameAsync(ushort copy, string name, CancellationToken cancel)
    {
        if (_names.GetValueOrDefault(copy) == name) return null;
        try
        {
            if (HolderOf(name) is { } holder) await RenameAsync(holder, $"former-{holder}", cancel);
            await RenameAsync(copy, name, cancel);
            return null;
        }
        catch (OldRegistryException e)
        {
            return $"its name cannot be changed ({e.Message})";
        }
    }

    // Another copy may still have the name, because its own change of name comes later.
    private ushort? HolderOf(string name) => _names.FirstOrDefault(other => other.Value == name).Key is var holder and not 0 ? holder : null;

    private async Task<ushort> CreateAsync(NetworkInfo network, CancellationToken cancel)
    {
        if (HolderOf(network.Name) is { } holder && store.Read(state => state.Networks.ContainsValue(holder))) await RenameAsync(holder, $"former-{holder}", cancel);

        // Of all requests, only this one needs no live node as the creator. It returns an existing network with this name.
        var blueprint = new JsonObject
        {
            ["name"] = network.Name, ["join_rule"] = "token", ["join_token"] = store.Read(state => state.JoinToken), ["enterprise"] = network.Enterprise,
        };
        var created = (await old.AskAsync("provision_network", cancel, ("blueprint", blueprint)))["network_id"]!.GetValue<ushort>();
        _names[created] = network.Name;
        store.Change(state => state.Networks[network.Network.Value] = created);
        return created;
    }

    private async Task RenameAsync(ushort copy, string name, CancellationToken cancel)
    {
        await ChangeAsync("rename_network", copy, cancel, ("name", name));
        _names[copy] = name;
    }

    private ushort? CopyOf(NetworkId network) => store.Read(state => state.Networks.TryGetValue(network.Value, out var copy) ? copy : (ushort?)null);

    private Task<JsonObject> ChangeAsync(string type, ushort copy, CancellationToken cancel, params IEnumerable<(string Name, JsonNode? Value)> fields) =>
        old.AskAsync(type, cancel, fields.Prepend(("network_id", copy)));
}
