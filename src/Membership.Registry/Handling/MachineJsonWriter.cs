using System.Buffers;
using System.Text.Json;
using Membership.Protocol.Machines;
using Membership.Queries;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Writes the JSON of the machine routes: a machine's own record, and the default shape of a peer.</summary>
/// <remarks>Source: reference/machine-protocol.md.</remarks>
internal static class MachineJsonWriter
{
    // A machine in many networks of 2.0 can have a conflict with almost every peer.
    private const int ConflictsMax = 4;

    public static byte[] Write(OwnRecord own) => WriteNode(own.Self.Node, json =>
    {
        var colliding = own.Colliding.ToLookup(static peer => peer.Network);
        if (own.HostName is { } hostName) json.WriteString(MachineFields.HostName, hostName);
        json.WriteStartArray(MachineFields.Networks);
        foreach (var network in own.Networks)
        {
            StartMembership(json, network.Membership);
            if (network.Membership.Plan is { } plan) WriteRange(json, plan, colliding[network.Membership.Network]);
            json.WriteString(MachineFields.Name, network.Name);
            if (network.ExpiresAtS is { } seconds) json.WriteNumber(MachineFields.ExpiresAt, seconds);
            if (network.IsSuspended) json.WriteBoolean(MachineFields.Suspended, true);
            if (network.AwaitsApproval) json.WriteBoolean(MachineFields.AwaitsApproval, true);
            WriteValues(json, network.Values, network.IsTruncated);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    });

    public static byte[] Write(Peer peer) => WriteNode(peer.Node, json =>
    {
        json.WriteString(MachineFields.PublicKey, peer.PublicKey.ToString());
        json.WriteStartArray(MachineFields.Networks);
        foreach (var membership in peer.Networks)
        {
            StartMembership(json, membership);
            var values = peer.Values.Where(value => value.Scope.Network == membership.Network && value.Name != membership.Plan?.ValueName);
            WriteValues(json, values, isTruncated: false);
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

    private static void StartMembership(Utf8JsonWriter json, SharedNetwork membership)
    {
        json.WriteStartObject();
        json.WriteNumber(MachineFields.Network, membership.Network.Value);
        json.WriteString(MachineFields.Role, membership.Role.ToText());
        json.WriteStartArray(MachineFields.Tags);
        foreach (var tag in membership.Tags) json.WriteStringValue(tag);
        json.WriteEndArray();
        if (membership is { Plan: { } plan, Number: { } number }) json.WriteString(MachineFields.Address, plan.AddressOf(number));
        if (membership.Name is { } name) json.WriteString(MachineFields.MemberName, name);
    }

    private static void WriteRange(Utf8JsonWriter json, AddressPlan plan, IEnumerable<NumberKey> colliding)
    {
        json.WriteString(MachineFields.AddressRange, $"{plan.Range}");
        if (!colliding.Any()) return;
        json.WriteStartArray(MachineFields.AddressConflicts);
        foreach (var peer in colliding.Take(ConflictsMax))
        {
            json.WriteStartObject();
            json.WriteNumber(MachineFields.Node, peer.Node.Value);
            json.WriteString(MachineFields.Address, plan.AddressOf(peer.Number));
            json.WriteEndObject();
        }

        json.WriteEndArray();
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
