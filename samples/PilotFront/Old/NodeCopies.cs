using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;

namespace PilotFront.Old;

/// <summary>Gives nodes at the old registry the key, the external id and the task-exec flag that they have in the cluster.</summary>
/// <remarks>
/// The old registry takes a new key from an admin only by a detour: a registration with the <c>owner</c> of a node replaces the key of that node. Several nodes
/// may share an e-mail address as their owner, so the front uses only owners that it has made itself. It can set one when the node has none, or is asleep.
/// Later releases accept this detour only while the node is asleep, so there the front sets the owner and waits.
/// </remarks>
internal sealed class NodeCopies(MembershipClient cluster, FrontStore store, Differences differences, ClusterOnlyChanges clusterOnly)
    : IDisposable
{
    private const string OwnerPrefix = "front-";
    private const string Waits = "the old registry takes the new key when it regards the node as silent, within 30 minutes. Until then the front refuses both keys";
    private readonly SemaphoreSlim _turn = new(1);

    // The owners that the front has set for nodes that wait for their new keys.
    private readonly ConcurrentDictionary<NodeId, string> _owners = [];

    /// <summary>Call this method for each new connection, because the old registry forgets the owners of sleeping nodes at its start.</summary>
    public void ForgetOwners() => _owners.Clear();

    /// <summary>Makes a live node equal, or deregisters it if the cluster does not have it.</summary>
    public async Task CopyAsync(OldRegistry old, NodeId node, CancellationToken cancel)
    {
        var found = await cluster.GetNodeAsync(node, cancel: cancel);
        if (found.Code != Code.NodeNotFound)
        {
            await CopyKeyAsync(old, node, wakes: false, cancel);
            await CopyPropertiesAsync(old, found.Require(), cancel);
            return;
        }

        var refusal = await old.TryAsync("deregister", cancel, ("node_id", node.Value));
        differences.Set(node, refusal is null ? [] : [refusal]);
        if (refusal is null) differences.SetKey(node, null);
    }

    /// <summary>Copies the external id and the task-exec flag.</summary>
    /// <returns>The node at the old registry; null when it is asleep there.</returns>
    public async Task<JsonObject?> CopyPropertiesAsync(OldRegistry old, NodeInfo node, CancellationToken cancel)
    {
        var copy = await old.FindNodeAsync(node.Node, cancel);
        var id = ("node_id", (JsonNode?)node.Node.Value);
        List<string?> refusals = [];
        if (copy is not null && (copy["external_id"]?.GetValue<string>() ?? "") != (node.ExternalId ?? ""))
            refusals.Add(await old.TryAsync("set_external_id", cancel, id, ("external_id", node.ExternalId ?? "")));
        if (copy is not null && (copy["task_exec"]?.GetValue<bool>() ?? false) != node.TaskExec)
            refusals.Add(await old.TryAsync("set_task_exec", cancel, id, ("enabled", node.TaskExec)));
        differences.Set(node.Node, refusals.OfType<string>().Concat(UnenforcedRules.Of(node)));
        return copy;
    }

    /// <summary>Gives the node its present key.</summary>
    /// <param name="old">The old registry.</param>
    /// <param name="node">The node.</param>
    /// <param name="wakes">True when the node is about to register. Otherwise a sleeping node stays asleep, and its former key counts as a difference.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>The reason why the old registry still has a former key; null after a success.</returns>
    public async Task<string?> CopyKeyAsync(OldRegistry old, NodeId node, bool wakes, CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            var problem = await ReplaceKeyAsync(old, (await cluster.GetNodeAsync(node, cancel: cancel)).Require(), wakes, cancel);
            differences.SetKey(node, problem);
            return problem;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private async Task<string?> ReplaceKeyAsync(OldRegistry old, NodeInfo node, bool wakes, CancellationToken cancel)
    {
        var (present, version) = (node.PublicKey.ToString(), store.Read(state => state.KeyVersions.GetValueOrDefault(node.Node.Value, 1u)));
        string? live;
        try
        {
            live = (await old.FindNodeAsync(node.Node, cancel))?["public_key"]?.GetValue<string>();
            if (live is null && version < node.KeyVersion)
            {
                if (_owners.TryRemove(node.Node, out var owner)) return await ReclaimAsync(old, node, owner, cancel);
                if (!wakes) return "the node is offline, and the old registry has its former key until the node registers with the new one";
                var age = (int)(node.KeyVersion - version - 1);
                var former = age < node.FormerKeys.Length ? $"{node.FormerKeys[age]}" : throw new OldRegistryException("its key there is not known");
                await RegisterAsync(old, node.Node, former, NewOwner(), cancel);
                live = former;
            }

            if (live is not null && live != present && !await TryHandOverAsync(old, node.Node, live, present, cancel)) return Waits;
        }
        catch (OldRegistryException e)
        {
            return $"the old registry keeps the former key ({e.Message}). Deregister the node as an admin, and register it again";
        }

        if (version < node.KeyVersion) store.Change(state => state.KeyVersions[node.Node.Value] = node.KeyVersion);
        if (!store.Read(state => state.WithoutNetworks.Contains(node.Node.Value))) return null;
        if (live is not null) return Waits;
        store.Change(state => state.WithoutNetworks.Remove(node.Node.Value));
        return null;
    }

    // Replaces the key of a live node. Returns false when the node must fall asleep first.
    private async Task<bool> TryHandOverAsync(OldRegistry old, NodeId node, string former, string present, CancellationToken cancel)
    {
        var id = ("node_id", (JsonNode?)node.Value);
        if (await old.TryAsync("rotate_key", cancel, id, ("new_public_key", present)) is null) return true;
        if (await ReadOwnerAsync() == "") await TryRegisterAsync(former, NewOwner());

        // With an owner that the old registry has not stored, the new key would use up a node id.
        var owner = await ReadOwnerAsync();
        if (!owner.StartsWith(OwnerPrefix, StringComparison.Ordinal)) return false;
        _owners[node] = owner;
        if (!await TryRegisterAsync(present, owner)) return false;
        _owners.TryRemove(node, out _);
        return true;

        async Task<string> ReadOwnerAsync() => $"{(await old.AskAsync("get_identity", cancel, id))["owner"]}";

        async Task<bool> TryRegisterAsync(string key, string owner) =>
            await old.TryAsync("register", cancel, ("listen_addr", NodeIds.NoAddress), ("public_key", key), ("owner", owner)) is null;
    }

    // Gives a sleeping node its new key. The old registry may wake it without its networks, which return when the node has slept once more.
    private async Task<string?> ReclaimAsync(OldRegistry old, NodeInfo node, string owner, CancellationToken cancel)
    {
        clusterOnly.AddFormerKey(node.Node);
        await RegisterAsync(old, node.Node, node.PublicKey.ToString(), owner, cancel);
        var lacksNetworks = node.Networks.Any(network => !network.IsBackbone)
            && (await old.FindNodeAsync(node.Node, cancel))?["networks"]?.AsArray().Any(network => network!.GetValue<ushort>() != 0) is not true;
        store.Change(state =>
        {
            state.KeyVersions[node.Node.Value] = node.KeyVersion;
            if (lacksNetworks) state.WithoutNetworks.Add(node.Node.Value);
        });
        return lacksNetworks ? Waits : null;
    }

    private static string NewOwner() => OwnerPrefix + Convert.ToHexString(RandomNumberGenerator.GetBytes(16));

    private static async Task RegisterAsync(OldRegistry old, NodeId node, string key, string owner, CancellationToken cancel)
    {
        var registered = await old.AskAsync("register", cancel, ("listen_addr", NodeIds.NoAddress), ("public_key", key), ("owner", owner));
        if (registered["node_id"]!.GetValue<uint>() != node.Value) throw new OldRegistryException($"it has given the id {registered["node_id"]}");
    }
}
