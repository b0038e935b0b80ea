using Membership.Registry.Wire;
using Microsoft.AspNetCore.Http.Features;

namespace Membership.Web.Http;

/// <summary>The body of an HTTP response. It writes through an <see cref="AnswerSender"/>, as the TCP endpoint does.</summary>
internal sealed class AnswerStream(AnswerSender sender, IHttpResponseBodyFeature body) : Stream
{
    /// <summary>True after a write has failed, because the connection was closed or aborted.</summary>
    public bool IsBroken { get; private set; }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await body.StartAsync(cancellationToken);
        IsBroken = IsBroken || !await sender.WriteUnframedAsync(buffer) || !await sender.FlushAsync();
        if (IsBroken) throw new OperationCanceledException("The connection is broken.");
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    // Each write is sent at once.
    public override void Flush()
    {
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
