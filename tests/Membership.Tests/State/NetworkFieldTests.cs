using System.Buffers;
using System.Reflection;
using Membership.Serialization;
using Membership.State;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.State;

/// <summary>The record of a network has every field of the network. A field that the record lacks would be lost with the next snapshot.</summary>
public sealed class NetworkFieldTests
{
    private const long Minute = 60_000_000_000;

    private static readonly Network Plain = new() { Id = new(1), Name = "plain", JoinRule = JoinRule.Open, Enterprise = false, CreatedAt = 1 };

    // Add each new property here, with a value other than its default.
    private static readonly Network Full = new()
    {
        Id = new(2),
        Name = "full",
        JoinRule = JoinRule.Token,
        Enterprise = true,
        CreatedAt = 2,
        JoinToken = new(3, GoldenValues.Verifier(1)),
        AdminToken = new(4, GoldenValues.Verifier(2)),
        Policy = new(5, [443], "a description"),
        Rules = new(3, new("1m", Minute), 1, 2, PruneBy.Score, FillHow.Random, Grace: null),
        PeerRules = new(new TagPair("web", "db")),
    };

    [Fact]
    public void The_example_has_a_value_in_each_field() => Assert.All(
        typeof(Network).GetProperties(BindingFlags.Instance | BindingFlags.Public),
        property => Assert.NotEqual(property.GetValue(Plain), property.GetValue(Full)));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_network_is_equal_after_its_record_was_read(bool isFull)
    {
        var network = isFull ? Full : Plain;
        var output = new ArrayBufferWriter<byte>();
        var writer = new FieldWriter(output);
        RecordFormat.Write(ref writer, network);
        writer.Flush();

        var reader = new FieldReader(output.WrittenMemory);
        Assert.Equal(network, RecordFormat.ReadNetwork(ref reader));
    }
}
