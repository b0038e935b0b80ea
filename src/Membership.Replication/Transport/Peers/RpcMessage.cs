using System.Diagnostics;
using Membership.Private.MessagePack;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using SerializerFoundation;

namespace Membership.Replication.Transport;

/// <summary>
/// A JSON-RPC 2.0 message in MessagePack: a map with <c>jsonrpc</c> and <c>id</c>. A call also has <c>method</c> and <c>params</c>. An answer has
/// <c>result</c> or <c>error</c>. The arguments and the result are not parsed here.
/// </summary>
internal readonly record struct RpcMessage
{
    /// <summary>The method that cancels another call. It has no answer.</summary>
    public const string Cancel = "$/cancelRequest";

    /// <summary>The id of the call; null for a message that needs no answer.</summary>
    public long? Id { get; private init; }

    /// <summary>The name of the call; null for an answer.</summary>
    public string? Method { get; private init; }

    /// <summary>The arguments of a call, or the result of an answer.</summary>
    public ReadOnlyMemory<byte> Content { get; private init; }

    /// <summary>The error of an answer without a result.</summary>
    public RpcException? Error { get; private init; }

    /// <summary>The trace context of a call; the default value when there is none.</summary>
    public ActivityContext Trace { get; private init; }

    /// <summary>Reads a message. The result refers to the given memory instead of copying it.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a valid message.</exception>
    public static RpcMessage Read(ReadOnlyMemory<byte> bytes) => PeerFormat.Read(bytes, "message", (ref r) =>
    {
        var message = default(RpcMessage);
        var isWhole = false;
        for (var left = r.ReadMapHeader(); left > 0; left--)
        {
            var name = r.ReadString();
            isWhole |= name is "method" or "result" or "error";
            message = name switch
            {
                "id" => message with { Id = r.TryReadNil() ? null : r.ReadInt64() },
                "method" => message with { Method = r.ReadString() ?? throw new InvalidDataException("a call without a name") },
                "params" or "result" => message with { Content = ReadContent(ref r, bytes) },
                "error" => message with { Error = ReadError(ref r) },
                "traceparent" => message with { Trace = ReadTrace(ref r, message.Trace.TraceState) },
                "tracestate" => message with { Trace = WithState(message.Trace, ReadTraceState(ref r)) },
                _ => PeerValues.Skip(ref r, message),
            };
        }

        return isWhole ? message : throw new InvalidDataException("neither a call nor a response");
    });

    /// <summary>Writes a call. A call without an id is a notification, which has no answer.</summary>
    public static void WriteCall<TArguments, TResult>(
        ref BufferWriterWriteBuffer w, long? id, PeerCall<TArguments, TResult> call, TArguments arguments, Activity? origin)
    {
        var traceFields = origin is null ? 0 : origin.TraceStateString is { Length: > 0 } ? 2 : 1;
        Begin(ref w, (id is null ? 3 : 4) + traceFields, id);
        w.WriteString("method");
        w.WriteString(call.Name);
        w.WriteString("params");
        w.WriteArrayHeader(call.Arguments.Count);
        call.Arguments.Write(ref w, arguments);
        if (origin is null) return;
        w.WriteString("traceparent");
        WriteTrace(ref w, origin);
        if (origin.TraceStateString is not { Length: > 0 } state) return;
        w.WriteString("tracestate");
        WriteTraceState(ref w, state);
    }

    /// <summary>Writes the cancellation of a call.</summary>
    public static void WriteCancel(ref BufferWriterWriteBuffer w, long id)
    {
        Begin(ref w, 3, id: null);
        w.WriteString("method");
        w.WriteString(Cancel);
        w.WriteString("params");
        w.WriteMapHeader(1);
        w.WriteString("id");
        w.WriteInt64(id);
    }

    /// <summary>Writes the result of a call.</summary>
    public static void WriteResult(ref BufferWriterWriteBuffer w, long id, ValueWriter result)
    {
        Begin(ref w, 3, id);
        w.WriteString("result");
        result(ref w);
    }

    /// <summary>Writes the error of a call.</summary>
    public static void WriteError(ref BufferWriterWriteBuffer w, long id, int code, string text)
    {
        Begin(ref w, 3, id);
        w.WriteString("error");
        w.WriteMapHeader(3);
        w.WriteString("code");
        w.WriteInt32(code);
        w.WriteString("message");
        w.WriteString(text);
        w.WriteString("data");
        w.WriteNil();
    }

    private static void Begin(ref BufferWriterWriteBuffer w, int count, long? id)
    {
        w.WriteMapHeader(count);
        w.WriteString("jsonrpc");
        w.WriteString("2.0");
        if (id is not { } number) return;
        w.WriteString("id");
        w.WriteInt64(number);
    }

    private static ReadOnlyMemory<byte> ReadContent(ref ReadOnlySpanReadBuffer r, ReadOnlyMemory<byte> bytes)
    {
        var begin = (int)r.BytesConsumed;
        r.Skip();
        return bytes[begin..(int)r.BytesConsumed];
    }

    private static RpcException ReadError(ref ReadOnlySpanReadBuffer r)
    {
        var code = RpcException.Failed;
        var text = "";
        for (var left = r.ReadMapHeader(); left > 0; left--)
        {
            var name = r.ReadString();
            if (name == "code") code = r.ReadInt32();
            else if (name == "message") text = r.ReadString() ?? "";
            else r.Skip();
        }

        return new(text, code);
    }

    // The format is [0, [trace id, span id, flags]], with the parts of the W3C's traceparent.
    private static void WriteTrace(ref BufferWriterWriteBuffer w, Activity origin)
    {
        var id = new byte[16];
        w.WriteArrayHeader(2);
        w.WriteInt32(0);
        w.WriteArrayHeader(3);
        origin.TraceId.CopyTo(id);
        w.WriteBinary(id);
        origin.SpanId.CopyTo(id.AsSpan(0, 8));
        w.WriteBinary(id.AsSpan(0, 8));
        w.WriteByte((byte)origin.ActivityTraceFlags);
    }

    private static ActivityContext ReadTrace(ref ReadOnlySpanReadBuffer r, string? state)
    {
        PeerFormat.ReadArrayHeaderOf(ref r, 2);
        if (r.ReadByte() != 0) throw new InvalidDataException("a trace of another version");
        PeerFormat.ReadArrayHeaderOf(ref r, 3);
        var trace = ActivityTraceId.CreateFromBytes(r.ReadBinary());
        var span = ActivitySpanId.CreateFromBytes(r.ReadBinary());
        return new(trace, span, (ActivityTraceFlags)r.ReadByte(), state, isRemote: true);
    }

    // Converts "key=value,…" to [key, value, …].
    private static void WriteTraceState(ref BufferWriterWriteBuffer w, string state)
    {
        var pairs = state.Split(',').Select(pair => pair.Split('=', 2)).Where(pair => pair.Length == 2).ToArray();
        w.WriteArrayHeader(2 * pairs.Length);
        foreach (var part in pairs.SelectMany(pair => pair)) w.WriteString(part);
    }

    private static ActivityContext WithState(ActivityContext trace, string state) =>
        new(trace.TraceId, trace.SpanId, trace.TraceFlags, state, isRemote: true);

    private static string ReadTraceState(ref ReadOnlySpanReadBuffer r)
    {
        var pairs = new string[r.ReadArrayHeader() / 2];
        for (var i = 0; i < pairs.Length; i++) pairs[i] = $"{r.ReadString()}={r.ReadString()}";
        return string.Join(',', pairs);
    }
}

/// <summary>A peer answered a call with an error. The error codes are those of JSON-RPC.</summary>
internal sealed class RpcException(string message, int code = RpcException.Failed) : Exception(message)
{
    /// <summary>The call failed.</summary>
    public const int Failed = -32000;

    /// <summary>The peer does not have a call with this name.</summary>
    public const int UnknownMethod = -32601;

    /// <summary>The peer has a call with this name, but with other arguments.</summary>
    public const int OtherArguments = -32602;

    /// <summary>The error code.</summary>
    public int Code { get; } = code;

    /// <summary>True when the peer has another release, which lacks the call. The call had no effect.</summary>
    public bool IsUnknownCall => Code is UnknownMethod or OtherArguments;
}

/// <summary>Continues the trace of a calling replica.</summary>
internal static class PeerTracing
{
    /// <summary>Starts an activity for a call from a peer. Returns null when tracing is off or the call has no trace.</summary>
    public static TraceSpan Begin(ActivityContext caller, string method) => MembershipTelemetry.IsTraced && caller != default
        ? TraceSpan.Start("membership.peer.request", ActivityKind.Server, caller).With("rpc.method", method)
        : default;
}
