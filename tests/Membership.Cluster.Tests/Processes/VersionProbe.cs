using Membership.Client;
using Membership.Cluster.Tests.Replicas;
using Membership.Queries;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Checks what this release's client can do at one replica, before and after the upgrade from state version 13 to 14.</summary>
/// <remarks>A 1.1.0 replica ignores unknown fields and has other defaults, so the checks read back what each call has stored.</remarks>
internal sealed class VersionProbe(IMembership client, NodeId owner, NodeId member, NetworkId network, string name)
{
    public const uint FormerVersion = 13;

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
        await (isUpgraded ? probe.AssertNewCapabilitiesWorkAsync() : probe.AssertNewCapabilitiesAreRejectedAsync());
        await probe.AssertRulesAsync(isUpgraded);
    }

    private static void AssertRejected<T>(ClientOutcome<T> outcome) =>
        Assert.True(outcome.Code is Code.InvalidArgument or Code.UnknownCommand, $"A capability of the next state version was {outcome}");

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

        // A replica that lacks this filter must not list nodes without a lease as overdue.
        try
        {
            Assert.Empty(await SelectAsync(new(name) { LeaseOverdue = true }));
        }
        catch (MembershipRequestException e) when (e.Code is Code.InvalidArgument)
        {
            Assert.Contains("lease_overdue", e.Message, StringComparison.Ordinal);
        }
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

    private async Task AssertNewCapabilitiesAreRejectedAsync()
    {
        var before = await DescribeAsync();
        var unowned = new NewNetwork { Name = $"{name}-unowned" };
        AssertRejected(await client.CreateJoinKeyAsync(network, ApprovalKey));
        AssertRejected(await client.CreateJoinKeyAsync(network, ApprovalKey with { Enrols = false }));
        AssertRejected(await client.CreateNetworkAsync(unowned));
        AssertRejected(await client.TransferOwnershipToRegistryAsync(network));

        Action<Transaction>[] steps =
        [
            change => change.CreateJoinKey(network, ApprovalKey),
            change => change.CreateNetwork(unowned),
            change => change.TransferOwnershipToRegistry(network),
        ];
        foreach (var addStep in steps)
        {
            var change = new Transaction().CreateJoinKey(network, new());
            addStep(change);
            AssertRejected(await client.DryRunAsync(change));
            AssertRejected(await client.RunTransactionAsync(change));
        }

        Assert.Equal(before, await DescribeAsync());
        Assert.Null(await client.FindNetworkAsync(unowned.Name));
    }

    private async Task AssertNewCapabilitiesWorkAsync()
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

    // The effects of these calls depend on the state version alone. A replica that applied the new rules early would diverge.
    private async Task AssertRulesAsync(bool isUpgraded)
    {
        var key = (await client.GetNodeAsync(member)).Require().PublicKey;
        Assert.Equal(isUpgraded ? Code.KeyInUse : Code.Ok, (await client.RegisterNodeAsync(key, "another")).Code);

        (await client.KickMemberAsync(network, member)).Require();
        Assert.Equal(isUpgraded ? 1 : 0, await client.EnumerateRemovalsAsync(network).CountAsync());

        (await client.SetMemberAsync(network, member, Role.Member)).Require();
        (await client.DeregisterNodeAsync(owner)).Require();
        Assert.Equal(isUpgraded ? Role.Member : Role.Owner, (await client.GetMemberRoleAsync(network, member)).Require().Role);
    }

    private async Task<(int Keys, Role Role)> DescribeAsync() =>
        ((await client.ListJoinKeysAsync(network)).Require().Length, (await client.GetMemberRoleAsync(network, owner)).Require().Role);

    private async Task<List<NodeId>> SelectAsync(NodeSelection selection) =>
        await client.EnumerateNodesAsync(selection).Select(node => node.Node).ToListAsync();
}
