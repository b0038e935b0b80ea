using Membership.Events;
using Membership.State;

namespace Membership;

/// <summary>Receives every event of the cluster in order, at least once. <c>AddMembershipSubscription</c> adds it to a host.</summary>
/// <remarks>A method that throws is called again with the same argument, after a growing pause. Later events wait.</remarks>
public interface ISubscriber
{
    /// <summary>Handles one event. After a change of leader, the last events can come again.</summary>
    /// <param name="delivery">The event and its id.</param>
    /// <param name="cancel">Cancelled when this replica stops delivering.</param>
    Task HandleAsync(Delivery delivery, CancellationToken cancel);

    /// <summary>Handles a restart, or the loss of events that the replica no longer keeps. The events after the given state follow.</summary>
    /// <param name="gap">The first missing revision, and the current state.</param>
    /// <param name="cancel">Cancelled when this replica stops delivering.</param>
    Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel);
}

/// <summary>An event for a subscriber.</summary>
/// <param name="Id">Identifies the event. A redelivered event has the same id on every replica, and ids are unique across bootstraps.</param>
/// <param name="Applied">The event with its revision, time and actor.</param>
public sealed record Delivery(string Id, AppliedEvent Applied)
{
    /// <summary>The change, such as a <see cref="NetworkJoined"/>.</summary>
    public Event Event => Applied.Event;

    /// <summary>The node, network or member that the event is about. It is the network when several of its members have changed.</summary>
    /// <remarks>Most events about a network change no member. To follow the members, use <see cref="MemberChanges.ChangedMembers"/>.</remarks>
    public Scope Scope => EventSubjects.Of(Event) is var of ? new(of.Network, of.Node.IsNobody ? null : of.Node) : default;

    /// <summary>The fencing number. Each later leader has a higher one, so a receiver stores the highest, and rejects deliveries with a lower one.</summary>
    public long Term { get; init; }

    /// <summary>The cluster's founding id. When it changes, as after a restore, stored terms and data are void.</summary>
    public string History { get; init; } = "";
}

/// <summary>Events that a subscriber has missed.</summary>
/// <param name="FromRevision">The first revision whose events may be missing; 0 for a restart.</param>
/// <param name="State">The state that contains all missed changes. Read it with a <see cref="Queries.Viewer"/>.</param>
public sealed record DeliveryGap(ulong FromRevision, MembershipState State)
{
    /// <inheritdoc cref="Delivery.Term"/>
    public long Term { get; init; }

    /// <inheritdoc cref="Delivery.History"/>
    public string History { get; init; } = "";
}
