using System.Collections.Immutable;
using System.Text.Json;
using Membership;
using Membership.Client;

namespace WireGuardAgent;

internal sealed record Enrolled(NodeId Node, NetworkId Network, string Address);

/// <summary>A machine's state in WireGuard's terms. This is also the format of its state file.</summary>
/// <param name="Me">The machine's node.</param>
/// <param name="Cursor">The position from which the stream continues these peers; null without a list.</param>
/// <param name="Peers">The configuration of each peer, by node id.</param>
/// <param name="Addresses">The machine's own addresses, from the stream. Until it names them, the address from the enrolment applies.</param>
internal sealed record Mesh(Enrolled Me, string? Cursor, Dictionary<uint, string> Peers, string[]? Addresses = null)
{
    /// <summary>Reads the JSON of the sample WebApplication. Returns null before the first enrolment.</summary>
    public static Mesh? Of(MachineState state) => state.Enrolment?.Deserialize<Enrolled>(JsonSerializerOptions.Web) is { } me
        ? new(
            me, state.Cursor, state.Peers.ToDictionary(peer => peer.Key.Value, peer => peer.Value.GetProperty("config").GetString()!),
            state.Self?.GetProperty("addresses").Deserialize<string[]>())
        : null;

    public MachineState ToState() => new()
    {
        Enrolment = ToJson(Me),
        Cursor = Cursor,
        Peers = Peers.ToImmutableSortedDictionary(peer => new NodeId(peer.Key), peer => ToJson(new { Node = peer.Key, Config = peer.Value })),
        Self = Addresses is null ? null : ToJson(new { Addresses }),
    };

    private static JsonElement ToJson<T>(T value) => JsonSerializer.SerializeToElement(value, JsonSerializerOptions.Web);
}
