using System.Net;
using Membership.Serialization;

namespace Membership.State;

/// <summary>The canonical form of the records in <see cref="MachineTables"/>. See <see cref="RecordFormat"/>.</summary>
internal static class MachineRecordFormat
{
    public static void Write(ref FieldWriter w, IPNetwork? range)
    {
        if (range is not { } some)
        {
            w.WriteNil();
            return;
        }

        w.WriteArrayHeader(2);
        w.Write(some.BaseAddress.GetAddressBytes());
        w.Write((byte)some.PrefixLength);
    }

    public static IPNetwork? ReadRange(ref FieldReader r)
    {
        if (r.TryReadNil()) return null;
        r.ReadArrayHeaderOf(2);
        var bytes = r.ReadBytesInPlace().Span;
        var prefix = r.ReadByte();
        if (bytes.Length is not (4 or 16) || prefix > (8 * bytes.Length) - 2) throw new FormatViolationException("address range");
        for (var bit = (int)prefix; bit < 8 * bytes.Length; bit++)
        {
            if ((bytes[bit / 8] & (0x80 >> (bit % 8))) != 0) throw new FormatViolationException("address range");
        }

        return new(new(bytes), prefix);
    }

    public static void Write(ref FieldWriter w, MachineSettings settings)
    {
        w.WriteArrayHeader(4);
        w.Write(settings.ValueName);
        Write(ref w, settings.Range);
        w.Write(settings.IsChosen);
        w.Write(settings.HasSteps);
    }

    public static MachineSettings ReadSettings(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(4);
        return new(r.ReadText(), ReadRange(ref r), r.ReadBoolean(), r.ReadBoolean());
    }

    public static void WriteSeen(ref FieldWriter w, NodeId node, long time)
    {
        w.WriteArrayHeader(2);
        w.Write(node);
        w.Write(time);
    }

    public static (NodeId Node, long Time) ReadSeen(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return (r.ReadNodeId(), r.ReadTime());
    }

    public static void WriteClaim(ref FieldWriter w, NodeId node, string hostName)
    {
        w.WriteArrayHeader(2);
        w.Write(node);
        w.Write(hostName);
    }

    public static (NodeId Node, string HostName) ReadClaim(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return (r.ReadNodeId(), r.ReadText());
    }

    public static void WriteName(ref FieldWriter w, NodeNetworkKey member, string name)
    {
        w.WriteArrayHeader(3);
        w.Write(member.Node);
        w.Write(member.Network);
        w.Write(name);
    }

    public static (NodeNetworkKey Member, string Name) ReadName(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return (new(r.ReadNodeId(), r.ReadNetworkId()), r.ReadText());
    }

    public static void Write(ref FieldWriter w, NodeNetworkKey member, PendingEnrolment pending)
    {
        w.WriteArrayHeader(6);
        w.Write(member.Node);
        w.Write(member.Network);
        w.Write(pending.Key.KeyId);
        w.Write(pending.Key.Label);
        w.Write(pending.IsDue);
        w.Write(pending.IsFromUpgrade);
    }

    public static (NodeNetworkKey Member, PendingEnrolment Pending) ReadPending(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(6);
        return (new(r.ReadNodeId(), r.ReadNetworkId()), new(new(r.ReadUInt32(), r.ReadText()), r.ReadBoolean(), r.ReadBoolean()));
    }
}
