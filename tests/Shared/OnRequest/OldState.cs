using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Protocol.Signing;

namespace Membership.TestSupport;

/// <summary>Builds a state file as the Pilot registry writes it, with its checksum.</summary>
/// <remarks>Each method has a JSON object with further fields. These fields replace the usual ones, and null removes a field.</remarks>
internal sealed class OldState
{
    /// <summary>The dates of everything that has no other date.</summary>
    public const string Founded = "2026-03-01T09:00:00Z";

    // The registry writes its fields in this order, and the checksum at the end.
    private static readonly string[] Order =
    [
        "version", "next_node", "next_net", "nodes", "networks", "trust_pairs", "pub_key_idx", "handshake_inbox", "handshake_responses", "invite_inbox",
    ];

    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly JsonObject _root = new() { ["version"] = 1, ["next_node"] = 1, ["next_net"] = 1 };
    private readonly JsonObject _nodes = [];
    private readonly JsonObject _networks = [];
    private readonly JsonObject _keys = [];
    private uint _nextNode = 1;
    private int _nextNetwork = 1;

    public OldState()
    {
        (_root["nodes"], _root["networks"], _root["pub_key_idx"]) = (_nodes, _networks, _keys);
        _networks["0"] = new JsonObject { ["id"] = 0, ["name"] = "backbone", ["join_rule"] = "open", ["members"] = new JsonArray(), ["created"] = Founded };
    }

    /// <summary>Returns the private key of a node. The nodes in the files <c>test-keys*.json</c> have the same keys.</summary>
    public static NodeKey KeyOf(uint node)
    {
        var seed = new byte[NodeKey.SeedBytes];
        Array.Fill(seed, (byte)node);
        if (node > byte.MaxValue) BitConverter.TryWriteBytes(seed, node);
        return NodeKey.FromSeed(seed);
    }

    public static PublicKey PublicKeyOf(uint node)
    {
        using var key = KeyOf(node);
        return key.PublicKey;
    }

    /// <summary>Adds a node that was online when the file was written.</summary>
    public OldState Node(uint id, string more = "{}")
    {
        var node = new JsonObject
        {
            ["id"] = id, ["public_key"] = $"{PublicKeyOf(id)}", ["networks"] = new JsonArray(0), ["last_seen"] = Founded, ["key_created"] = Founded,
        };
        Merge(node, more);
        _nodes[$"{id}"] = node;
        if (node["public_key"] is { } key) _keys[key.GetValue<string>()] = id;
        _networks["0"]!["members"]!.AsArray().Add(id);
        return Count(id);
    }

    /// <summary>Adds nodes that were online when the file was written.</summary>
    public OldState Nodes(params uint[] ids)
    {
        foreach (var id in ids) Node(id);
        return this;
    }

    /// <summary>Adds a node that was silent when the file was written. The file has only its key and its memberships.</summary>
    public OldState Sleeping(uint id, PublicKey? key = null)
    {
        _keys[$"{key ?? PublicKeyOf(id)}"] = id;
        return Count(id);
    }

    /// <summary>Adds an open network. The first member owns it.</summary>
    public OldState Network(ushort id, uint[] members, string more = "{}")
    {
        var roles = new JsonObject();
        foreach (var member in members.Distinct()) roles[$"{member}"] = roles.Count == 0 ? "owner" : "member";
        var network = new JsonObject
        {
            ["id"] = id, ["name"] = $"n{id}", ["join_rule"] = "open", ["members"] = ListOf(members), ["member_roles"] = roles, ["created"] = Founded,
        };
        Merge(network, more);
        _networks[$"{id}"] = network;
        foreach (var member in members.Distinct()) (_nodes[$"{member}"]?["networks"] as JsonArray)?.Add(id);
        _root["next_net"] = _nextNetwork = Math.Max(_nextNetwork, id + 1);
        return this;
    }

    /// <summary>Adds an invite, which is pending.</summary>
    public OldState Invite(uint target, ushort network, uint inviter, string time)
    {
        if (_root["invite_inbox"] is not JsonObject inboxes) _root["invite_inbox"] = inboxes = [];
        if (inboxes[$"{target}"] is not JsonArray inbox) inboxes[$"{target}"] = inbox = [];
        inbox.Add(new JsonObject { ["network_id"] = network, ["inviter_id"] = inviter, ["timestamp"] = time });
        return this;
    }

    /// <summary>Sets fields of the file itself.</summary>
    public OldState With(string more)
    {
        Merge(_root, more);
        return this;
    }

    public byte[] ToBytes()
    {
        foreach (var (name, value) in _root.OrderBy(field => Order.Append(field.Key).ToList().IndexOf(field.Key)).ToList())
        {
            _root.Remove(name);
            _root[name] = value;
        }

        return Seal(_root.ToJsonString(Compact));
    }

    /// <summary>Adds the checksum to the text of a file. A previous checksum is replaced.</summary>
    public static byte[] Seal(string json)
    {
        const string Checksum = ",\"checksum\":\"";
        var body = json.LastIndexOf(Checksum, StringComparison.Ordinal) is > 0 and var end ? json[..end] + "}" : json;
        var sum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(body)));
        return Encoding.UTF8.GetBytes($"{body[..^1]}{Checksum}{sum}\"}}");
    }

    private static void Merge(JsonObject target, string more)
    {
        foreach (var (name, value) in JsonNode.Parse(more)!.AsObject())
        {
            if (value is null) target.Remove(name);
            else target[name] = value.DeepClone();
        }
    }

    private static JsonArray ListOf(IEnumerable<uint> ids) => [.. ids.Select(id => JsonValue.Create(id))];

    private OldState Count(uint id)
    {
        _root["next_node"] = _nextNode = Math.Max(_nextNode, id + 1);
        return this;
    }
}
