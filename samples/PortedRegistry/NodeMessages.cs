using System.Text.Json;
using System.Text.Json.Nodes;
using Membership;
using Membership.Protocol.Signing;
using Membership.Registry;

namespace PortedRegistry;

/// <summary>Answers the messages that need both the library's record of a node and the registry's own row.</summary>
internal sealed class NodeMessages(RegistryHandlers handlers, Database database)
{
    /// <summary>Registers a node, and stores the address at which it listens.</summary>
    public async ValueTask<RegistryAnswer> RegisterAsync(byte[] message, OwnFields fields, RequestSource source, CancellationToken cancel)
    {
        var answer = await handlers.HandleAsync(message, source, cancel);
        var node = JsonNode.Parse(answer.Content.Span)!;
        if ((string?)node["type"] != "register_ok") return answer;

        // The handlers answer a known key without a signature, but only the node itself may change its row.
        var key = (string)node["public_key"]!;
        if (fields is { ListenAddress: { } address, Signature: { } signature }
            && SignedText.Verify(PublicKey.Parse(key), SignedText.Register(address, key), signature))
        {
            await database.SetAddressAsync(new((uint)node["node_id"]!), address, cancel);
        }

        return answer;
    }

    /// <summary>Returns the key and the networks of a node from the library, and its address from the table.</summary>
    public async ValueTask<RegistryAnswer> LookUpAsync(OwnFields fields, RequestSource source, CancellationToken cancel)
    {
        var query = JsonSerializer.SerializeToUtf8Bytes(new { type = "get_node", node_id = fields.Node });
        var answer = await handlers.HandleGetNode(query, source, cancel);
        var node = JsonNode.Parse(answer.Content.Span)!;
        if ((string?)node["type"] != "get_node_ok") return answer;

        node["type"] = "lookup_ok";
        node["listen_addr"] = await database.FindAddressAsync(new(fields.Node), cancel);
        return answer with { Content = JsonSerializer.SerializeToUtf8Bytes(node) };
    }
}
