using System.Buffers;
using System.Globalization;
using Membership.Events;
using Membership.Serialization;

namespace Membership.Audit;

/// <summary>Converts a stored record back into its event.</summary>
/// <remarks>
/// A record lacks three things: the version of the actor's credential, the audience of a deleted network, and the unchanged fields of a policy.
/// </remarks>
internal ref struct RecordedEvent(ReadOnlyMemory<byte> encoded)
{
    private FieldReader _r = new(encoded);

    /// <summary>Reads the event of an audit record or of a record of the value trail.</summary>
    /// <exception cref="FormatViolationException">The record has another form or an unknown action.</exception>
    public AppliedEvent Read()
    {
        _r.ReadArrayHeaderOf(AuditRecordFormat.FieldCount);
        _r.ReadUInt64();
        var (revision, time, actor, role) = (_r.ReadUInt64(), _r.ReadTime(), _r.ReadText(), string.Intern(_r.ReadText()));
        RequestId? id = _r.TryReadNil() ? null : _r.ReadRequestId();
        var action = _r.ReadText();
        var stored = _r.Unread;
        var attributes = AttributeWriter.ReadAll(ref _r);
        var happened = new EventReader(attributes).Read(action) ?? throw new FormatViolationException("unknown action or missing attributes");
        var reason = attributes.GetValueOrDefault("audit_reason") as string;
        var person = attributes.GetValueOrDefault("on_behalf_of") as string;

        // EventReader ignores what it does not know, as a client must. A stored record has to match its event exactly.
        if (!stored.StartsWith(Encode(happened, reason, person))) throw new FormatViolationException("unknown attributes");
        return new(revision, time, ActorOf(actor, role), role, id, happened) { OnBehalfOf = person };
    }

    /// <summary>After <see cref="Read"/>, reads the last field of a record of the value trail: the number of the audit record that precedes it.</summary>
    public ulong ReadAuditNumber() => _r.ReadUInt64();

    private static Actor ActorOf(string text, string role)
    {
        var id = text.AsSpan(text.IndexOf(':', StringComparison.Ordinal) + 1);
        if (text.StartsWith("key:", StringComparison.Ordinal)) return PublicKey.TryParse(id, null, out var key) ? Actor.ForKey(key) : default;
        if (!uint.TryParse(id, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var number)) return Actor.System;
        if (text.StartsWith("node:", StringComparison.Ordinal)) return Actor.ForNode(new(number));
        return text.StartsWith("admin:", StringComparison.Ordinal)
            ? Actor.Admin(number)
            : Actor.NetworkAdmin(new((ushort)number), version: 0, role == "owner" ? Role.Owner : Role.Admin);
    }

    private static ReadOnlySpan<byte> Encode(Event happened, string? reason, string? person)
    {
        var bytes = new ArrayBufferWriter<byte>();
        AuditChain.WriteAttributes(new(bytes), happened, reason, person).Flush();
        return bytes.WrittenSpan;
    }
}
