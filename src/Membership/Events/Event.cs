using System.Buffers;
using Membership.Serialization;

namespace Membership.Events;

/// <summary>
/// A change of the state. Watchers, the audit trail, metrics and caches receive changes only as events. An event never holds a secret.
/// </summary>
/// <remarks>Source: reference/events.md.</remarks>
public abstract record Event
{
    /// <summary>The audit action, such as <c>network.joined</c>.</summary>
    public abstract string Action { get; }

    /// <summary>The network and the nodes that the event names.</summary>
    internal abstract EventSubjects Subjects { get; }

    /// <summary>Who can watch the event. It must reveal no more than a query would.</summary>
    internal abstract VisibleTo VisibleTo { get; }

    /// <summary>What the event can change in a peer list.</summary>
    internal abstract PeerEffect PeerEffect { get; }

    /// <summary>The result of <see cref="MemberChanges.ChangedMembers"/>.</summary>
    internal abstract IReadOnlyList<Scope> AffectedMembers { get; }

    /// <summary>
    /// Returns the attributes by name, as the audit trail stores them. A value is a <see cref="ulong"/>, <see cref="bool"/>, <see cref="string"/> or
    /// a list of these.
    /// </summary>
    public IReadOnlyDictionary<string, object> ReadAttributes()
    {
        var bytes = new ArrayBufferWriter<byte>(128);
        var attributes = new AttributeWriter(new FieldWriter(bytes));
        Describe(ref attributes);
        attributes.Flush();
        var reader = new FieldReader(bytes.WrittenMemory);
        return AttributeWriter.ReadAll(ref reader);
    }

    /// <summary>Passes the attributes to a sink without allocating an object for each attribute.</summary>
    public void Describe(IAttributeSink sink)
    {
        ArgumentNullException.ThrowIfNull(sink);
        var attributes = new AttributeWriter(sink);
        Describe(ref attributes);
    }

    /// <summary>Writes the attributes in a fixed order.</summary>
    internal abstract void Describe(ref AttributeWriter attributes);
}

/// <summary>An event with its time and its actor.</summary>
/// <param name="Revision">The revision that produced the event. Several events can have the same revision.</param>
/// <param name="Time">The cluster time at which the event occurred, in Unix ms.</param>
/// <param name="Actor">The sender of the request.</param>
/// <param name="ActorRole">
/// The network role that authorized the actor: <c>admin</c>, <c>owner</c> or <c>member</c>. When the request did not require a network role, the kind of actor:
/// <c>node</c>, <c>key</c>, <c>admin</c> or <c>system</c>.
/// </param>
/// <param name="RequestId">The id of the request; null when the state machine itself made the change.</param>
/// <param name="Event">The event.</param>
public sealed record AppliedEvent(
    ulong Revision, long Time, Actor Actor, string ActorRole, RequestId? RequestId, Event Event)
{
    /// <summary>The person that the actor has acted for; null when the request named none. Show it only to those who may read the audit trail.</summary>
    public string? OnBehalfOf { get; init; }

    internal LaterAdmissions Later { get; set; }

    /// <summary>
    /// Returns true when a later event of the same revision adds a member or opens a network. The new viewers must not see this event. Only this object and its
    /// copies by <c>with</c> carry that fact, so do not rebuild such an event from its properties.
    /// </summary>
    public bool PrecedesAdmission() => !Later.IsEmpty;
}
