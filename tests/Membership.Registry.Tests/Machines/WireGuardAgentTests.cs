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
    public void An_interface_gets_only_the_peers_of_the_latest_enrolments_network()
    {
        var state = MachineState.FromJson("""
            {"node":2,"enrolment":{"node":2,"network":7},"peers":{
                "3":{"networks":[{"network":1,"config":"3 in 1"},{"network":7,"config":"3 in 7"}]},
                "4":{"networks":[{"network":1,"config":"4 in 1"}]}}}
            """);

        Assert.Equal(["3 in 7"], Mesh.Of(state)!.Peers);
    }
}
