using System.Buffers.Binary;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>Raft requests that arrive slowly, incompletely or damaged.</summary>
public sealed class RaftReaderTests
{
    private const int CountAt = 61;
    private const int FirstPartAt = 90;

    private static readonly byte[] Append = BytesOf(
        new(RaftRequestKind.Append, default, 7, new(100, 5)) { CommitIndex = 99, Entries = [new(7, 3, new byte[] { 1, 2, 3 }) { CommandId = 1 }, new(7, 0, default)] });

    [Fact]
    public async Task A_request_may_arrive_byte_by_byte() => Assert.Equal(Append, BytesOf(await ReadAsync(new Trickle(Append))));

    [Fact]
    public async Task The_end_of_a_connection_within_a_request_is_an_error()
    {
        for (var length = 1; length < Append.Length; length++) await Assert.ThrowsAsync<EndOfStreamException>(() => ReadAsync(new MemoryStream(Append[..length])));
    }

    [Theory]
    [InlineData(0, 9)]
    [InlineData(CountAt, -1)]
    [InlineData(CountAt, int.MaxValue)]
    [InlineData(CountAt - 4, -1)]
    [InlineData(CountAt + 4, 1)]
    [InlineData(FirstPartAt, RaftReader.RequestBytesMax)]
    public async Task An_impossible_kind_number_or_size_is_refused_before_more_bytes_arrive(int at, int value)
    {
        var bytes = Append.ToArray();
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(at), value);

        await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(new MemoryStream(bytes)));
    }

    [Fact]
    public async Task A_declared_size_takes_no_memory()
    {
        var bytes = Append.ToArray();
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(FirstPartAt), (RaftReader.RequestBytesMax / 2) | RaftFormat.LastPart);
        var before = GC.GetAllocatedBytesForCurrentThread();

        var reading = ReadAsync(new MemoryStream(bytes));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        await Assert.ThrowsAsync<EndOfStreamException>(() => reading);
    }

    [Fact]
    public async Task A_damaged_request_is_read_or_refused()
    {
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var bytes = Append.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);

            Assert.True(await Record.ExceptionAsync(() => ReadAsync(new MemoryStream(bytes))) is null or InvalidDataException or EndOfStreamException);
        }
    }

    internal static byte[] BytesOf(RaftRequest request)
    {
        var bytes = new byte[RaftFormat.BytesMax(request)];
        return bytes[..RaftFormat.Write(request, bytes)];
    }

    internal static async Task<RaftRequest> ReadAsync(Stream stream)
    {
        var reader = new RaftReader(stream);
        Assert.True(await reader.WaitAsync(CancellationToken.None));
        return await reader.ReadAsync(CancellationToken.None);
    }

    private sealed class Trickle(byte[] bytes) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => base.ReadAsync(buffer[..1], cancellationToken);
    }
}
