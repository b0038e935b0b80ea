using System.Runtime.InteropServices;
using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>The input of a mutation: the draft, the actor and the time. Collects the results and events of the mutation.</summary>
internal sealed class MutationContext(Draft state)
{
    private readonly List<Event> _own = [];
    private readonly List<(NetworkId Network, NodeId Target, Event Event)> _removedInvites = [];
    private readonly List<OwnerChanged> _ownerChanges = [];
    private readonly List<(Event Event, Actor Actor, string ActorRole)> _ordered = [];
    private Actor _shownActor;

    public Draft State { get; } = state;

    public Limits Limits => State.Limits;

    public uint StateVersion => State.StateVersion;

    /// <summary>Cluster time, in Unix ms.</summary>
    public long Now => State.Now;

    /// <summary>The revision of this mutation.</summary>
    public ulong Revision => State.Header.Revision;

    public Actor Actor { get; private set; }

    /// <summary>The role of the actor for the audit trail. The role check replaces it with the role that authorized the actor.</summary>
    public string ActorRole { get; set; } = "";

    public MutationResults Results { get; set; }

    /// <summary>The results of a rejection. Only the refusal of a guest has any.</summary>
    public MutationResults Refusal { get; set; }

    /// <summary>The last changes of the objects in a transaction's conditions, before the held records that it names were removed; otherwise null.</summary>
    public ulong?[]? ChangesBeforeRemoval { get; set; }

    /// <summary>The actor as the setter of tags, an expiry or a lifetime.</summary>
    public Setter ActorAsSetter => Recorded(Actor.Kind switch
    {
        ActorKind.Node => new(SetterKind.Node, Actor.Node),
        ActorKind.NetworkAdmin => new(SetterKind.NetworkToken),
        _ => new(SetterKind.Admin),
    });

    /// <inheritdoc cref="Outcome.Transaction"/>
    public TransactionOutcome? Transaction { get; set; }

    /// <summary>True when the mutation needs audit records, also for values, because it has a reason or a name.</summary>
    public bool IsAudited { get; set; }

    /// <summary>True when the mutation has emitted an event.</summary>
    public bool HasEvents => _own.Count + _removedInvites.Count + _ownerChanges.Count + _ordered.Count > 0;

    /// <summary>Returns a setter as the state version records it.</summary>
    public Setter Recorded(Setter setter) => StateVersion >= StateVersions.Guests ? setter : default;

    public void Begin(Actor actor)
    {
        Actor = actor;
        IsAudited = false;
        Transaction = null;
        Refusal = default;
        _ordered.Clear();
        BeginStep();
    }

    /// <summary>Ends a step of a transaction. Its events come before those of later steps, and keep the role that authorized the step.</summary>
    public void EndStep()
    {
        OrderEvents();
        BeginStep();
    }

    private void BeginStep()
    {
        ActorRole = Actor.Kind switch
        {
            ActorKind.System => "system",
            ActorKind.Admin => "admin",
            ActorKind.NetworkAdmin => Actor.Level.ToText(),
            ActorKind.Node => "node",
            _ => "key",
        };
        _shownActor = Actor;
        Results = default;
        _own.Clear();
        _removedInvites.Clear();
        _ownerChanges.Clear();
    }

    /// <summary>Names a key as the actor of this step's events, if an admin has sent the step for it. The step keeps the admin's permissions.</summary>
    public void AttributeTo(PublicKey key)
    {
        if (Actor.IsAdmin) (_shownActor, ActorRole) = (Actor.ForKey(key), "key");
    }

    /// <summary>Emits an event of the mutation itself.</summary>
    public void Emit(Event e) => _own.Add(e);

    /// <summary>
    /// Emits the event for an invite that the mutation removes as a side effect. Such events follow the mutation's own events, ordered by network and target.
    /// </summary>
    public void EmitInviteRemoved(NetworkId network, NodeId target, Event e) => _removedInvites.Add((network, target, e));

    /// <summary>Emits the event for a new owner that is a side effect of the mutation. These events come last, ordered by network.</summary>
    public void EmitOwnerChanged(OwnerChanged e) => _ownerChanges.Add(e);

    /// <summary>Returns all events in the order of reference/events.md. The list is valid until the next mutation begins.</summary>
    public ReadOnlySpan<(Event Event, Actor Actor, string ActorRole)> EventsInOrder()
    {
        OrderEvents();
        return CollectionsMarshal.AsSpan(_ordered);
    }

    private void OrderEvents()
    {
        CollectionsMarshal.AsSpan(_removedInvites).Sort(static (a, b) =>
            a.Network != b.Network ? a.Network.CompareTo(b.Network) : a.Target.CompareTo(b.Target));
        CollectionsMarshal.AsSpan(_ownerChanges).Sort(static (a, b) => a.Network.CompareTo(b.Network));
        foreach (var e in _own) _ordered.Add((e, _shownActor, ActorRole));
        foreach (var (_, _, e) in _removedInvites) _ordered.Add((e, _shownActor, ActorRole));
        foreach (var e in _ownerChanges) _ordered.Add((e, _shownActor, ActorRole));
    }
}
