using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Membership.Protocol.Machines;

namespace Membership.Client;

/// <summary>What a machine knows about itself and its peers. Save it with <see cref="ToJson"/>. It is immutable, and contains no key.</summary>
/// <remarks>Two states are equal when their saved parts are.</remarks>
public sealed record MachineState
{
    /// <summary>The stage of the machine's life. It is not saved, but follows from <see cref="Networks"/> at the next start.</summary>
    [JsonIgnore]
    public MachineStatus Status { get; internal init; }

    /// <summary>The host's response to the latest enrolment; null before the first. A response that is not JSON becomes a JSON string.</summary>
    /// <remarks>It is not updated, so read the machine's address and status from <see cref="Networks"/> or <see cref="Self"/>.</remarks>
    public JsonElement? Enrolment { get; init; }

    /// <summary>The machine's latest node; null until a host has named one, and after a logout.</summary>
    public NodeId? Node { get; init; }

    /// <summary>The machine's own networks, in the order of their ids. It is empty until the first peer list, and after the machine has lost them.</summary>
    [JsonIgnore]
    public ImmutableArray<MachineNetwork> Networks { get; private init; } = [];

    /// <summary>The host's JSON for each peer. It is the same object until the peers change.</summary>
    public ImmutableSortedDictionary<NodeId, JsonElement> Peers { get; init => field = value ?? field; } = ImmutableSortedDictionary<NodeId, JsonElement>.Empty;

    /// <summary>The host's JSON for the machine itself, with its own values; null without access, or if the route has no <c>renderSelf</c>.</summary>
    public JsonElement? Self { get; init; }

    /// <summary>The position from which the stream continues these peers; null without a list.</summary>
    public string? Cursor { get; init; }

    /// <summary>True while a stream is open and has delivered every peer. On a slow link, their values can still lag. It is not saved.</summary>
    /// <remarks>It turns false within about 20 seconds when the host cannot catch up with the leader, and after 25 seconds without an event.</remarks>
    [JsonIgnore]
    public bool IsCurrent { get; internal init; }

    /// <summary>The error that the client is retrying after, or null. It is not saved.</summary>
    /// <remarks>
    /// A rejection with a code is a <see cref="MembershipRequestException"/>. A failed renewal or publication shows here even while the peers are current,
    /// and so does a missing or colliding address.
    /// </remarks>
    [JsonIgnore]
    public Exception? Failure { get; internal init; }

    /// <summary>The network of the latest enrolment.</summary>
    [JsonInclude]
    internal NetworkId? EnrolledIn { get; init; }

    /// <summary>The stream's field <c>machine</c>, from which <see cref="Networks"/> is read.</summary>
    [JsonInclude]
    internal JsonElement? Machine
    {
        get;
        init
        {
            if (AreSame(field, value)) return;
            field = value;
            Networks = value is { } json ? ReadNetworks(json) : [];
        }
    }

    /// <summary>The host name that the registry has for the machine; empty for none. Null if the host accepts none.</summary>
    internal string? StoredHostName => Machine?.TryGetProperty(MachineFields.HostName, out var name) is true ? name.GetString() : null;

    /// <summary>Reads the result of <see cref="ToJson"/>.</summary>
    /// <exception cref="JsonException">The text is damaged.</exception>
    public static MachineState FromJson(string json) =>
        JsonSerializer.Deserialize(json, MachineJson.Default.MachineState) ?? throw new JsonException("A saved state is a JSON object.");

    /// <summary>Returns the state as JSON, without using reflection.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, MachineJson.Default.MachineState);

    /// <inheritdoc/>
    public bool Equals(MachineState? other) => other is not null && Cursor == other.Cursor && HasOwnRecordOf(other) && HasPeersOf(other);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Cursor, Peers.Count);

    /// <summary>Compares the bytes, which the client never changes.</summary>
    internal static bool AreSame(JsonElement? one, JsonElement? other) => one is { } first && other is { } second
        ? JsonMarshal.GetRawUtf8Value(first).SequenceEqual(JsonMarshal.GetRawUtf8Value(second))
        : one.HasValue == other.HasValue;

    /// <summary>Returns true when all saved parts other than the peers and the cursor are equal.</summary>
    internal bool HasOwnRecordOf(MachineState other) => (Node, EnrolledIn) == (other.Node, other.EnrolledIn)
        && AreSame(Machine, other.Machine) && AreSame(Self, other.Self) && AreSame(Enrolment, other.Enrolment);

    private static ImmutableArray<MachineNetwork> ReadNetworks(JsonElement machine)
    {
        try
        {
            return [.. machine.GetProperty(MachineFields.Networks).EnumerateArray().Select(static network => new MachineNetwork(network))];
        }
        catch (Exception e) when (e is KeyNotFoundException or InvalidOperationException or FormatException or ArgumentException or IndexOutOfRangeException)
        {
            throw new JsonException("The machine's own record is damaged.", e);
        }
    }

    private bool HasPeersOf(MachineState other) => Peers == other.Peers || (Peers.Count == other.Peers.Count
        && Peers.Zip(other.Peers).All(static pair => pair.First.Key == pair.Second.Key && AreSame(pair.First.Value, pair.Second.Value)));
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, Converters = [typeof(VerbatimJson)])]
[JsonSerializable(typeof(MachineState))]
[JsonSerializable(typeof(SavedChange))]
[JsonSerializable(typeof(Enrolment))]
[JsonSerializable(typeof(string))]
internal sealed partial class MachineJson : JsonSerializerContext;

/// <summary>Writes a host's JSON byte for byte, so that a saved state equals the original.</summary>
internal sealed class VerbatimJson : JsonConverter<JsonElement>
{
    public override JsonElement Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => JsonElement.ParseValue(ref reader);

    public override void Write(Utf8JsonWriter writer, JsonElement value, JsonSerializerOptions options) =>
        writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
}
