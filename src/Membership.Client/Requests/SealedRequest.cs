using System.Text;
using System.Text.Unicode;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>The final bytes of a request. All attempts of a mutation send the same bytes. Each attempt of a query has its own bytes.</summary>
internal sealed class SealedRequest : PreparedRequest
{
    private static long _lastCall;

    private bool _isTraced;

    /// <param name="command">The command.</param>
    /// <param name="stamp">The id and the send order of a mutation; null for a query.</param>
    /// <param name="content">The JSON of the request.</param>
    /// <exception cref="ArgumentException">The content is too long for a frame.</exception>
    public SealedRequest(CommandDefinition command, RequestStamp? stamp, ReadOnlySpan<byte> content)
    {
        Command = command;
        Id = stamp?.Id;
        Slot = stamp?.Slot;
        Call = (ulong)Interlocked.Increment(ref _lastCall);

        // A watch has its own connection, so its responses need no number. Without one, the replica can send the same bytes to all watchers of the same events.
        Frame = command.Order == CommandOrder.Waiting ? Protocol.Frames.Frame.Of(content, []) : FrameOf(content, Call, isInAnyOrder: stamp is { Slot: null });
    }

    public CommandDefinition Command { get; }

    /// <summary>A mutation's position in its client's send order; null for a request that needs no order.</summary>
    public SendSlot? Slot { get; }

    /// <summary>The number of the request, which the response echoes. So the replica can answer the requests of a connection in any order.</summary>
    public ulong Call { get; }

    public ReadOnlyMemory<byte> Frame { get; private set; }

    /// <summary>
    /// Creates a small request with the same identity, which the client sends first on a new connection. Replicas accept large requests only after they have
    /// seen a valid credential. Null for a small request.
    /// </summary>
    public Func<SealedRequest>? Introduction { get; set; }

    public override TimeSpan TransferTime => TimeToTransfer(Frame.Length + BytesIntroduced);

    /// <summary>The size of the large request that this small request introduces; 0 for other requests. Both requests have the same timeout.</summary>
    public int BytesIntroduced { get; set; }

    /// <summary>True when the request contains a token in plain text.</summary>
    public bool ShowsToken { get; init; }

    public bool IsStaleRead { get; set; }

    /// <summary>The identity that the request asks the connection to remember; null for none.</summary>
    public ClientIdentity? Proves { get; set; }

    /// <summary>True for a query without a signature that relies on the signer that its connection remembers.</summary>
    public bool ReliesOnConnection { get; set; }

    /// <summary>Names the caller's activity in the request, outside its signature. Only the first call counts, and only if the frame stays within its limit.</summary>
    public void TraceBy(string traceParent)
    {
        if (_isTraced) return;
        _isTraced = true;
        var field = Encoding.UTF8.GetBytes($",\"{FieldNames.TraceParent}\":\"{traceParent}\"}}");
        var limit = Introduction is null ? Protocol.Frames.Frame.AnonymousBytesMax : Protocol.Frames.Frame.BytesMax;
        if (Frame.Length + field.Length <= limit) Frame = Protocol.Frames.Frame.Of(Frame.Span[Protocol.Frames.Frame.HeaderBytes..^1], field);
    }

    // Inserts the number of the request as the last field of the JSON object.
    private static byte[] FrameOf(ReadOnlySpan<byte> content, ulong call, bool isInAnyOrder)
    {
        Span<byte> field = stackalloc byte[64];
        var order = isInAnyOrder ? $",\"{FieldNames.AnyOrder}\":true" : "";
        Utf8.TryWrite(field, $"{order},\"{FieldNames.Call}\":{call}}}", out var length);
        return Protocol.Frames.Frame.Of(content[..^1], field[..length]);
    }
}
