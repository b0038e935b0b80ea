using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;
using Membership.Protocol.Signing;

namespace PilotFront.Old;

/// <summary>
/// Makes the old registry give each node the id that the node has in the cluster. The old registry gives its next id to each new key, and no request can
/// choose another id. So the front always holds the next id with a key of its own. When the cluster gives this id to a node, the front replaces its own key
/// by the key of the node.
/// </summary>
internal sealed class NodeIds(MembershipClient cluster, FrontStore store) : IDisposable
{
    /// <summary>The address of a node that the front registers itself.</summary>
    public const string NoAddress = "0.0.0.0:0";

    // More ids than this are not lost in a crash of the old registry.
    private const int MissingIdsMax = 1000;

    private readonly NodeKey _key = NodeKey.FromSeed(store.Read(state => state.Seed));
    private readonly SemaphoreSlim _turn = new(1);

    private (string Name, JsonNode? Value)[] Registration => [("listen_addr", NoAddress), ("public_key", _key.PublicKey.ToString())];

    /// <summary>Makes sure that the old registry has given all ids up to this one to the same keys as the cluster.</summary>
    /// <param name="old">
    /// The connection on which the client's registration follows. If the old registry crashes and forgets its last ids, this connection ends, too.
    /// </param>
    /// <param name="node">The id.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task GiveAsync(OldRegistry old, NodeId node, CancellationToken cancel)
    {
        if (await HoldNextAsync(old, cancel) > node) return;
        await _turn.WaitAsync(cancel);
        try
        {
            while (await HoldNextAsync(old, cancel) is var held && held <= node)
            {
                var present = await cluster.GetNodeAsync(held, cancel: cancel);
                var key = present is Done<NodeInfo> done ? done.Answer.PublicKey
                    : present.Code == Code.NodeNotFound ? NewKey()
                    : present.Require().PublicKey;
                await PassOnAsync(old, held, key, cancel);
                if (present is Done<NodeInfo> { Answer.KeyVersion: > 1 and var version }) store.Change(state => state.KeyVersions[held.Value] = version);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Prepares both registries at the first start of the front, so that both give the same next id.</summary>
    /// <exception cref="FormatException">The registries do not belong together.</exception>
    public async Task AlignAsync(OldRegistry old, CancellationToken cancel)
    {
        foreach (var node in (await old.ListNodesAsync(0, cancel)).Keys.Order().Take(100))
        {
            if (await old.FindNodeAsync(node, cancel) is not { } known || await cluster.GetNodeAsync(node, cancel: cancel) is not Done<NodeInfo> { Answer: var own }) continue;
            if (known["public_key"]!.GetValue<string>() == own.PublicKey.ToString()) continue;
            throw new FormatException($"old: node {node} has another key there than in the cluster. Start the old registry with the state that was imported into the cluster");
        }

        var next = await HoldNextAsync(old, cancel);
        for (var i = 0; i < MissingIdsMax; i++)
        {
            // The cluster does not tell its next id, so the front uses one up.
            var used = (await cluster.RegisterNodeAsync(NewKey(), cancel: cancel)).Require().Node;
            (await cluster.DeregisterNodeAsync(used, cancel)).Require();
            if (used < next) continue;
            await GiveAsync(old, used, cancel);
            return;
        }

        throw new FormatException($"old: it has given more than {MissingIdsMax} node ids that the cluster does not know. Import its present state into the cluster");
    }

    /// <summary>Tries the requests that the strict modes of later registries refuse.</summary>
    /// <param name="old">The old registry.</param>
    /// <param name="registersUnsigned">True when the front must pass on registrations without a signature.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="FormatException">The front cannot work with a setting of the old registry.</exception>
    public async Task CheckModesAsync(OldRegistry old, bool registersUnsigned, CancellationToken cancel)
    {
        if (await old.FindNodeAsync(await HoldNextAsync(old, cancel), cancel) is null)
            throw new FormatException("old: it hides private nodes from its admin token, so no kick would reach it. Start it without StrictDirectoryAuth");
        if (registersUnsigned && (await old.TryAsync("register", cancel, Registration))?.Contains("registration: signature required", StringComparison.Ordinal) is true)
            throw new FormatException("register-unsigned: the old registry demands signatures. Start it without StrictRegistrationAuth");
    }

    public void Dispose()
    {
        _key.Dispose();
        _turn.Dispose();
    }

    // After a signed registration, later registries demand signatures for the id, also from the node that receives it. So the front signs only if it must.
    private async Task<NodeId> HoldNextAsync(OldRegistry old, CancellationToken cancel)
    {
        JsonObject answer;
        try
        {
            answer = await old.AskAsync("register", cancel, Registration);
        }
        catch (OldRegistryException)
        {
            var signature = _key.SignText(SignedText.Register(NoAddress, _key.PublicKey.ToString()));
            answer = await old.AskAsync("register", cancel, [.. Registration, ("signature", signature)]);
        }

        return new(answer["node_id"]!.GetValue<uint>());
    }

    // Newer releases of the old registry demand a signature that covers the new key, too.
    private async Task PassOnAsync(OldRegistry old, NodeId held, PublicKey key, CancellationToken cancel)
    {
        try
        {
            await RotateAsync($"rotate:{held}:{key}");
        }
        catch (OldRegistryException)
        {
            await RotateAsync($"rotate:{held}");
        }

        Task RotateAsync(string text) => old.AskAsync(
            "rotate_key", cancel, ("node_id", held.Value), ("signature", _key.SignText(text)), ("new_public_key", key.ToString()));
    }

    private static PublicKey NewKey()
    {
        Span<byte> seed = stackalloc byte[NodeKey.SeedBytes];
        using var key = NodeKey.Create(seed);
        CryptographicOperations.ZeroMemory(seed);
        return key.PublicKey;
    }
}
