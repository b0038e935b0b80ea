using System.Text.Json;

namespace Membership.Registry.Tests.Json;

/// <summary>The converter writes what the serializer wrote for the types of release 0.4.0.</summary>
public sealed class ObjectIdJsonConverterTests
{
    [Theory]
    [InlineData(JsonSerializerDefaults.General)]
    [InlineData(JsonSerializerDefaults.Web)]
    public void Types_without_a_converter_read_and_write_the_same_text(JsonSerializerDefaults defaults)
    {
        var (plain, converting) = (new JsonSerializerOptions(defaults), new JsonSerializerOptions(defaults) { Converters = { new ObjectIdJsonConverter() } });
        var present = Tuple.Create(new NodeId(7), (NetworkId?)new NetworkId(0), new NodeAddress(new(3), new(70_000)), new RequestId(ulong.MaxValue, 2));
        var former = Tuple.Create(new Node(7), new Network(0), new Address(new(3), new(70_000)), new Request(ulong.MaxValue, 2));

        var json = JsonSerializer.Serialize(present, converting);

        Assert.Equal(JsonSerializer.Serialize(former, plain), json);
        Assert.Equal(former, JsonSerializer.Deserialize(json, former.GetType(), plain));
        Assert.Equal(present, JsonSerializer.Deserialize(json, present.GetType(), plain));
        Assert.Equal(present, JsonSerializer.Deserialize(JsonSerializer.Serialize(present, plain), present.GetType(), converting));
    }

    private readonly record struct Node(uint Value)
    {
        public bool IsNobody => Value == 0;
    }

    private readonly record struct Network(ushort Value)
    {
        public bool IsBackbone => Value == 0;
    }

    private readonly record struct Address(Network Network, Node Node);

    private readonly record struct Request(ulong Client, ulong Sequence);
}
