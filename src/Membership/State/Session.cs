using System.Collections.Immutable;
using Membership.Collections;

namespace Membership.State;

/// <summary>
/// The session of one client of an actor. It contains the unsettled outcomes: those of requests whose answers the client has not yet confirmed.
/// </summary>
/// <remarks>
/// Only a batch that owns a session object can change it. An entry with many mutations of a client therefore copies the session at most once.
/// </remarks>
internal sealed class Session
{
    private readonly long _generation;

    /// <param name="owner">The batch that can change the session.</param>
    public Session(EditMark? owner) => _generation = owner?.Generation ?? EditMark.Immutable;

    /// <summary>Copies a session for another batch. The copy is not in any index yet.</summary>
    public Session(EditMark? owner, Session other)
        : this(owner)
    {
        MinSequence = other.MinSequence;
        ExpiredBelow = other.ExpiredBelow;
        LastUse = other.LastUse;
        LastUseRevision = other.LastUseRevision;
        GreatestIssuedAt = other.GreatestIssuedAt;
        (Outcomes, Signatures) = (other.Outcomes, other.Signatures);
        (Weight, CountedWeight) = (other.Weight, other.CountedWeight);
        (Bytes, CountedBytes) = (other.Bytes, other.CountedBytes);
    }

    /// <summary>The lowest sequence that the client has not settled; 0 when it has settled none.</summary>
    public ulong MinSequence { get; set; }

    /// <summary>The sequence that follows the highest one whose outcome has expired; 0 when none has.</summary>
    public ulong ExpiredBelow { get; set; }

    /// <summary>The session time of the last use, in Unix ms.</summary>
    public long LastUse { get; set; }

    /// <summary>The revision of the last use. Unique among sessions.</summary>
    public ulong LastUseRevision { get; set; }

    /// <summary>The newest <c>issued_at</c> of the client's requests, converted to session time in Unix ms; 0 when none was signed.</summary>
    public long GreatestIssuedAt { get; set; }

    /// <summary>The outcomes by sequence, all of them unsettled.</summary>
    public SessionOutcomes Outcomes;

    /// <summary>
    /// The used signatures of HTTP requests, the oldest second first. <see cref="MinSequence"/> is the first second that the session accepts.
    /// </summary>
    public ImmutableArray<UsedSignature> Signatures { get; set; } = [];

    /// <summary>The sum of <see cref="StoredOutcome.Weight"/> over all outcomes.</summary>
    public int Weight { get; set; }

    /// <summary>The weight that <see cref="OutcomeShares"/> has for this session.</summary>
    public int CountedWeight { get; set; }

    /// <summary>The size of the session with its outcomes and signatures.</summary>
    public int Bytes { get; set; } = RecordBytes.Session;

    /// <summary>The size that <see cref="OutcomeShares"/> has for this session.</summary>
    public int CountedBytes { get; set; }

    /// <summary>The current entry in the indexes and the digest; null when the session is not in them.</summary>
    public SessionIndexEntry? IndexEntry { get; set; }

    /// <summary>True when the current batch used the session, so that its index entry must be updated.</summary>
    public bool IsInUse { get; set; }

    /// <summary>Returns the last session time at which the session exists, in Unix ms.</summary>
    public long ExpiresAfter(Limits limits) => Math.Max(LastUse, GreatestIssuedAt) + limits.SessionTtlMs;

    /// <summary>Returns true when the batch of <paramref name="mark"/> can change the session.</summary>
    public bool IsOwnedBy(EditMark mark) => mark.Owns(_generation);
}

/// <summary>The signature of an HTTP request.</summary>
/// <param name="Id">A hash of all that was signed.</param>
/// <param name="Second">The time of the signature in Unix seconds.</param>
/// <param name="Attempt">A random number of the proposal that has used the signature.</param>
internal readonly record struct UsedSignature(ulong Id, uint Second, uint Attempt);

/// <summary>The keys of a session in the indexes, and its hash in the digest.</summary>
/// <param name="Key">The key in the index by expiry. Its revision is the key in the index by last use.</param>
/// <param name="Hash">The hash of the session's record.</param>
internal readonly record struct SessionIndexEntry(ExpiryKey Key, UInt128 Hash);

/// <summary>An outcome that is kept for retries, with the fingerprint of its request.</summary>
internal readonly record struct StoredOutcome(Fingerprint Content, ulong Revision, Code Code, MutationResults Results)
{
    /// <summary>The hash of the outcome's record. It is subtracted from the digest when the outcome is removed.</summary>
    public UInt128 Hash { get; init; }

    /// <inheritdoc cref="Outcome.Transaction"/>
    public TransactionOutcome? Transaction { get; init; }

    /// <summary>The last session time at which the outcome must be kept, in Unix ms; 0 when it lasts as long as its session or key.</summary>
    public long ExpiresAfter { get; init; }

    /// <summary>The number of outcomes for which this one counts. The results of ten steps need about as much memory as a key.</summary>
    public int Weight => 1 + ((Transaction?.Steps.Length ?? 0) / 10);

    /// <summary>Returns the answer to a repetition of the request.</summary>
    public Outcome ToRepeated() => new(Code, Revision, Results, Repeated: true) { Transaction = Transaction };
}

/// <summary>The outcome of a request with an idempotency key.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="LastUse">The session time of the last request with the key, in Unix ms.</param>
/// <param name="LastUseRevision">The revision of that request. Unique among keys.</param>
internal readonly record struct KeyedOutcome(StoredOutcome Outcome, long LastUse, ulong LastUseRevision)
{
    /// <inheritdoc cref="StoredOutcome.Weight"/>
    public int Weight => Outcome.Weight;
}

/// <summary>The latest renewal that a node has sent for itself. It also stands for the earlier renewals of its client.</summary>
/// <param name="Id">The id of the request.</param>
/// <param name="Content">The fingerprint of the request.</param>
/// <param name="Revision">The revision of the outcome.</param>
/// <param name="Number">The <see cref="MutationResults.Number"/> of the outcome, which is the node's expiry.</param>
internal readonly record struct LatestRenewal(RequestId Id, Fingerprint Content, ulong Revision, uint Number)
{
    /// <summary>The lowest sequence that the renewals of the client have not settled.</summary>
    public ulong MinSequence { get; init; }

    /// <summary>The newest <c>issued_at</c> of the client's renewals, in Unix seconds.</summary>
    public long GreatestIssuedAt { get; init; }

    /// <summary>The last session time at which the record is in force, in Unix ms. Afterwards, another client of the node can take it.</summary>
    public long ExpiresAfter { get; init; }

    /// <summary>Returns the answer to a repetition.</summary>
    public Outcome ToRepeated(NodeId node) => new(Code.Ok, Revision, new(Node: node, Number: Number), Repeated: true);
}

/// <summary>
/// Identifies a session by its actor and client. The key ignores token ids and key versions. All admin tokens therefore share their sessions, and a
/// node keeps its sessions when it rotates its key.
/// </summary>
internal readonly record struct SessionKey : IComparable<SessionKey>
{
    // Few sessions have a public key, which would be two thirds of each key in the maps.
    private readonly Tuple<PublicKey>? _key;

    public SessionKey(ActorKind kind, uint id, PublicKey key, ulong client) =>
        (Caller, _key, Client) = ((ulong)kind << 32 | id, kind == ActorKind.Key ? new(key) : null, client);

    public ActorKind Kind => (ActorKind)(Caller >> 32);

    public uint Id => (uint)Caller;

    public PublicKey PublicKey => _key?.Item1 ?? default;

    public ulong Client { get; init; }

    /// <summary>A number for the actor. All admin tokens have one number, and all registering keys another one.</summary>
    public ulong Caller { get; }

    /// <summary>True when the outcomes in all sessions of the actor have a common limit.</summary>
    public bool HasShare => Kind is ActorKind.Node or ActorKind.NetworkAdmin;

    public static SessionKey Of(Actor actor, ulong client) => new(
        actor.Kind,
        actor.Kind is ActorKind.Node or ActorKind.NetworkAdmin ? actor.Id : 0,
        actor.PublicKey,
        client);

    /// <summary>Returns the lowest key of a kind of actor, or of one actor. Used to count sessions.</summary>
    public static SessionKey First(ActorKind kind, uint id = 0) => new(kind, id, default, 0);

    public int CompareTo(SessionKey other)
    {
        // Computes -1 or 1 without a branch, which a binary search would mispredict half of the time.
        if (Caller != other.Caller) return (int)((long)(Caller - other.Caller) >> 63) | 1;
        var byKey = Kind == ActorKind.Key ? PublicKey.CompareTo(other.PublicKey) : 0;
        return byKey != 0 ? byKey : Client.CompareTo(other.Client);
    }
}

/// <summary>Orders sessions by expiry, then by the unique revision of their last use.</summary>
internal readonly record struct ExpiryKey(long ExpiresAfter, ulong LastUseRevision) : IComparable<ExpiryKey>
{
    public int CompareTo(ExpiryKey other) => ExpiresAfter != other.ExpiresAfter
        ? ExpiresAfter.CompareTo(other.ExpiresAfter)
        : LastUseRevision.CompareTo(other.LastUseRevision);
}
