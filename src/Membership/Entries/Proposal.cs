using System.Buffers;
using System.ComponentModel;
using System.Security.Cryptography;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// A mutation with its sender, its request id and a fingerprint of the request. A log entry can contain many proposals.
/// </summary>
/// <param name="RequestId">Identifies the request. A retry keeps it.</param>
/// <param name="Fingerprint">The fingerprint of the request's content. With the default value, a replica computes it from the mutation.</param>
/// <param name="Actor">The authenticated sender.</param>
/// <param name="Mutation">The requested change.</param>
/// <remarks>Immutable, so any thread can use it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Proposal(RequestId RequestId, Fingerprint Fingerprint, Actor Actor, Mutation Mutation)
{
    // A thread does not keep a buffer above this size in bytes, because proposals with large documents are rare.
    private const int BufferKeptMax = 16 << 10;

    /// <summary>
    /// The highest sequence that the client has settled; null when the request has none. The client settles a sequence when it has received the answers to all
    /// its requests up to this sequence. The value is lower than the sequence of this request.
    /// </summary>
    public ulong? Settled { get; init; }

    /// <summary>
    /// The time at which the request was made, in Unix seconds; null when it is not known. A request with a time is rejected two minutes later, so it cannot
    /// take effect again after its session has ended.
    /// </summary>
    public long? IssuedAt { get; init; }

    /// <summary>
    /// Checks the parts of the request that do not depend on the state. Returns the first fault; null when there is none. A replica rejects a proposal with a
    /// fault immediately.
    /// </summary>
    public ShapeFault? CheckShape() =>
        Settled >= RequestId.Sequence ? new(Code.InvalidArgument, "settled")
        : Mutation is null ? new(Code.InvalidArgument, "type")
        : CheckShape(Mutation) ?? FindUnusedToken(Mutation) ?? StandInMisuse.Find(Mutation);

    /// <summary>Checks the reason, the name and the fields of a mutation.</summary>
    internal static ShapeFault? CheckShape(Mutation mutation) =>
        (mutation.AuditReason is { } reason ? ShapeFault.Note(reason, "audit_reason") : null)
        ?? (mutation.OnBehalfOf is { } person ? ShapeFault.Note(person, "on_behalf_of") : null)
        ?? mutation.CheckShape();

    // The caller expects that the token protects the network. Logs of earlier releases hold such mutations, so the state machine still applies them.
    private static ShapeFault? FindUnusedToken(Mutation mutation) => mutation switch
    {
        CreateNetwork { JoinRule: not JoinRule.Token, JoinToken: not null } => new(Code.InvalidArgument, "token"),
        SetJoinRule { JoinRule: not JoinRule.Token, Token: not null } => new(Code.InvalidArgument, "token"),
        RunTransaction transaction => transaction.Steps
            .Select(static (step, i) => FindUnusedToken(step.Mutation) is { } fault ? fault with { Step = i } : (ShapeFault?)null)
            .FirstOrDefault(static fault => fault is not null),
        _ => null,
    };

    // Each thread reuses one buffer, so that encoding a proposal does not allocate a new one.
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _buffer;

    /// <summary>Returns the MessagePack form that log entries contain.</summary>
    public byte[] Encode()
    {
        var bytes = _buffer ??= new(256);
        bytes.ResetWrittenCount();
        ProposalFormat.Write(bytes, this);
        var encoded = bytes.WrittenSpan.ToArray();
        if (bytes.Capacity > BufferKeptMax) _buffer = null;
        return encoded;
    }

    /// <summary>Returns the proposal with a fingerprint. If it has the default value, the fingerprint is computed from the mutation.</summary>
    /// <remarks>The shape of the proposal must be valid. Verifiers and proofs do not count, because each attempt can have new ones for the same token.</remarks>
    public Proposal WithFingerprint()
    {
        if (Fingerprint != default) return this;

        var content = new Proposal(default, default, Actor.Admin(), WithoutHashes(Mutation)).Encode();
        return this with { Fingerprint = Fingerprint.FromBytes(SHA256.HashData(content).AsSpan(0, Fingerprint.Length)) };
    }

    private static Mutation WithoutHashes(Mutation mutation)
    {
        return mutation switch
        {
            CreateNetwork m => m with { JoinToken = Blank(m.JoinToken), AdminToken = Blank(m.AdminToken) },
            SetJoinRule m => m with { Token = Blank(m.Token) },
            SetNetworkAdminToken m => m with { Token = Blank(m.Token) },
            JoinNetwork m => m with { Proof = null },
            CreateJoinKey m => m with { KeyId = 0, Verifier = default },
            RunTransaction m => m with { Steps = [.. m.Steps.Select(static step => step with { Mutation = WithoutHashes(step.Mutation) })] },
            _ => mutation,
        };

        static TokenVerifier? Blank(TokenVerifier? verifier) => verifier is null ? null : default(TokenVerifier);
    }

    /// <summary>Returns the network of an encoded proposal. Returns the backbone when the proposal names no network or is unreadable.</summary>
    /// <param name="encoded">The result of <see cref="Encode"/>, which can come from another replica.</param>
    public static NetworkId NetworkOf(ReadOnlyMemory<byte> encoded) =>
        ProposalFormat.Read(encoded, MembershipState.NewestVersion).Mutation?.Subject.Network ?? NetworkId.Backbone;

    /// <summary>Returns true when an encoded proposal renews a node.</summary>
    /// <param name="encoded">The result of <see cref="Encode"/>, which can come from another replica.</param>
    public static bool IsRenewal(ReadOnlyMemory<byte> encoded) => encoded.Span is [_, (byte)MutationKind.RenewNode, ..];

    /// <summary>Returns the number of mutations that an encoded proposal counts as in its entry: the number of its steps, and at least 1.</summary>
    /// <param name="encoded">The result of <see cref="Encode"/>, which can come from another replica.</param>
    public static int WeightOf(ReadOnlyMemory<byte> encoded) =>
        encoded.Span is [_, (byte)MutationKind.RunTransaction, ..] ? Math.Max(1, ProposalFormat.CountSteps(encoded)) : 1;
}

/// <summary>
/// The form of a mutation in an entry: <c>[kind, request id, settled, issued at, fingerprint, actor, [fields…]]</c>. The actor is
/// <c>[kind, id, version, level, key]</c>. Since state version 7, a reason can follow the fields. Since version 11, the name of a person can follow the
/// reason, which may then be nil.
/// </summary>
internal static class ProposalFormat
{
    private const int RequiredFields = 7;

    // The end of the year 9999 in Unix seconds, so that a time in ms cannot overflow.
    private const long IssuedAtMax = FieldReader.TimeMax / 1000;

    public static void Write(IBufferWriter<byte> output, Proposal proposal)
    {
        var w = new FieldWriter(output);
        var (reason, person) = (proposal.Mutation.AuditReason, proposal.Mutation.OnBehalfOf);
        var notes = person is not null ? 2 : reason is not null ? 1 : 0;
        w.WriteArrayHeader(RequiredFields + notes);
        w.Write((byte)proposal.Mutation.Kind);
        w.Write(proposal.RequestId);
        if (proposal.Settled is { } settled) w.Write(settled);
        else w.WriteNil();
        if (proposal.IssuedAt is { } issuedAt) w.Write(issuedAt);
        else w.WriteNil();
        w.Write(proposal.Fingerprint);
        Write(ref w, proposal.Actor);
        proposal.Mutation.WriteFields(ref w);
        if (notes > 0) w.Write(reason);
        if (notes > 1) w.Write(person);
        w.Flush();
    }

    /// <summary>
    /// Decodes a mutation. The result contains the fault when the mutation is unreadable, or when the state version does not support its kind.
    /// </summary>
    public static DecodedProposal Read(ReadOnlyMemory<byte> bytes, uint stateVersion)
    {
        var r = new FieldReader(bytes) { StateVersion = stateVersion };
        var header = default(ProposalHeader);
        var hasHeader = false;
        try
        {
            header = ReadHeader(ref r, out var notes);
            hasHeader = true;
            var mutation = MutationTable.Read(header.Kind, ref r);
            if (notes == 1) mutation = mutation with { AuditReason = r.ReadText() };
            if (notes == 2) mutation = mutation with { AuditReason = r.ReadOptionalText(), OnBehalfOf = r.ReadText() };
            r.ReadEnd();
            return new(true, header, mutation, Code.Ok);
        }
        catch (FormatViolationException e)
        {
            return new(hasHeader, header, null, e.Code);
        }
    }

    /// <summary>Returns the number of steps of a transaction without decoding them; 0 when it is unreadable.</summary>
    public static int CountSteps(ReadOnlyMemory<byte> bytes)
    {
        var r = new FieldReader(bytes);
        try
        {
            ReadHeader(ref r, out _);
            return RunTransaction.ReadStepCount(ref r);
        }
        catch (FormatViolationException)
        {
            return 0;
        }
    }

    private static ProposalHeader ReadHeader(ref FieldReader r, out int notes)
    {
        notes = r.ReadArrayHeader(int.MaxValue) - RequiredFields;
        var notesMax = r.StateVersion switch { >= StateVersions.People => 2, >= StateVersions.Lifetimes => 1, _ => 0 };
        if (notes < 0 || notes > notesMax) throw new FormatViolationException("wrong number of fields");
        var kind = (MutationKind)r.ReadByte();
        var id = r.ReadRequestId();
        ulong? settled = r.TryReadNil() ? null : r.ReadUInt64();
        long? issuedAt = r.TryReadNil() ? null : r.ReadInt64();
        if (issuedAt is < 0 or > IssuedAtMax) throw new FormatViolationException("issued at out of range");
        return new(kind, id, settled, issuedAt, r.ReadFingerprint(), ReadActor(ref r));
    }

    private static void Write(ref FieldWriter w, Actor actor)
    {
        w.WriteArrayHeader(5);
        w.Write((byte)actor.Kind);
        w.Write(actor.Id);
        w.Write(actor.Version);
        w.Write((byte)actor.Level);
        if (actor.Kind == ActorKind.Key) w.Write(actor.PublicKey);
        else w.WriteNil();
    }

    private static Actor ReadActor(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(5);
        var kind = (ActorKind)r.ReadByte();
        var id = r.ReadUInt32();
        var version = r.ReadUInt64();
        var level = FieldFormats.ReadRoleOrNone(ref r);
        if (kind == ActorKind.Key) return Actor.ForKey(r.ReadPublicKey());
        if (!r.TryReadNil()) throw new FormatViolationException("actor with a key");
        return kind switch
        {
            ActorKind.Admin => Actor.Admin(id),
            ActorKind.NetworkAdmin when id <= ushort.MaxValue && level >= Role.Admin =>
                Actor.NetworkAdmin(new((ushort)id), version, level),
            ActorKind.Node => Actor.ForNode(new(id), version),
            _ => throw new FormatViolationException("actor kind"),
        };
    }
}

/// <summary>The fields of a proposal, except those of its mutation.</summary>
internal readonly record struct ProposalHeader(
    MutationKind Kind, RequestId RequestId, ulong? Settled, long? IssuedAt, Fingerprint Fingerprint, Actor Actor)
{
    public long? IssuedAtMs => IssuedAt * 1000;
}

/// <summary>The result of decoding a mutation.</summary>
/// <param name="HasHeader">True when the header was readable.</param>
/// <param name="Header">The header.</param>
/// <param name="Mutation">The mutation; null when its kind is unknown or its fields are invalid.</param>
/// <param name="Fault">The reason why there is no mutation; <see cref="Code.Ok"/> when there is one.</param>
internal readonly record struct DecodedProposal(bool HasHeader, ProposalHeader Header, Mutation? Mutation, Code Fault);
