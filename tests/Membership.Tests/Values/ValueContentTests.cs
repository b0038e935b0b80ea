using Xunit;

namespace Membership.Tests.Values;

public sealed class ValueContentTests
{
    [Fact]
    public void Contents_are_equal_when_their_kinds_and_bytes_are()
    {
        Assert.Equal(default, ValueContent.FromText(""));
        Assert.Equal(ValueContent.FromJson("[1, 2]"), ValueContent.FromJson(" \t[1, 2]\r\n"));
        Assert.Equal(ValueContent.FromText("ä").GetHashCode(), ((ValueContent)"ä").GetHashCode());
        Assert.Distinct([ValueContent.FromText("1"), ValueContent.FromText("2"), ValueContent.FromJson("1"), ValueContent.FromBytes("1"u8)]);
    }

    [Fact]
    public void Bytes_are_copied_and_printed_in_base64()
    {
        byte[] bytes = [0, 255];
        var content = ValueContent.FromBytes(bytes);
        bytes[0] = 1;
        Assert.Equal("AP8=", content.ToString());
    }

    [Fact]
    public void A_lone_surrogate_is_refused()
    {
        Assert.ThrowsAny<ArgumentException>(() => ValueContent.FromText("\ud800"));
        Assert.ThrowsAny<ArgumentException>(() => ValueContent.FromJson("\"\ud800\""));
    }
}
