using System.Security.Cryptography;
using Membership.Client;
using Membership.Cluster.Tests.Replicas;
using Membership.Protocol.Signing;
using Membership.Queries;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Checks what this release's client can do at one replica, before and after the upgrade from state version 14 to 15.</summary>
internal sealed class VersionProbe(IMembership client, NodeId owner, NodeId member, NetworkId network, string name)
{
    public const uint FormerVersion = 14;

    private static readonly NewJoinKey ApprovalKey = new() { Enrols = true, RequiresApproval = true };

    /// <summary>Checks all calls in a new network.</summary>
    public static async Task RunAsync(IMembership client, bool isUpgraded)
    {
        var name = $"probe-{Guid.NewGuid():N}";
        var owner = (await client.RegisterNodeAsync(Registrations.NewKey(), name)).Require().Node;
        var member = (await client.RegisterNodeAsync(Registrations.NewKey(), name.ToUpperInvariant())).Require().Node;
        var network = (await client.CreateNetworkAsync(new() { Name = name, Creator = owner })).Require().Network;
        (await client.SetMemberAsync(network, member, Role.Member)).Require();

        var probe = new VersionProbe(client, owner, member, network, name);
        await probe.AssertDefaultsAsync();
        await probe.AssertSelectionsAsync();
        await probe.AssertSuspensionAndValuesAsync();
        await probe.AssertOwnershipAndApprovalAsync();
        await probe.AssertRulesAsync();
        await probe.AssertTokensAndValuesAsync(isUpgraded);
        Assert.Equal(isUpgraded ? Code.Ok : Code.UnknownCommand, (await client.RenameMemberAsync(network, member, "probe")).Code);
    }

    private async Task AssertDefaultsAsync()
    {
        var created = (await client.GetNetworkAsync(network)).Require();
        Assert.Equal((JoinRule.Invite, true, false), (created.JoinRule, created.Enterprise, created.IsOwnedByRegistry));

        (await client.CreateJoinKeyAsync(network, new())).Require();
        (await client.RunTransactionAsync(new Transaction().CreateJoinKey(network, new()))).Require();
        (await client.CreateJoinKeyAsync(network, new() { Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never })).Require();
        var keys = (await client.ListJoinKeysAsync(network)).Require();
        Assert.Equal([(1u, 90), (1u, 90), (0u, null)], keys.Select(key => (key.Uses, (key.ExpiresAt - key.CreatedAt)?.Days)));
    }

    private async Task AssertSelectionsAsync()
    {
        Assert.Equal([owner], await SelectAsync(new(name)));
        Assert.Equal([owner, member], await SelectAsync(new(name) { Exact = false }));
        Assert.Equal([member], await SelectAsync(new((await client.GetNodeAsync(member)).Require().PublicKey)));
        Assert.Contains(member, await SelectAsync(NodeSelection.All));
        Assert.Empty(await SelectAsync(new(name) { LeaseOverdue = true }));
    }

    private async Task AssertSuspensionAndValuesAsync()
    {
        (await client.SetMemberSuspendedAsync(network, member, true)).Require();
        Assert.False((await client.ArePeersAsync(owner, member)).Require());
        (await client.SetMemberSuspendedAsync(network, member, false)).Require();
        Assert.True((await client.ArePeersAsync(owner, member)).Require());

        (await client.SetValueAsync(member, "endpoint", name)).Require();
        Assert.Equal(name, $"{(await client.GetValueAsync(member, "endpoint")).Require().Content}");
    }

    private async Task AssertOwnershipAndApprovalAsync()
    {
        var change = new Transaction();
        var unowned = change.CreateNetwork(new() { Name = $"{name}-unowned" });
        var id = (await client.RunTransactionAsync(change.CreateJoinKey(unowned, ApprovalKey))).Require().IdOf(unowned);
        Assert.True((await client.GetNetworkAsync(id)).Require().IsOwnedByRegistry);
        Assert.True(Assert.Single((await client.ListJoinKeysAsync(id)).Require()).RequiresApproval);

        (await client.SetMemberAsync(id, owner, Role.Owner)).Require();
        (await client.TransferOwnershipToRegistryAsync(id)).Require();
        Assert.True((await client.GetNetworkAsync(id)).Require().IsOwnedByRegistry);
    }

    private async Task AssertRulesAsync()
    {
        var key = (await client.GetNodeAsync(member)).Require().PublicKey;
        Assert.Equal(Code.KeyInUse, (await client.RegisterNodeAsync(key, "another")).Code);

        (await client.KickMemberAsync(network, member)).Require();
        Assert.Single(await client.EnumerateRemovalsAsync(network).ToListAsync());

        (await client.SetMemberAsync(network, member, Role.Member)).Require();
        (await client.DeregisterNodeAsync(owner)).Require();
        Assert.Equal(Role.Member, (await client.GetMemberRoleAsync(network, member)).Require().Role);
    }

    // The effects of these calls depend on the state version alone. A replica that applied the new rules early would diverge.
    private async Task AssertTokensAndValuesAsync(bool isUpgraded)
    {
        using var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
        var node = (await client.RegisterNodeAsync(key.PublicKey)).Require().Node;
        var own = client.As(ClientIdentity.Node(node, key));
        (await client.SetMemberAsync(network, node, Role.Owner)).Require();
        (await own.SetNetworkAdminTokenAsync(network, name)).Require();
        (await client.TransferOwnershipToRegistryAsync(network)).Require();
        (await own.LeaveNetworkAsync(node, network)).Require();
        Assert.Equal(isUpgraded ? null : node, (await client.GetNetworkAsync(network)).Require().AdminTokenSetBy);

        (await client.DeclareValueAsync(new("probe") { Writers = ValueAccess.Holder })).Require();
        Assert.Equal(isUpgraded ? Code.NotAMember : Code.Ok, (await own.SetValueAsync(node, "probe", name)).Code);
    }

    private async Task<List<NodeId>> SelectAsync(NodeSelection selection) =>
        await client.EnumerateNodesAsync(selection).Select(node => node.Node).ToListAsync();
}
