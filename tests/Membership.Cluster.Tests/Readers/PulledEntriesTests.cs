using System.Buffers;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using MessagePack;
using SerializerFoundation;
using Xunit;

namespace Membership.Cluster.Tests.Readers;

public sealed class PulledEntriesTests
{
    [Theory]
    [InlineData(1, true, 120)]
    [InlineData(100, true, 500)]
    [InlineData(100, false, 11_000)]
    public void Entries_arrive_unchanged_and_similar_ones_need_few_bytes(int count, bool areAlike, int bytesMax)
    {
        var (random, entries) = (new Random(1), new RaftEntry[count]);
        for (var i = 0; i < count; i++)
        {
            var payload = new byte[100];
            if (!areAlike) random.NextBytes(payload);
            entries[i] = new(7, payload.Length, payload);
        }

        var bytes = Write(entries);

        Assert.InRange(bytes.Length, 1, bytesMax);
        Assert.Equal(entries.Select(entry => entry.Payload.ToArray()), Read(bytes).Select(entry => entry.Payload.ToArray()));
    }

    [Fact]
    public void A_wrong_length_is_refused()
    {
        var bytes = Write([new(7, 5_000, new byte[5_000])]);

        // The map has one key, a number of two bytes.
        bytes[3]--;

        Assert.Throws<InvalidDataException>(() => Read(bytes));
    }

    private static byte[] Write(RaftEntry[] entries)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new BufferWriterWriteBuffer(output);
        PulledEntries.Format.Write(ref writer, (entries, true));
        writer.Flush();
        return output.WrittenSpan.ToArray();
    }

    private static RaftEntry[] Read(byte[] bytes) => PeerFormat.Read(bytes, "entries", PulledEntries.Format.Read).Entries;
}
