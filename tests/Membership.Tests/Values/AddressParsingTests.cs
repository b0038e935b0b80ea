using System.Net;
using Xunit;

namespace Membership.Tests.Values;

/// <summary>The state machine parses IP addresses itself, and must agree with the runtime on every address that it accepts.</summary>
public sealed class AddressParsingTests
{
    [Theory]
    [InlineData("10.8.0.1")]
    [InlineData("255.0.255.255")]
    [InlineData("::")]
    [InlineData("::1")]
    [InlineData("fd00::")]
    [InlineData("FD00:0:0:0:0:0:0:aB")]
    [InlineData("1:2:3::5:6:7:8")]
    [InlineData("1:2:3:4:5:6:7::")]
    public void An_address_has_the_bytes_that_the_runtime_finds(string text) =>
        Assert.Equal(IPAddress.Parse(text).GetAddressBytes(), AddressPlan.ParseAddress(text));

    [Theory]
    [InlineData("")]
    [InlineData("10.8")]
    [InlineData("10.8.0.256")]
    [InlineData("10.8.0.01")]
    [InlineData("10.8.0.1.2")]
    [InlineData("1:2:3:4:5:6:7")]
    [InlineData("1:2:3:4:5:6:7:8:9")]
    [InlineData("1:2:3:4::5:6:7:8")]
    [InlineData("1::2::3")]
    [InlineData("1:::2")]
    [InlineData("fd00::12345")]
    [InlineData("fd00::1g")]
    [InlineData("fd00::1%eth0")]
    public void Anything_else_is_no_address(string text) => Assert.Null(AddressPlan.ParseAddress(text));

    [Theory]
    [InlineData("10.8.0.1", 1u)]
    [InlineData("10.8.0.255", 255u)]
    [InlineData("10.8.1.254", 510u)]
    [InlineData("10.8.0.0", null)]
    [InlineData("10.8.1.255", null)]
    [InlineData("10.9.0.1", null)]
    [InlineData("::a08:1", null)]
    public void Only_a_usable_address_of_the_range_has_a_number(string address, uint? number) =>
        Assert.Equal(number, new AddressPlan(IPNetwork.Parse("10.8.0.0/23"), AddressPlan.DefaultValueName).NumberOf(address));
}
