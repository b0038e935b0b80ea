using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Membership.Events;
using Membership.Serialization;

namespace Membership.Audit;

/// <summary>Encodes events as audit records. Each record contains the hash of the previous one.</summary>
/// <remarks>Source: reference/events.md. <see cref="AuditRecord"/> describes the encoded form.</remarks>
internal sealed class AuditChain
{
    private readonly ArrayBufferWriter<byte> _bytes = new(512);
    private readonly IncrementalHash _hasher = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Encodes the next record and replaces <paramref name="head"/> with its hash.</summary>
    /// <returns>The encoded record, valid until the next call.</returns>
    public ReadOnlySpan<byte> Append(ulong number, ref AuditHash head, AppliedEvent applied, string? reason = null)
    {
        var writer = Begin(number, applied, reason);
        writer.Write(head.Bytes);
        writer.Flush();
        head = AuditHash.Of(_hasher, _bytes.WrittenSpan);
        return _bytes.WrittenSpan;
    }

    /// <summary>Encodes a record of the value trail. In place of a hash, it ends with the number of the audit record that precedes it.</summary>
    /// <returns>The encoded record, valid until the next call.</returns>
    public ReadOnlySpan<byte> EncodeValueEvent(ulong number, ulong lastAuditNumber, AppliedEvent applied)
    {
        var writer = Begin(number, applied, reason: null);
        writer.Write(lastAuditNumber);
        writer.Flush();
        return _bytes.WrittenSpan;
    }

    /// <summary>Writes the attributes of a record, and returns the writer for the next field.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static FieldWriter WriteAttributes(FieldWriter writer, Event happened, string? reason, string? person)
    {
        var attributes = new AttributeWriter(writer) { Further = (reason is null ? 0 : 1) + (person is null ? 0 : 1) };
        happened.Describe(ref attributes);
        if (reason is not null) attributes.Add("audit_reason"u8, reason);
        if (person is not null) attributes.Add("on_behalf_of"u8, person);
        return attributes.End();
    }

    // Writes all fields except the last one.
    private FieldWriter Begin(ulong number, AppliedEvent applied, string? reason)
    {
        _bytes.ResetWrittenCount();
        var writer = new FieldWriter(_bytes);
        writer.WriteArrayHeader(9);
        writer.Write(number);
        writer.Write(applied.Revision);
        writer.Write(applied.Time);
        writer.Write(applied.Actor);
        writer.Write(applied.ActorRole);
        if (applied.RequestId is { } id) writer.Write(id);
        else writer.WriteNil();
        writer.Write(applied.Event.Action);
        return WriteAttributes(writer, applied.Event, reason, applied.OnBehalfOf);
    }
}

/// <summary>The SHA-256 of an audit record; empty when there is no record yet.</summary>
internal readonly struct AuditHash
{
    public const int Length = SHA256.HashSizeInBytes;

    private readonly Sum _sum;
    private readonly bool _isPresent;

    /// <param name="bytes">32 bytes.</param>
    public AuditHash(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_sum);
        _isPresent = true;
    }

    /// <summary>The 32 bytes, or an empty span when there is no record yet.</summary>
    [UnscopedRef]
    public ReadOnlySpan<byte> Bytes =>
        _isPresent ? MemoryMarshal.CreateReadOnlySpan(ref Unsafe.As<Sum, byte>(ref Unsafe.AsRef(in _sum)), Length) : default;

    /// <param name="hasher">Computes the hash. The caller reuses it for all records.</param>
    /// <param name="record">The encoded record.</param>
    public static AuditHash Of(IncrementalHash hasher, ReadOnlySpan<byte> record)
    {
        Span<byte> sum = stackalloc byte[Length];
        hasher.AppendData(record);
        hasher.GetHashAndReset(sum);
        return new(sum);
    }

    public static AuditHash Read(ref FieldReader reader)
    {
        var bytes = reader.ReadBytesInPlace().Span;
        return bytes.Length switch
        {
            0 => default,
            Length => new(bytes),
            _ => throw new FormatViolationException("audit hash"),
        };
    }

    [InlineArray(Length)]
    private struct Sum
    {
        private byte _first;
    }
}
