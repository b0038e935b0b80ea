using Membership.Client;
using Membership.Web;
using Microsoft.Extensions.Configuration;
using static Membership.Registry.Tests.Machines.InventoryWorld;

namespace Membership.Registry.Tests.Machines;

/// <summary>The range and the addresses of <c>MapMembershipMachines</c>, as hosts and machines see them.</summary>
public sealed class AddressTests
{
    private const string Number = "address.number";
    private const string FormerRange = "10.8.0.0/24";

    [Fact]
    public async Task A_machine_keeps_one_address_in_all_its_networks_and_no_other_gets_it()
    {
        await using var world = await new InventoryWorld(new MachineRouteOptions()).StartAsync();
        var (red, blue) = (await world.AddNetworkAsync("red"), await world.AddNetworkAsync("blue"));
        var both = await world.EnrolAsync(0, red);
        await world.EnrolAsync(1, blue);

        (await world.Admin.SetMemberAsync(blue, both, Role.Member)).Require();

        Assert.Equal(["100.64.0.2", "100.64.0.1"], (await world.MembersAsync(blue)).Select(member => member.IpAddress));
        var state = await world.SeeAsync(0, state => state.Networks.Length == 2);
        Assert.Equal(["100.64.0.1", "100.64.0.1"], state.Networks.Select(own => $"{own.Address}"));
    }

    [Fact]
    public async Task A_host_with_another_option_serves_the_stored_range_and_gets_advice()
    {
        MachineRouteOptions[] hosts = [Serving("10.1.0.0/16"), Serving("10.1.0.0/16"), Serving("10.1.0.0/16")];
        await using var world = await new InventoryWorld(hosts).StartAsync();
        var network = await world.AddNetworkAsync("red");
        await world.EnrolAsync(0, network);
        Assert.Empty(await world.AdviceAsync());

        hosts[2] = new();
        await world.RestartAsync();
        await world.EnrolAsync(1, network, host: 2);

        Assert.Equal("10.1.0.2", $"{world[1].Current.Networks[0].Address}");
        Assert.Contains("it serves the stored 10.1.0.0/16", Assert.Single(await world.AdviceAsync()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.8.0.0/16", "10.8.0.0/16")]
    [InlineData(" fd00::/64 ", "fd00::/64")]
    [InlineData("none", "")]
    public void The_range_binds_from_configuration(string text, string expected) => Assert.Equal(expected, $"{Bind(text).AddressRange}");

    [Theory]
    [InlineData("10.8/16")]
    [InlineData("10.8.0.1/16")]
    [InlineData("10.8.0.0")]
    public void A_mistyped_range_in_configuration_is_an_error(string text) =>
        Assert.Contains($"'{text}'", Assert.ThrowsAny<Exception>(() => Bind(text)).GetBaseException().Message, StringComparison.Ordinal);

    [Fact]
    public async Task A_full_range_blocks_no_other_network_and_a_freed_address_arrives_at_the_next_renewal()
    {
        var timers = new FakeTimeProvider();
        await using var world = await new InventoryWorld(Serving("10.1.0.0/30")).StartAsync();
        var (red, blue) = (await world.AddNetworkAsync("red"), await world.AddNetworkAsync("blue"));
        var first = await world.EnrolAsync(0, red);
        await world.EnrolAsync(1, red);
        await world.EnrolAsync(2, blue);
        Assert.NotNull(world[2].Current.Networks[0].Address);
        Assert.Contains("Warning: The range 10.1.0.0/30 is full", world.Log.Text, StringComparison.Ordinal);

        world.MachineTime = new RealDate(timers);
        await world.EnrolAsync(3, red);
        await world.SeeAsync(3, state => state.Failure is MembershipRequestException { Code: Code.RangeFull });
        (await world.Admin.DeregisterNodeAsync(first)).Require();

        // The client's timer may be set a moment later, so the time passes in steps.
        for (var second = 0; second < 60 && world[3].Current.Failure is not null; second += 5)
        {
            timers.Advance(TimeSpan.FromSeconds(5));
            (await world.Admin.RenameNetworkAsync(red, $"red-{second}")).Require();
            await world.SeeAsync(3, state => state.Networks[0].Name == $"red-{second}");
        }

        Assert.Equal("10.1.0.1", $"{(await world.SeeAsync(3, state => state.Failure is null)).Networks[0].Address}");
    }

    [Theory]
    [InlineData("100.64.0.53", Code.Ok)]
    [InlineData("53", Code.Ok)]
    [InlineData("100.64.0.1", Code.ValueTaken)]
    [InlineData("100.64.0.0", Code.ValueInvalid)]
    [InlineData("10.0.0.53", Code.ValueInvalid)]
    [InlineData("dns", Code.ValueInvalid)]
    public async Task An_admin_can_fix_the_address_of_a_waiting_machine(string text, Code expected)
    {
        await using var world = await new InventoryWorld(new MachineRouteOptions()).StartAsync();
        var network = await world.AddNetworkAsync("red");
        await world.EnrolAsync(0, network);
        var node = await world.EnrolAsync(1, network, terms: new() { RequiresApproval = true });

        Assert.Equal(expected, (await world.Admin.SetValueAsync(Scope.Of(network, node), Number, text)).Code);
        (await world.Admin.ApproveMemberAsync(network, node)).Require();

        var own = (await world.SeeAsync(1, state => state.Status is MachineStatus.Member)).Networks[0];
        Assert.Equal(expected is Code.Ok ? "100.64.0.53" : "100.64.0.2", $"{own.Address}");
    }

    [Fact]
    public async Task The_upgrade_keeps_colliding_addresses_and_only_the_machine_that_sees_both_loses_a_peer()
    {
        await using var world = await new InventoryWorld(Serving(FormerRange)).StartAsync(FormerFleet);
        await world.RunAsync(0, joinKey: null);
        await world.RunAsync(3, joinKey: null);

        var both = await world.SeeAsync(0, state => state.IsCurrent);
        Assert.Equal([2u], both.Peers.Keys.Select(peer => peer.Value));
        Assert.Equal(Code.ValueTaken, Assert.IsType<MembershipRequestException>(both.Failure).Code);
        Assert.Equal(2, (await world.SeeAsync(3, state => state.IsCurrent)).Peers.Count);

        var range = (await Wait.ForAsync(() => world.Admin.GetAddressRangeAsync(), found => found.Require().IsStored, "the range")).Require();
        foreach (var conflict in range.Conflicts) (await world.Admin.RemoveValueAsync(Scope.Of(conflict.Network, conflict.Peer), Number)).Require();
        await world.SeeAsync(0, state => state is { Peers.Count: 4, Failure: null });
    }

    [Fact]
    public async Task The_upgrade_stores_the_range_that_was_served_and_not_the_one_in_configuration()
    {
        await using var world = await new InventoryWorld(Bind(FormerRange)).StartAsync(FormerFleet);

        var range = await Wait.ForAsync(() => world.Admin.GetAddressRangeAsync(), found => found.Require().IsStored, "the range");

        Assert.Equal("100.64.0.0/10", range.Require().Range);
        Assert.Contains($"set to {FormerRange}", Assert.Single(await world.AdviceAsync()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(14u)]
    public async Task Hosts_that_disagree_or_hold_the_version_serve_as_before_and_ask_for_a_choice(uint? hold)
    {
        await using var world = new InventoryWorld(Serving(FormerRange), Serving(FormerRange), new()) { Hold = hold };
        await world.StartAsync(FormerFleet);

        await world.EnrolAsync(6, new(1), host: 2);
        await world.RunAsync(1, joinKey: null);

        Assert.Equal("100.64.0.4", $"{world[6].Current.Networks[0].Address}");
        Assert.Equal("10.8.0.2", $"{(await world.SeeAsync(1, state => state.IsCurrent)).Networks[0].Address}");
        Assert.All(await world.AdviceAsync(), advice => Assert.Contains("address-range set", advice, StringComparison.Ordinal));
        Assert.Equal(3, (await world.AdviceAsync()).Count);
        Assert.False((await world.Admin.GetAddressRangeAsync()).Require().IsStored);
    }

    private static MachineRouteOptions Bind(string range)
    {
        var options = new MachineRouteOptions();
        new ConfigurationBuilder().AddInMemoryCollection([new("Machines:AddressRange", range)]).Build().GetSection("Machines").Bind(options);
        return options;
    }

    private sealed class RealDate(FakeTimeProvider timers) : TimeProvider
    {
        public override long TimestampFrequency => timers.TimestampFrequency;

        public override long GetTimestamp() => timers.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            timers.CreateTimer(callback, state, dueTime, period);
    }
}
