using System.Text.Json;
using System.Text.Json.Nodes;
using Membership;
using Membership.Protocol.Signing;
using Membership.Queries;
using Membership.Registry;
using Membership.Replication;
using Membership.State;

namespace PortedRegistry;

/// <summary>Answers the messages that need both the library's record of a node and the registry's own row.</summary>
internal sealed class NodeMessages(RegistryHandlers handlers, MembershipReplica replica, Database database)
{
    /// <summary>Registers a node, and stores the address at which it listens.</summary>
    public async ValueTask<RegistryAnswer> RegisterAsync(byte[] message, OwnFields fields, RequestSource source, CancellationToken cancel)
    {
        var answer = await handlers.HandleAsync(message, source, cancel);
        var node = JsonNode.Parse(answer.Content.Span)!;
        if ((string?)node["type"] != "register_ok") return answer;

        // A suspended node keeps its address. Otherwise a stolen machine could choose where its peers connect after it is resumed.
        var id = new NodeId((uint)node["node_id"]!);
        var read = await replica.TryReadAsync(id, (state, registered) => new Viewer(state, Actor.Admin()).GetNode(registered), cancel);
        if (read.Answer is null) return answer with { Content = Error(read.Code) };
        if (read.Answer.IsSuspended)
        {
            node["suspended"] = true;
            return answer with { Content = JsonSerializer.SerializeToUtf8Bytes(node) };
        }

        // The handlers answer a known key without a signature, but only the node itself may change its row.
        var key = (string)node["public_key"]!;
        if (fields is { ListenAddress: { } address, Signature: { } signature }
            && SignedText.Verify(PublicKey.Parse(key), SignedText.Register(address, key), signature))
        {
            await database.SetAddressAsync(id, address, cancel);
        }

        return answer;
    }

    /// <summary>Returns the key and the networks of a node from the library, and its address from the table.</summary>
    public async ValueTask<RegistryAnswer> LookUpAsync(OwnFields fields, RequestSource source, CancellationToken cancel)
    {
        // The handlers apply the rate limits and confirm that this replica is up to date. Under peer rules, they deny this anonymous query.
        var query = JsonSerializer.SerializeToUtf8Bytes(new { type = "get_node", node_id = fields.Node });
        var answer = await handlers.HandleGetNode(query, source, cancel);
        if ((string?)JsonNode.Parse(answer.Content.Span)!["code"] is not (null or "not_authorized")) return answer;

        if (replica.Read(new NodeId(fields.Node), Describe) is not { } node) return answer with { Content = Error(Code.NodeNotFound) };
        if (node["suspended"] is null) node["listen_addr"] = await database.FindAddressAsync(new(fields.Node), cancel);
        return answer with { Content = JsonSerializer.SerializeToUtf8Bytes(node) };
    }

    private static byte[] Error(Code code) => JsonSerializer.SerializeToUtf8Bytes(new { type = "error", error = code.ToText(), code = code.ToName() });

    // This reads as an admin, so it must pick the public fields. Clients trust a node that shares a network, so suspended memberships are left out.
    private static JsonObject? Describe(MembershipState state, NodeId id)
    {
        var admin = new Viewer(state, Actor.Admin());
        if (admin.GetNode(id).Answer is not { } node) return null;
        var active = node.Networks.Where(network => admin.GetMember(network, id).Answer is { IsSuspended: false });
        var result = new JsonObject
        {
            ["type"] = "lookup_ok",
            ["revision"] = state.Revision,
            ["node_id"] = id.Value,
            ["public_key"] = $"{node.PublicKey}",
            ["key_version"] = node.KeyVersion,
            ["task_exec"] = node.TaskExec,
            ["registered_at"] = node.RegisteredAt / 1000,
            ["networks"] = new JsonArray([.. active.Select(network => (JsonNode)network.Value)]),
        };
        if (node.ExpiresAt is { } expiry) result["expires_at"] = expiry / 1000;
        if (node.LifetimeS > 0) result["lifetime_s"] = node.LifetimeS;
        if (node.RenewedAt is { } renewal) result["renewed_at"] = renewal / 1000;
        if (node.IsSuspended) result["suspended"] = true;
        return result;
    }
}
