using System.Buffers;

namespace Membership.Tests.Golden;

internal static partial class GoldenStory
{
    /// <summary>Continues the story with the readers of state version 8.</summary>
    public static byte[][] LogOfVersion8 =>
    [
        .. LogOfVersion7,
        Upgrade(8),
        Reader("west", "10.0.0.9:7002"),
        Reader("gone", "[2001:db8::1]:7002"),
        Reader("east", "east.example:7002"),
        Reader("gone", null),
    ];

    private static byte[] Reader(string id, string? address)
    {
        var output = new ArrayBufferWriter<byte>();
        EntryFormat.WriteReaderChange(output, new(id, address));
        return output.WrittenSpan.ToArray();
    }
}
