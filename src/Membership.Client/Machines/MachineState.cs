using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership.Client;

/// <summary>What a machine knows about itself and its peers. Save it with <see cref="ToJson"/>. It is immutable, and contains no key.</summary>
/// <remarks>Two states are equal when their JSON is.</remarks>
public sealed record MachineState
{
    /// <summary>The host's response to the latest enrolment; null before the first. A response that is not JSON becomes a JSON string.</summary>
    public JsonElement? Enrolment { get; init; }

    /// <summary>The machine's node, if the enrolment response is a node id or has the property <c>node</c>. Otherwise null.</summary>
    [JsonIgnore]
    public NodeId? Node => HostJson.FindId(Enrolment, "node") is { } id ? new(id) : null;

    /// <summary>The host's JSON for each peer. It is the same object until the peers change.</summary>
    public ImmutableSortedDictionary<NodeId, JsonElement> Peers { get; init => field = value ?? field; } = ImmutableSortedDictionary<NodeId, JsonElement>.Empty;

    /// <summary>The host's JSON for the machine itself, if the route has a <c>renderSelf</c> function. Otherwise null.</summary>
    public JsonElement? Self { get; init; }

    /// <summary>The position from which the stream continues these peers; null without a list.</summary>
    public string? Cursor { get; init; }

    /// <summary>True while a stream is open and has delivered the whole list. It is not saved.</summary>
    /// <remarks>It turns false within about 20 seconds when the host cannot catch up with the leader, and after 25 seconds without an event.</remarks>
    [JsonIgnore]
    public bool IsCurrent { get; internal init; }

    /// <summary>The error that the client is retrying after, or null. It is not saved.</summary>
    /// <remarks>
    /// A rejection with a code is a <see cref="MembershipRequestException"/>. A failed renewal or publication shows here even while the peers are current.
    /// </remarks>
    [JsonIgnore]
    public Exception? Failure { get; internal init; }

    /// <summary>Reads the result of <see cref="ToJson"/>.</summary>
    /// <exception cref="JsonException">The text is damaged.</exception>
    public static MachineState FromJson(string json) =>
        JsonSerializer.Deserialize(json, MachineJson.Default.MachineState) ?? throw new JsonException("A saved state is a JSON object.");

    /// <summary>Returns the state as JSON, without using reflection.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, MachineJson.Default.MachineState);

    /// <inheritdoc/>
    public bool Equals(MachineState? other) => ReferenceEquals(this, other) || other?.ToJson() == ToJson();

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Cursor, Peers.Count);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(MachineState))]
[JsonSerializable(typeof(Enrolment))]
[JsonSerializable(typeof(string))]
internal sealed partial class MachineJson : JsonSerializerContext;
