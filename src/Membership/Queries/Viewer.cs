using System.Collections.Immutable;
using System.Diagnostics;
using Membership.Events;
using Membership.State;

namespace Membership.Queries;

/// <summary>Determines who can see nodes, and networks that are not open.</summary>
public enum DirectoryAccess
{
    /// <summary>
    /// Registry admins see everything. A network and its members' nodes are visible to those members and to the network's admin token. A node is also visible
    /// to itself, and to those who manage its join request.
    /// </summary>
    Members = 0,

    /// <summary>Every requester.</summary>
    Open = 1,
}

/// <summary>
/// Runs the queries of reference/queries.md for one requester and one state. For an object that the requester cannot see, the result is
/// the same as for an object that does not exist.
/// </summary>
/// <remarks>The state is immutable, so any thread can use a viewer, and all its results have the same revision.</remarks>
public sealed partial class Viewer
{
    private readonly MembershipState _state;
    private readonly Actor? _requester;
    private readonly DirectoryAccess _access;

    /// <summary>Creates a viewer for a requester.</summary>
    /// <param name="state">The state.</param>
    /// <param name="requester">The authenticated sender; null for an anonymous one.</param>
    /// <param name="access">Determines who can see nodes, and networks that are not open.</param>
    public Viewer(MembershipState state, Actor? requester, DirectoryAccess access = DirectoryAccess.Members)
    {
        ArgumentNullException.ThrowIfNull(state);
        _state = state;
        _requester = requester is { } actor && state.Tables.IsPausedToken(actor) ? null : requester;
        _access = access;
    }

    /// <summary>Returns a viewer that also hides the records whose fixed expiry has passed by this clock. Use it for a state that may be stale.</summary>
    /// <param name="clockMs">The current time, in Unix ms.</param>
    public Viewer At(long clockMs) => _state.AsOf(clockMs) is var later && later != _state ? new(later, _requester, _access) : this;

    /// <summary>The revision of the state, which applies to every result.</summary>
    public ulong Revision => _state.Revision;

    /// <summary>Returns true when the viewer can currently see this network. The backbone is visible to every viewer.</summary>
    public bool MaySee(NetworkId network) => network.IsBackbone || TrySee(network, out _);

    /// <summary>
    /// <c>watch</c>: returns true when the viewer can see an event. Admins see all events. Other viewers see events about themselves, and events
    /// whose content a query could have shown them.
    /// </summary>
    /// <param name="applied">An event of this state or of an earlier one.</param>
    public bool MaySee(AppliedEvent applied)
    {
        ArgumentNullException.ThrowIfNull(applied);
        if (IsAdmin) return true;
        return applied.Event.VisibleTo switch
        {
            VisibleTo.Admins => false,
            VisibleTo.Node => Is(applied.Event.Subjects.Node),
            VisibleTo.NodeViewers => MaySee(applied.Event.Subjects.Node),
            VisibleTo.NetworkManagers => MaySeeOfNetwork(applied, onlyIfManaged: true),
            VisibleTo.NetworkViewers => MaySeeOfNetwork(applied, onlyIfManaged: false),
            VisibleTo.ValueReaders => MaySeeValue(applied, (ValueEvent)applied.Event),
            VisibleTo.Everyone => true,
            _ => throw new UnreachableException(),
        };
    }

    /// <summary>Returns the events that the viewer can see. Returns the same array when nothing is hidden.</summary>
    /// <remarks>Only admins see the names of people. If the viewer cannot see the key that has sent a request, its events name the node instead.</remarks>
    public ImmutableArray<AppliedEvent> Show(ImmutableArray<AppliedEvent> events)
    {
        if (IsAdmin) return events;
        var visible = events.RemoveAll(applied => !MaySee(applied));
        return visible.Any(applied => applied.OnBehalfOf is not null || HidesKeyOf(applied)) ? [.. visible.Select(Redact)] : visible;
    }

    /// <summary>Returns false when <see cref="MaySee(AppliedEvent)"/> cannot decide, because the event lacks the audience of a deleted network.</summary>
    public bool CanJudge(AppliedEvent applied) => IsAdmin || _access == DirectoryAccess.Open || applied is not { Event: NetworkDeleted { Audience: null } };

    private bool IsAdmin => _requester is { IsAdmin: true };

    private bool Is(NodeId node) => _requester is { } actor && actor.Is(node);

    // The key pair may have another node by now, so the event's own node is preferred.
    private AppliedEvent Redact(AppliedEvent applied)
    {
        if (!HidesKeyOf(applied)) return applied with { OnBehalfOf = null };
        var named = applied.Event.Subjects.Node;
        return applied with { OnBehalfOf = null, Actor = Actor.ForNode(named.IsNobody ? NodeOfKey(applied) : named) };
    }

    // A machine signs its enrolment with its key, so the key is the actor of these events. The key stays hidden after its node has left.
    private bool HidesKeyOf(AppliedEvent applied)
    {
        if (applied.Actor.Kind != ActorKind.Key) return false;
        var node = NodeOfKey(applied);
        if (!MaySee(node)) return true;
        return applied.Event.Subjects.Network is { } network && Peering.HasRules(_state.Tables, network) && !_state.Tables.HasMember(network, node);
    }

    private NodeId NodeOfKey(AppliedEvent applied) =>
        _state.Tables.KeyHolders.TryGetValue(applied.Actor.PublicKey, out var holder) ? holder.Node : applied.Event.Subjects.Node;

    /// <summary>Finds a network that the viewer can see. The specification calls this <c>See(net)</c>.</summary>
    private bool TrySee(NetworkId id, out Network network) =>
        _state.Tables.Networks.TryGetValue(id, out network!) && MaySee(network);

    private bool MaySee(Network network) => _access == DirectoryAccess.Open || Access.MaySee(_state.Tables, _requester, network);

    private bool MaySee(NodeId node) => !IsStrangerTo(node) && !IsHiddenByPeerRules(node);

    private bool IsStrangerTo(NodeId node) => _access != DirectoryAccess.Open && NodeAccess.IsStranger(_state.Tables, _requester, node, LiveSince);

    private bool IsHiddenByPeerRules(NodeId node) => NodeAccess.IsHiddenByPeerRules(_state.Tables, _requester, node);

    /// <summary>
    /// Returns <see cref="Code.Ok"/> when the viewer manages the network. The managers are the owner and the admins of the network, the holder of the network's
    /// admin token, and the holders of a configured admin token.
    /// </summary>
    private Code CheckManages(NetworkId network)
    {
        if (IsAdmin || _requester is { Kind: ActorKind.NetworkAdmin } token && token.Network == network) return Code.Ok;
        if (_requester is not { Kind: ActorKind.Node } actor) return Code.NotAuthorized;
        if (!_state.Tables.TryGetMember(network, actor.Node, out var member)) return Code.NotAMember;
        if (_state.Tables.IsSuspended(network, actor.Node)) return Code.Suspended;
        return member.Role >= Role.Admin ? Code.Ok : Code.RoleRequired;
    }

    private bool MaySeeValue(AppliedEvent applied, ValueEvent value) =>
        MayRead(value.Scope, value.Name) && (value.Scope.Network is null || MaySeeOfNetwork(applied, onlyIfManaged: false));

    private bool MaySeeOfNetwork(AppliedEvent applied, bool onlyIfManaged)
    {
        var subjects = EventSubjects.Of(applied.Event);
        if (Is(subjects.Node) || (_access == DirectoryAccess.Open && !onlyIfManaged)) return true;

        // The current state no longer contains a deleted network, so the event itself contains the audience. After the deletion, the id can belong to another
        // network, whose members must not see the events of the former one.
        var id = subjects.Network!.Value;
        if (applied.Event is NetworkDeleted { Audience: { } audience }) return audience.Includes(_requester);
        if (!_state.Tables.Networks.TryGetValue(id, out var network) || IsOfFormerNetwork(applied, network)) return false;
        return _requester switch
        {
            { Kind: ActorKind.NetworkAdmin } token when token.Network == id => true,
            { Kind: ActorKind.Node } actor when _state.Tables.TryGetMember(id, actor.Node, out var member) && member.JoinRevision <= applied.Revision
                && !applied.Later.Include(id, actor.Node) && !_state.Tables.IsSuspended(id, actor.Node) => !onlyIfManaged || member.Role >= Role.Admin,
            _ => !onlyIfManaged && network.JoinRule == JoinRule.Open && network.OpenedRevision <= applied.Revision && !applied.Later.Include(id, NodeId.Nobody),
        };
    }

    // An event from before the creation of the network belongs to a former network with the same id. Ids are reused only after all were assigned. Until then,
    // the method does not compare the times. The comparison could be wrong, because cluster time can have gone back since the network was created.
    private bool IsOfFormerNetwork(AppliedEvent applied, Network network) =>
        _state.Header.LastNetworkId >= _state.Limits.MaxNetworkId && applied.Time < network.CreatedAt;
}
