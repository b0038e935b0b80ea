using System.Buffers;
using System.Text.Json;
using Membership.Protocol.Commands;
using Membership.Protocol.Machines;
using Membership.Queries;

namespace Membership.Registry.Handling;

/// <summary>Writes the JSON of the machine routes: a machine's own record, and the default shape of a peer.</summary>
/// <remarks>Source: reference/machine-protocol.md.</remarks>
internal static class MachineJsonWriter
{
    public static byte[] Write(OwnRecord own, PeerRendering rendering) => WriteNode(own.Self.Node, json =>
    {
        json.WriteStartArray(MachineFields.Networks);
        foreach (var network in own.Networks)
        {
            StartMembership(json, network.Membership, rendering.AddressOf(own.Self, network.Membership.Network));
            if (rendering.AddressRange is { } range) json.WriteString(MachineFields.AddressRange, range);
            json.WriteString(MachineFields.Name, network.Name);
            if (network.ExpiresAtS is { } seconds) json.WriteNumber(MachineFields.ExpiresAt, seconds);
            if (network.IsSuspended) json.WriteBoolean(MachineFields.Suspended, true);
            if (network.AwaitsApproval) json.WriteBoolean(MachineFields.AwaitsApproval, true);
            WriteValues(json, network.Values, network.IsTruncated);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    /// <param name="peer">The peer.</param>
    /// <param name="addressOf">Returns its address in a network.</param>
    /// <param name="hidden">The name of a member value to omit.</param>
    public static byte[] Write(Peer peer, Func<Peer, NetworkId, string?> addressOf, string hidden) => WriteNode(peer.Node, json =>
    {
        json.WriteString(MachineFields.PublicKey, peer.PublicKey.ToString());
        json.WriteStartArray(MachineFields.Networks);
        foreach (var membership in peer.Networks)
        {
            StartMembership(json, membership, addressOf(peer, membership.Network));
            WriteValues(json, peer.Values.Where(value => value.Scope.Network == membership.Network && value.Name != hidden), isTruncated: false);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        WriteValues(json, peer.Values.Where(static value => value.Scope.Network is null), peer.IsTruncated);
    });

    private static byte[] WriteNode(NodeId node, Action<Utf8JsonWriter> writeFields)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(buffer);
        json.WriteStartObject();
        json.WriteNumber(MachineFields.Node, node.Value);
        writeFields(json);
        json.WriteEndObject();
        json.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    private static void StartMembership(Utf8JsonWriter json, SharedNetwork membership, string? address)
    {
        json.WriteStartObject();
        json.WriteNumber(MachineFields.Network, membership.Network.Value);
        json.WriteString(MachineFields.Role, membership.Role.ToText());
        json.WriteStartArray(MachineFields.Tags);
        foreach (var tag in membership.Tags) json.WriteStringValue(tag);
        json.WriteEndArray();
        if (address is not null) json.WriteString(MachineFields.Address, address);
    }

    private static void WriteValues(Utf8JsonWriter json, IEnumerable<StoredValue> values, bool isTruncated)
    {
        json.WriteStartObject(MachineFields.Values);
        foreach (var (_, name, content, _) in values)
        {
            json.WritePropertyName(name);
            if (content.Kind == ValueKind.Json) json.WriteRawValue(content.Bytes.Span, skipInputValidation: true);
            else json.WriteStringValue(content.ToString());
        }

        json.WriteEndObject();
        if (isTruncated) json.WriteBoolean(MachineFields.ValuesTruncated, true);
    }
}
