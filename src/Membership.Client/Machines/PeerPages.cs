using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text.Json;
using Membership.Protocol.Commands;

namespace Membership.Client;

/// <summary>Builds the list of peers from the pages of a stream, or of several that continue one another. Not thread-safe.</summary>
internal sealed class PeerPages(MachineState start, Func<JsonElement, NodeId> idOf)
{
    public ImmutableSortedDictionary<NodeId, JsonElement> Peers { get; private set; } = start.Peers;

    public JsonElement? Self { get; private set; } = start.Self;

    public string? Cursor { get; private set; } = start.Cursor;

    /// <inheritdoc cref="MachineStage.Lifetime"/>
    public TimeSpan? Lifetime { get; private set; }

    /// <summary>Adds a page, and returns true when the list is complete.</summary>
    public bool Add(JsonElement page)
    {
        var isReset = HostJson.IsSet(page, Field.Reset.Name);
        var peers = (isReset ? Peers.Clear() : Peers).ToBuilder();
        foreach (var node in page.GetProperty(Field.Removed.Name).EnumerateArray()) peers.Remove(new NodeId(node.GetUInt32()));
        foreach (var peer in page.GetProperty(Field.Peers.Name).EnumerateArray()) peers[idOf(peer)] = Copy(peer);
        Peers = peers.ToImmutable();
        if (page.TryGetProperty(Field.Self.Name, out var self)) Self = Copy(self);
        Cursor = page.GetProperty(Field.Cursor.Name).GetString();
        Lifetime = page.TryGetProperty(Field.LifetimeS.Name, out var seconds) ? TimeSpan.FromSeconds(seconds.GetUInt32()) : null;
        return !HostJson.IsSet(page, Field.Partial.Name);
    }

    // A copy does not keep its whole page in memory.
    private static JsonElement Copy(JsonElement part) => JsonElement.Parse(JsonMarshal.GetRawUtf8Value(part));
}
