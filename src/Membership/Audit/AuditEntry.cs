using System.Buffers;
using System.Security.Cryptography;

namespace Membership.Audit;

/// <summary>A decoded audit record.</summary>
public sealed record AuditEntry
{
    /// <summary>The number of the record. Numbers start at 1 and have no gaps.</summary>
    public required ulong Number { get; init; }

    /// <summary>The revision that produced the record. Several records can have the same revision.</summary>
    public required ulong Revision { get; init; }

    /// <summary>The cluster time at which the change was applied, in Unix ms.</summary>
    public required long Time { get; init; }

    /// <summary>The sender of the request, such as <c>node:5</c>.</summary>
    public required string Actor { get; init; }

    /// <summary>The role of the actor; see <see cref="Events.AppliedEvent.ActorRole"/>.</summary>
    public required string ActorRole { get; init; }

    /// <summary>The id of the request; null when the state machine itself made the change.</summary>
    public required RequestId? RequestId { get; init; }

    /// <summary>The action, such as <c>network.joined</c>.</summary>
    public required string Action { get; init; }

    /// <summary>
    /// The attributes by name. A value is a <see cref="ulong"/>, <see cref="bool"/>, <see cref="string"/> or a list of these. The attributes have the same
    /// order as in the record, because the hash depends on this order.
    /// </summary>
    public required IReadOnlyDictionary<string, object> Attributes { get; init; }

    /// <summary>The SHA-256 of the previous record; empty for the first record.</summary>
    public required ReadOnlyMemory<byte> PreviousHash { get; init; }

    /// <summary>The SHA-256 of this record's MessagePack form.</summary>
    public required ReadOnlyMemory<byte> Hash { get; init; }

    /// <summary>
    /// Computes the SHA-256 of the record from all properties except <see cref="Hash"/>. The result equals <see cref="Hash"/> unless a property was changed.
    /// </summary>
    /// <exception cref="ArgumentException">An attribute has an unsupported type.</exception>
    public byte[] ComputeHash()
    {
        var encoded = new ArrayBufferWriter<byte>(512);
        AuditRecordFormat.Encode(encoded, this);
        return SHA256.HashData(encoded.WrittenSpan);
    }

    /// <inheritdoc/>
    public bool Equals(AuditEntry? other) => RecordContent<AuditEntry>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<AuditEntry>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<AuditEntry>.Print(this);
}
