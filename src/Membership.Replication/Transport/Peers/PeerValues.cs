using System.Buffers;
using Membership.Private.MessagePack;
using Membership.Replication.Storage;
using SerializerFoundation;

namespace Membership.Replication.Transport;

/// <summary>The wire format of a result, of an argument, or of all arguments of a call.</summary>
/// <param name="Write">Writes a value.</param>
/// <param name="Read">Reads a value. The result does not refer to the memory of the reader.</param>
/// <param name="Count">The number of MessagePack values. It differs from 1 only for the arguments of a call.</param>
internal sealed record PeerValue<T>(PeerValue<T>.Writer Write, PeerFormat.ValueReader<T> Read, int Count = 1)
{
    /// <summary>Writes a value.</summary>
    public delegate void Writer(ref BufferWriterWriteBuffer writer, T value);
}

/// <summary>The formats of simple values, and the means to combine formats.</summary>
internal static class PeerValues
{
    public static readonly PeerValue<bool> Flag = new((ref w, flag) => w.WriteBoolean(flag), (ref r) => r.ReadBoolean());
    public static readonly PeerValue<int> I32 = new((ref w, number) => w.WriteInt32(number), (ref r) => r.ReadInt32());
    public static readonly PeerValue<long> I64 = new((ref w, number) => w.WriteInt64(number), (ref r) => r.ReadInt64());
    public static readonly PeerValue<uint> U32 = new((ref w, number) => w.WriteUInt32(number), (ref r) => r.ReadUInt32());
    public static readonly PeerValue<ulong> U64 = new((ref w, number) => w.WriteUInt64(number), (ref r) => r.ReadUInt64());
    public static readonly PeerValue<string> Text = new((ref w, text) => w.WriteString(text), (ref r) => r.ReadString() ?? throw Missing("text"));
    public static readonly PeerValue<string?> OptionalText = Optional(Text);
    public static readonly PeerValue<byte[]> Bytes = new((ref w, bytes) => w.WriteBinary(bytes), (ref r) => r.ReadBinary());

    /// <summary>The arguments of a call that has none.</summary>
    public static readonly PeerValue<ValueTuple> NoArguments = new((ref _, _) => { }, (ref _) => default, Count: 0);

    /// <summary>The result of a call that has none. It is written as nil, and any value is accepted.</summary>
    public static readonly PeerValue<ValueTuple> NoResult = new((ref w, _) => w.WriteNil(), (ref r) => Skip(ref r, default(ValueTuple)));

    /// <summary>Returns a format that writes null as nil.</summary>
    public static PeerValue<T?> Optional<T>(PeerValue<T> format)
        where T : class => new(
        (ref w, value) =>
        {
            if (value is null) w.WriteNil();
            else format.Write(ref w, value);
        },
        (ref r) => r.TryReadNil() ? null : format.Read(ref r));

    /// <inheritdoc cref="Optional"/>
    public static PeerValue<T?> OptionalNumber<T>(PeerValue<T> format)
        where T : struct => new(
        (ref w, value) =>
        {
            if (value is null) w.WriteNil();
            else format.Write(ref w, value.Value);
        },
        (ref r) => r.TryReadNil() ? null : format.Read(ref r));

    /// <summary>Returns the format of an array.</summary>
    public static PeerValue<T[]> ArrayOf<T>(PeerValue<T> format) => new(
        (ref w, items) =>
        {
            w.WriteArrayHeader(items.Length);
            foreach (var item in items) format.Write(ref w, item);
        },
        (ref r) =>
        {
            var items = new T[r.ReadArrayHeader()];
            for (var i = 0; i < items.Length; i++) items[i] = format.Read(ref r);
            return items;
        });

    /// <summary>Returns the format of several arguments, which follow each other.</summary>
    public static PeerValue<(T1, T2)> Arguments<T1, T2>(PeerValue<T1> a, PeerValue<T2> b) => new(
        (ref w, v) => { a.Write(ref w, v.Item1); b.Write(ref w, v.Item2); },
        (ref r) => (a.Read(ref r), b.Read(ref r)),
        a.Count + b.Count);

    /// <inheritdoc cref="Arguments{T1, T2}"/>
    public static PeerValue<(T1, T2, T3)> Arguments<T1, T2, T3>(PeerValue<T1> a, PeerValue<T2> b, PeerValue<T3> c) => new(
        (ref w, v) => { a.Write(ref w, v.Item1); b.Write(ref w, v.Item2); c.Write(ref w, v.Item3); },
        (ref r) => (a.Read(ref r), b.Read(ref r), c.Read(ref r)),
        a.Count + b.Count + c.Count);

    /// <inheritdoc cref="Arguments{T1, T2}"/>
    public static PeerValue<(T1, T2, T3, T4, T5)> Arguments<T1, T2, T3, T4, T5>(
        PeerValue<T1> a, PeerValue<T2> b, PeerValue<T3> c, PeerValue<T4> d, PeerValue<T5> e) => new(
        (ref w, v) => { a.Write(ref w, v.Item1); b.Write(ref w, v.Item2); c.Write(ref w, v.Item3); d.Write(ref w, v.Item4); e.Write(ref w, v.Item5); },
        (ref r) => (a.Read(ref r), b.Read(ref r), c.Read(ref r), d.Read(ref r), e.Read(ref r)),
        a.Count + b.Count + c.Count + d.Count + e.Count);

    /// <summary>Skips the next value of the reader, and returns the given value.</summary>
    public static T Skip<T>(ref ReadOnlySpanReadBuffer r, T value)
    {
        r.Skip();
        return value;
    }

    private static InvalidDataException Missing(string what) => new($"{what} missing");
}
