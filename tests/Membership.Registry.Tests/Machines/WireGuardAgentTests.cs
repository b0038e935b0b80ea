using Membership.Client;
using WireGuardAgent;
using Mesh = WireGuardAgent.Mesh;

namespace Membership.Registry.Tests.Machines;

/// <summary>The parts of the sample agent that need no interface.</summary>
public sealed class WireGuardAgentTests
{
    [Theory]
    [InlineData("192.0.2.1:1", "a2V5=\t203.0.113.9:40000", false)]
    [InlineData("192.0.2.1:2", "a2V5=\t203.0.113.9:40000", true)]
    [InlineData("192.0.2.1:1", "a2V5=\t(none)", true)]
    [InlineData("192.0.2.1:1", "b3RoZXI=\t192.0.2.2:1", true)]
    [InlineData("192.0.2.1:1", "", true)]
    public void WireGuard_gets_an_endpoint_only_if_it_is_new_or_the_interface_has_none(string published, string shown, bool isPassed)
    {
        var endpoints = new PublishedEndpoints();
        endpoints.Remember(["", Config("Endpoint = 192.0.2.1:1\n")]);

        var line = $"Endpoint = {published}\n";
        Assert.Equal(Config(isPassed ? line : ""), endpoints.Configure(["", Config(line)], shown));

        static string Config(string endpoint) => $"[Peer]\nPublicKey = a2V5=\n{endpoint}AllowedIPs = fd00::1/128\n";
    }

    [Fact]
    public void A_peer_in_two_networks_gets_one_section_with_all_its_addresses()
    {
        var state = MachineState.FromJson("""
            {"node":2,"peers":{
                "3":{"networks":[{"config":"[Peer]\nPublicKey = 3\nAllowedIPs = a\n"},{"config":"[Peer]\nPublicKey = 3\nAllowedIPs = b\n"}]},
                "4":{"networks":[{"config":""}]}}}
            """);

        Assert.Equal(["[Peer]\nPublicKey = 3\nAllowedIPs = a\nAllowedIPs = b\n", ""], Mesh.Of(state)!.Peers);
    }
}
