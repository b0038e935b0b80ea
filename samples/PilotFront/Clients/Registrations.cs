using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;
using Microsoft.Extensions.Logging;
using PilotFront.Cluster;
using PilotFront.Old;

namespace PilotFront.Clients;

/// <summary>Registers nodes at both registries: first at the cluster, which decides the id, and then at the old registry, which needs the node's address.</summary>
internal sealed class Registrations(
    FrontSettings settings, ReplicaRelay relay, MembershipClient cluster, NodeIds ids, NodeCopies copies, Repetition repetition, FrontStore store,
    Differences differences, ILogger<Registrations> log)
{
    /// <summary>Registers a node, and returns the answer for the client.</summary>
    /// <param name="request">The client's request.</param>
    /// <param name="fields">The fields of the request.</param>
    /// <param name="client">The address of the client.</param>
    /// <param name="old">The client's connection to the old registry.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="IOException">One of the registries is unreachable. The client can send the request again.</exception>
    public async Task<byte[]> RegisterAsync(byte[] request, JsonObject fields, IPEndPoint client, OldRegistry old, CancellationToken cancel)
    {
        // The same registration never has two effects, so the relay may repeat it.
        var answer = await relay.AskAsync(request, isQuery: true, cancel);
        var accepted = OldRegistry.Read(answer);
        if (accepted["error"] is not null)
        {
            if (!settings.RegisterUnsigned || accepted["code"]?.GetValue<string>() != Code.SignatureRequired.ToName() || !PublicKey.TryParse($"{fields["public_key"]}", out var key)) return answer;
            accepted = new() { ["node_id"] = (await cluster.RegisterNodeAsync(key, cancel: cancel)).Require().Node.Value };
        }

        var node = (await cluster.GetNodeAsync(new(accepted["node_id"]!.GetValue<uint>()), cancel: cancel)).Require();
        await ids.GiveAsync(old, node.Node, cancel);

        // The replacement of a key relies on owners that the old registry forgets at a restart. A finished round shows that the front has noticed any restart.
        if (differences.HasFormerKey(node.Node) && !await repetition.CatchUpAsync([], cancel)) throw new IOException("The old registry is behind.");
        if (node.KeyVersion > 1 && await copies.CopyKeyAsync(old, node.Node, wakes: true, cancel) is { } problem)
            return Refuse(node.Node, $"has changed its key in the cluster, and {problem}");

        var address = ClientAddress.AddTo(fields, client);
        var registered = OldRegistry.Read(await old.PassAsync(JsonSerializer.SerializeToUtf8Bytes(fields), cancel));
        if (registered["error"] is { } error) return Refuse(node.Node, $"was refused by the old registry: {error}");
        if (registered["node_id"]!.GetValue<uint>() != node.Node.Value)
            return Refuse(node.Node, $"has the id {registered["node_id"]} at the old registry. Only the front may register nodes there: see 'Node ids' in src/docs/operate/from-pilot.md");

        if (registered["external_id"] is { } external) node = node with { ExternalId = (await cluster.SetExternalIdAsync(node.Node, external.GetValue<string>(), cancel)).Require().ExternalId };
        await CompareNetworksAsync(node, old, cancel);
        registered["observed_addr"] = address;
        return JsonSerializer.SerializeToUtf8Bytes(registered);
    }

    /// <summary>Passes an accepted key rotation on, because the old registry demands the signature of the node.</summary>
    public async Task RotateAsync(byte[] request, NodeId node, OldRegistry old, CancellationToken cancel)
    {
        try
        {
            await old.PassAsync(request, cancel);
            await copies.CopyKeyAsync(old, node, wakes: false, cancel);
        }
        catch (IOException e)
        {
            log.LogWarning("Node {Node} has a new key in the cluster. The old registry receives it later: {Error}", node, e.Message);
        }
    }

    // While a node sleeps, the old registry neither adds it to networks nor changes its properties. It may also have lost them in a crash.
    private async Task CompareNetworksAsync(NodeInfo node, OldRegistry old, CancellationToken cancel)
    {
        var copy = await copies.CopyPropertiesAsync(old, node, cancel);
        var present = NetworkIds.OfCluster(copy?["networks"], store);
        var different = node.Networks.Except(present).Concat(present.Except(node.Networks)).Where(network => !network.IsBackbone).ToList();
        if (different.Count > 0) await repetition.CatchUpAsync(different, cancel);
    }

    private byte[] Refuse(NodeId node, string problem)
    {
        log.LogError("Node {Node} {Problem}.", node, problem);
        return ErrorFrame.Write(Code.KeyInUse, $"registration is not possible: node {node} {problem}");
    }
}
