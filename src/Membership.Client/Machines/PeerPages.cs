using System.Runtime.InteropServices;
using System.Text.Json;
using Membership.Protocol.Commands;
using Membership.Protocol.Machines;

namespace Membership.Client;

/// <summary>Builds a machine's peer list and its own record from the pages of a peer stream, even across reconnects. Not thread-safe.</summary>
internal sealed class PeerPages(MachineState start, Func<JsonElement, NodeId> idOf)
{
    /// <summary>Has the peers, the own record and the cursor.</summary>
    public MachineState State { get; private set; } = start;

    /// <inheritdoc cref="MachineStage.Lifetime"/>
    public TimeSpan? Lifetime { get; private set; }

    /// <summary>True when the list is complete, but the host has further peers to send.</summary>
    public bool IsCatchingUp { get; private set; }

    /// <summary>Returns the state that stays in use during a new list, without the peers that a page of that list revokes.</summary>
    public static MachineState Revoke(MachineState old, JsonElement page)
    {
        var state = old with { Peers = old.Peers.RemoveRange(IdsIn(page.GetProperty(Field.Removed.Name))), IsCurrent = false };
        if (!page.TryGetProperty(MachineFields.Kept, out var kept)) return state;
        var peers = state.Peers.RemoveRange(state.Peers.Keys.Except(IdsIn(kept)));
        return state with { Peers = peers, Cursor = page.GetProperty(MachineFields.KeptCursor).GetString() };
    }

    /// <summary>Adds a page, and returns true when the list is complete.</summary>
    public bool Add(JsonElement page)
    {
        var peers = (IsSet(page, Field.Reset.Name) ? State.Peers.Clear() : State.Peers).ToBuilder();
        peers.RemoveRange(IdsIn(page.GetProperty(Field.Removed.Name)));
        foreach (var peer in page.GetProperty(Field.Peers.Name).EnumerateArray()) peers[idOf(peer)] = Copy(peer);
        var next = State with { Peers = peers.ToImmutable(), Cursor = page.GetProperty(Field.Cursor.Name).GetString() };
        if (page.TryGetProperty(MachineFields.Machine, out var machine))
            next = next with { Machine = Copy(machine), Node = new(machine.GetProperty(MachineFields.Node).GetUInt32()), Self = null };

        State = page.TryGetProperty(Field.Self.Name, out var self) ? next with { Self = Copy(self) } : next;
        Lifetime = page.TryGetProperty(Field.LifetimeS.Name, out var seconds) ? TimeSpan.FromSeconds(seconds.GetUInt32()) : null;
        IsCatchingUp = IsSet(page, MachineFields.CatchingUp);
        return !IsSet(page, Field.Partial.Name);
    }

    private static IEnumerable<NodeId> IdsIn(JsonElement list) => list.EnumerateArray().Select(static id => new NodeId(id.GetUInt32()));

    private static bool IsSet(JsonElement page, string flag) => page.TryGetProperty(flag, out var value) && value.GetBoolean();

    // A copy does not keep its whole page in memory.
    private static JsonElement Copy(JsonElement part) => JsonElement.Parse(JsonMarshal.GetRawUtf8Value(part));
}
