using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Membership;
using Membership.Client;

namespace WireGuardAgent;

/// <summary>Imports the files of an agent up to release 1.1.0, and leaves them in place for a rollback. A new agent does not need this class.</summary>
internal static partial class FormerFiles
{
    /// <summary>Copies the node key into the client's folder, and returns the saved peers. The client uses them until the folder has its own.</summary>
    public static MachineState? Import(string device, string folder)
    {
        if (File.Exists($"{device}.key")) Command.CreateOnce(Path.Combine(folder, "node.key"), "cat", $"{device}.key");
        return File.Exists($"{device}.mesh") ? ReadMesh(File.ReadAllText($"{device}.mesh")) : null;
    }

    /// <summary>Returns null for a damaged file. The cursor is of another route, so the host sends the whole list again.</summary>
    public static MachineState? ReadMesh(string json)
    {
        try
        {
            if (JsonSerializer.Deserialize(json, Types.Default.SavedMesh) is not ({ } me, { } peers, var addresses)) return null;
            return new()
            {
                Node = me.Node,
                Enrolment = JsonSerializer.SerializeToElement(me, Types.Default.Enrolled),
                Self = ToJson(new(me.Network, Addresses: addresses ?? [me.Address])),
                Peers = peers.ToImmutableSortedDictionary(peer => new NodeId(peer.Key), peer => ToJson(new(me.Network, Config: peer.Value))),
            };
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JsonElement ToJson(InNetwork entry) => JsonSerializer.SerializeToElement(new Machine([entry]), Types.Default.Machine);

    internal sealed record Enrolled(NodeId Node, NetworkId Network, string Address);

    internal sealed record SavedMesh(Enrolled? Me, Dictionary<uint, string>? Peers, string[]? Addresses);

    internal sealed record Machine(InNetwork[] Networks);

    internal sealed record InNetwork(NetworkId Network, string[]? Addresses = null, string? Config = null);

    // Native AOT can only serialize the types that are listed here.
    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonSerializable(typeof(SavedMesh))]
    [JsonSerializable(typeof(Machine))]
    private sealed partial class Types : JsonSerializerContext;
}
