using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Membership.Events;

namespace Membership.Replication.Watch;

/// <summary>The content of an <see cref="AppliedEvent"/>, stored as a value. Frequent kinds of events need no object on the heap.</summary>
/// <remarks>
/// Most events are never read, but all stay in memory until newer ones replace them. If each event were an object, it would pass through every generation
/// of the garbage collector. Without these objects, the collector copies only a quarter as much, and a cluster under load applies about 5 % more changes.
/// </remarks>
internal readonly struct BufferedEvent
{
    private readonly long _time;
    private readonly Actor _actor;
    private readonly string _actorRole;
    private readonly RequestId? _requestId;
    private readonly Form _form;
    private readonly byte _detail;
    private readonly NetworkId _network;
    private readonly NodeId _node;
    private readonly NodeId _other;

    // The data that fits into no other field. For rare kinds of events, this is the event itself.
    private readonly object? _rest;

    public BufferedEvent(AppliedEvent applied)
    {
        Revision = applied.Revision;
        var isWhole = applied.PrecedesAdmission() || applied.OnBehalfOf is not null;
        Bytes = EventBytes.Of(applied.Event) + (isWhole ? EventBytes.Whole + (sizeof(char) * (applied.OnBehalfOf?.Length ?? 0)) : 0);
        _time = applied.Time;
        _actor = applied.Actor;
        _actorRole = applied.ActorRole;
        _requestId = applied.RequestId;
        (_form, _network, _node, _other, _detail, _rest) = applied.Event switch
        {
            _ when isWhole => (Form.Whole, default, default, default, default, applied),
            NetworkJoined { KeyId: null } x => (Form.Joined, x.Network, x.Node, default, (byte)x.Role, null),
            NetworkLeft { Cause: null, OldTags: null } x => (Form.Left, x.Network, x.Node, default, default, null),
            MemberKicked { OldTags: null } x => (Form.Kicked, x.Network, x.Target, default, (byte)x.Role, null),
            MemberTagsChanged { OldTags: null } x => (Form.TagsChanged, x.Network, x.Target, default, default, ImmutableCollectionsMarshal.AsArray(x.Tags)),
            NodeRegistered x => (Form.Registered, default, x.Node, default, default, null),
            InviteCreated x => (Form.Invited, x.Network, x.Target, x.Inviter, default, null),
            InviteResponded x => (Form.Responded, x.Network, x.Node, default, x.Accepted ? (byte)1 : default, null),
            var rare => (Form.Itself, default(NetworkId), default(NodeId), default(NodeId), default(byte), (object?)rare),
        };
    }

    private enum Form : byte
    {
        Itself,
        Whole,
        Joined,
        Left,
        Kicked,
        TagsChanged,
        Registered,
        Invited,
        Responded,
    }

    /// <summary>The revision of the event.</summary>
    public ulong Revision { get; }

    /// <summary>An upper bound for the number of bytes that the event holds in memory.</summary>
    public int Bytes { get; }

    /// <summary>The network and the nodes that the event names.</summary>
    public EventSubjects Subjects => _form switch
    {
        Form.Itself or Form.Whole => EventSubjects.Of(Unpacked!),
        Form.Registered => new(null, _node),
        _ => new(_network, _node, _other),
    };

    /// <summary>The event, if it is kept as an object; null for the frequent kinds that are packed into fields.</summary>
    public Event? Unpacked => _form switch
    {
        Form.Itself => (Event)_rest!,
        Form.Whole => ((AppliedEvent)_rest!).Event,
        _ => null,
    };

    /// <summary>Returns an equal event.</summary>
    public AppliedEvent ToApplied() => _form == Form.Whole ? (AppliedEvent)_rest! : new(Revision, _time, _actor, _actorRole, _requestId, ToEvent());

    private Event ToEvent() => _form switch
    {
        Form.Joined => new NetworkJoined(_node, _network, (Role)_detail),
        Form.Left => new NetworkLeft(_node, _network),
        Form.Kicked => new MemberKicked(_node, _network, (Role)_detail),
        Form.TagsChanged => new MemberTagsChanged(_network, _node, ImmutableCollectionsMarshal.AsImmutableArray((string[]?)_rest)),
        Form.Registered => new NodeRegistered(_node),
        Form.Invited => new InviteCreated(_network, _other, _node),
        Form.Responded => new InviteResponded(_node, _network, _detail != 0),
        _ => (Event)_rest!,
    };
}

/// <summary>
/// Estimates the memory that an event holds. The result is an upper bound. It includes the event's texts, although other objects may share them.
/// </summary>
internal static class EventBytes
{
    /// <summary>The size in bytes of the event's slot and of its objects with a fixed size. Every event counts as at least this many bytes.</summary>
    public const int Fixed = 320;

    /// <summary>The further bytes of an event that is kept as an <see cref="AppliedEvent"/>.</summary>
    public const int Whole = 160;

    private const int ObjectHeader = 32;

    public static int Of(Event e) => Fixed + e switch
    {
        NetworkCreated x => Of(x.Name),
        NetworkDeleted x => Of(x.Name) + (x.Audience is { } audience ? ObjectHeader + sizeof(uint) * audience.NodeCount : 0),
        NetworkRenamed x => Of(x.OldName) + Of(x.NewName),
        NetworkPolicyChanged x => Of(x.Old) + Of(x.New),
        ExternalIdSet x => Of(x.ExternalId),
        MemberTagsChanged x => Of(x.Tags) + (x.OldTags is { } old ? Of(old) : 0),
        NetworkLeft { OldTags: { } old } => Of(old),
        MemberKicked { OldTags: { } old } => Of(old),
        PeerRulesChanged x => (2 * ObjectHeader) + x.Rules.Pairs.Sum(static pair => Of(pair.First) + Of(pair.Second) + (2 * IntPtr.Size)),
        JoinKeyCreated x => Of(x.Label) + Of(x.Tags),
        NodeSuspensionSet => (2 * ObjectHeader) + (sizeof(ushort) * AffectedNetworks.Of(e).Length),
        ValueEvent x => Of(x.Name),
        RequestRecorded x => Of(x.Name ?? ""),
        ValueDeclared x => Of(x.Declaration.Name),
        _ => 0,
    };

    private static int Of(string text) => ObjectHeader + sizeof(char) * text.Length;

    private static int Of(ImmutableArray<string> texts) => ObjectHeader + texts.Sum(text => Of(text) + IntPtr.Size);

    private static int Of(NetworkPolicy policy) => 2 * ObjectHeader + sizeof(ushort) * policy.AllowedPorts.Length + Of(policy.Description);
}
