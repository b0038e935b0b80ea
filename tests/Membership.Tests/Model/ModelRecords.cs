using System.Collections.Immutable;
using System.Net;

namespace Membership.Tests.Model;

// The records of the model: simple classes in lists, without indexes.

internal sealed class ModelNode
{
    public required uint Id { get; init; }
    public required long RegisteredAt { get; init; }
    public required PublicKey Key { get; set; }
    public uint KeyVersion { get; set; } = 1;
    public string ExternalId { get; set; } = "";
    public bool TaskExec { get; set; }
    public bool IsSuspended { get; set; }
    public long? FixedEnd { get; set; }

    public long? RenewedEnd { get; set; }

    public long? RenewedAt { get; set; }

    /// <summary>Since state version 15: the last renewal, with or without a lease.</summary>
    public long? SeenAt { get; set; }

    public string? HostName { get; set; }

    public uint LifetimeS { get; set; }

    public uint LifetimeMaxS { get; set; }

    public Setter LifetimeSetter { get; set; }

    public long? End => new[] { FixedEnd, RenewedEnd }.Min();

    public List<PublicKey> FormerKeys { get; private set; } = [];

    /// <summary>
    /// The join keys with which the node has joined or enrolled. In state version 11, each has the time from which it refuses the node. Later, a time only
    /// marks a key that has not taken effect wholly.
    /// </summary>
    public ImmutableList<(ushort Network, uint Id, bool Enrols, long? End)> UsedKeys { get; set; } = [];

    public ModelNode Copy()
    {
        var copy = (ModelNode)MemberwiseClone();
        copy.FormerKeys = [.. FormerKeys];
        return copy;
    }
}

internal sealed class ModelMember
{
    public required uint Node { get; init; }
    public required Role Role { get; set; }
    public required long JoinedAt { get; init; }
    public required ulong JoinRevision { get; init; }
    public string? Name { get; set; }
    public ModelEnrolment? Enrolment { get; set; }
    public List<string> Tags { get; set; } = [];
    public bool IsSuspended { get; set; }
    public bool AwaitsApproval { get; set; }

    public long? End { get; set; }

    public bool HasChosenEnd { get; set; }

    public long? ImposedEnd => HasChosenEnd ? null : End;

    public Setter TagsSetter { get; set; }

    public Setter ExpirySetter { get; set; }

    public ModelMember Copy() => (ModelMember)MemberwiseClone();
}

internal sealed class ModelNetwork
{
    public required ushort Id { get; init; }
    public required string Name { get; set; }
    public required JoinRule JoinRule { get; set; }
    public required bool Enterprise { get; set; }
    public required long CreatedAt { get; init; }
    public bool IsOwnedByRegistry { get; set; }
    public VersionedVerifier? JoinToken { get; set; }
    public VersionedVerifier? AdminToken { get; set; }
    public uint MaxMembers { get; set; }
    public List<ushort> AllowedPorts { get; set; } = [];
    public string Description { get; set; } = "";
    public RuleSet? Rules { get; init; }
    public byte[] ExprPolicy { get; set; } = [];
    public List<PreAssignment> PreAssignments { get; set; } = [];
    public List<string> Pairs { get; set; } = ["*:*"];

    /// <summary>In join order.</summary>
    public List<ModelMember> Members { get; private set; } = [];

    public ImmutableSortedDictionary<uint, ModelJoinKey> Keys { get; set; } = ImmutableSortedDictionary<uint, ModelJoinKey>.Empty;

    public ImmutableSortedDictionary<PublicKey, ModelRemoval> Removals { get; set; } = ImmutableSortedDictionary<PublicKey, ModelRemoval>.Empty;

    /// <summary>The time at which each node has asked to join.</summary>
    public ImmutableSortedDictionary<uint, long> Requests { get; set; } = ImmutableSortedDictionary<uint, long>.Empty;

    public bool HasInvites => JoinRule is JoinRule.Invite or JoinRule.Approval;

    public ModelMember? Owner => Members.Find(member => member.Role == Role.Owner);

    public ModelMember? Member(uint node) => Members.Find(member => member.Node == node);

    public bool IsFull => MaxMembers != 0 && Members.Count >= MaxMembers;

    /// <summary>The copy shares the lists that commands replace as a whole.</summary>
    public ModelNetwork Copy()
    {
        var copy = (ModelNetwork)MemberwiseClone();
        copy.Members = Members.ConvertAll(member => member.Copy());
        return copy;
    }
}

internal sealed record ModelInvite(ushort Network, uint Target, uint Inviter, long CreatedAt, bool IsByInviter);

internal sealed record ModelJoinKey(CreateJoinKey Made, uint Creator, long? End, List<string> Tags, uint Used)
{
    public uint TokenSetter { get; init; }

    public ImmutableSortedDictionary<PublicKey, (long End, ulong Revision)> RemovedPairs { get; init; } =
        ImmutableSortedDictionary<PublicKey, (long, ulong)>.Empty;
}

/// <summary>A removal. With the cause <see cref="RemovalCause.None"/>, the record only remembers the keys of a pair.</summary>
internal sealed record ModelRemoval(RemovalCause Cause, uint Node, long At, ulong Revision, ImmutableList<(uint Id, bool Enrols)> Keys)
{
    public long? MemberEnd { get; init; }

    public Setter MemberEndSetter { get; init; }

    public long? NodeEnd { get; init; }

    public bool IsByCaller => Cause is RemovalCause.Kicked or RemovalCause.Deregistered or RemovalCause.Removed or RemovalCause.Suspended;

    public long? End => IsByCaller ? 0 : new[] { MemberEnd, NodeEnd }.Min();
}

/// <summary>The way in which a member or a node goes.</summary>
/// <param name="Cause">The cause if another caller removes the machine; otherwise <see cref="RemovalCause.None"/>.</param>
/// <param name="EndsNode">True when the node ends, too.</param>
/// <param name="IsChosen">True when the node itself has asked for it.</param>
internal sealed record ModelDeparture(RemovalCause Cause = RemovalCause.None, bool EndsNode = false, bool IsChosen = false)
{
    public bool IsByCaller => Cause != RemovalCause.None;

    /// <summary>True when another caller ends the node, but allows the machine to return.</summary>
    public bool IsCleanup { get; init; }
}

internal sealed record ModelPool(uint Last, ImmutableList<uint> Released);

internal sealed record ModelLeftover(ushort Network, uint Node, long? End, ulong JoinRevision = 0);

/// <summary>What the hosts of the machine routes have agreed on, or an admin has set.</summary>
internal sealed record ModelHosts(string ValueName)
{
    public IPNetwork? Range { get; init; }

    public bool IsChosen { get; init; }

    public bool HasSteps { get; init; }
}

/// <summary>The join key of a member that waits for approval or for the hosts' enrolment steps.</summary>
internal sealed record ModelEnrolment(uint KeyId, string Label)
{
    /// <summary>True once the member has been active, so that only the steps are missing.</summary>
    public bool IsDue { get; init; }

    public bool IsFromUpgrade { get; init; }
}

internal sealed record ModelOutcome(Fingerprint Content, Outcome Outcome)
{
    /// <summary>The session time after which the outcome may be dropped; null when it lasts as long as its session or key.</summary>
    public long? Until { get; init; }
}

/// <summary>The latest renewal of a node, with the highest <c>settled</c> and the newest <c>issued_at</c> of its client's renewals.</summary>
internal sealed record ModelRenewal(RequestId Id, ModelOutcome Stored, ulong? Floor, long IssuedAt);

/// <summary>The owner of a session: the client, and the actor without its version or token id.</summary>
internal sealed record ModelSessionOwner(ActorKind Kind, uint Id, string Key, ulong Client)
{
    public static ModelSessionOwner Of(Actor actor, ulong client) => actor.Kind switch
    {
        ActorKind.Admin => new(actor.Kind, 0, "", client),
        ActorKind.Key => new(actor.Kind, 0, actor.PublicKey.ToString(), client),
        _ => new(actor.Kind, actor.Id, "", client),
    };

    /// <summary>Returns true when both sessions count towards the same limit: of a node, of a network, of all admins, or of all keys.</summary>
    public bool SharesBoundWith(ModelSessionOwner other) => Kind == other.Kind && Id == other.Id;
}

internal sealed class ModelSession
{
    public required ModelSessionOwner Owner { get; init; }
    public ulong? Floor { get; set; }
    public ulong? HighestExpired { get; set; }
    public long LastUse { get; set; }
    public ulong LastUseRevision { get; set; }

    /// <summary>Unix ms; null until a request of the session is signed.</summary>
    public long? GreatestIssuedAt { get; set; }

    public SortedDictionary<ulong, ModelOutcome> Outcomes { get; } = [];
}

internal sealed record ModelKey(ModelSessionOwner Owner, ModelOutcome Stored, long LastUse);

/// <summary>An event as text: its action and its sorted attributes.</summary>
internal sealed record ModelEvent(ulong Revision, long Time, string Actor, string ActorRole, RequestId? RequestId, string Text)
{
    /// <summary>The reason, which only the audit trail has.</summary>
    public string? Reason { get; init; }

    public string? Person { get; init; }

    /// <summary>True when the request needs audit records, also for values.</summary>
    public bool IsAudited { get; init; }

    /// <summary>True for an event of the value trail, and false for one of the audit trail.</summary>
    public bool IsOfValue =>
        !IsAudited && (Text.StartsWith("value.set{", StringComparison.Ordinal) || Text.StartsWith("value.removed{", StringComparison.Ordinal));
}
