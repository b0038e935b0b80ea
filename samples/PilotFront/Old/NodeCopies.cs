using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;

namespace PilotFront.Old;

/// <summary>Gives nodes at the old registry the key, the external id and the task-exec flag that they have in the cluster.</summary>
/// <remarks>
/// The old registry takes a new key from an admin only by a detour: a registration with the <c>owner</c> of a node replaces the key of that node. Several nodes
/// may share an e-mail address as their owner, so the front uses only owners that it has made itself. It can set one when the node has none, or is asleep.
/// </remarks>
internal sealed class NodeCopies(MembershipClient cluster, FrontStore store, Differences differences) : IDisposable
{
    private const string OwnerPrefix = "front-";
    private readonly SemaphoreSlim _turn = new(1);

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
        differences.Set(node.Node, refusals.OfType<string>());
        return copy;
    }

    /// <summary>Gives the node its present key.</summary>
    /// <param name="old">The old registry.</param>
    /// <param name="node">The node.</param>
    /// <param name="wakes">True when the node is about to register. A sleeping node cannot use its former key, so it needs the new one only then.</param>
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
        try
        {
            var live = (await old.FindNodeAsync(node.Node, cancel))?["public_key"]?.GetValue<string>();
            if (live is null && (!wakes || version >= node.KeyVersion)) return null;
            var age = (int)(node.KeyVersion - version - 1);
            var former = live ?? (age < node.FormerKeys.Length ? $"{node.FormerKeys[age]}" : throw new OldRegistryException("its key there is not known"));
            if (former != present && await HandOverAsync(old, node.Node, former, present, isAsleep: live is null, cancel) is { } wait) return wait;
        }
        catch (OldRegistryException e)
        {
            return $"the old registry keeps the former key ({e.Message}). Deregister the node as an admin, and register it again";
        }

        if (version != node.KeyVersion) store.Change(state => state.KeyVersions[node.Node.Value] = node.KeyVersion);
        return null;
    }

    private static async Task<string?> HandOverAsync(OldRegistry old, NodeId node, string former, string present, bool isAsleep, CancellationToken cancel)
    {
        var id = ("node_id", (JsonNode?)node.Value);
        if (!isAsleep && await old.TryAsync("rotate_key", cancel, id, ("new_public_key", present)) is null) return null;

        var owner = isAsleep ? "" : $"{(await old.AskAsync("get_identity", cancel, id))["owner"]}";
        if (owner.Length == 0)
        {
            owner = OwnerPrefix + Convert.ToHexString(RandomNumberGenerator.GetBytes(16));
            await RegisterAsync(former);
        }

        if (!owner.StartsWith(OwnerPrefix, StringComparison.Ordinal))
            return "the old registry takes the new key when it regards the node as silent, within 30 minutes. Until then the front refuses both keys";

        // With an owner that the old registry has not stored, the new key would use up a node id.
        if ($"{(await old.AskAsync("get_identity", cancel, id))["owner"]}" != owner) throw new OldRegistryException("it has not stored an owner");
        await RegisterAsync(present);
        return null;

        async Task RegisterAsync(string key)
        {
            var registered = await old.AskAsync("register", cancel, ("listen_addr", NodeIds.NoAddress), ("public_key", key), ("owner", owner));
            if (registered["node_id"]!.GetValue<uint>() != node.Value) throw new OldRegistryException($"it has given the id {registered["node_id"]}");
        }
    }
}
