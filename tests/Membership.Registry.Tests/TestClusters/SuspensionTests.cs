using System.Net;
using Membership.Client;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>Suspended members and nodes, as the clients of a follower see them.</summary>
public sealed class SuspensionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_suspended_member_fails_each_guard_until_it_is_resumed(bool isOfNode)
    {
        await using var mesh = await Mesh.StartAsync(["server", "laptop"]);
        var laptop = mesh.Nodes[1];
        await using var guarded = await mesh.OpenAsync(laptop, "guarded");
        var cursor = (string)(await guarded.NextAsync())["cursor"]!;

        await SuspendAsync(true);
        Assert.Equal("not_a_member", (string?)(await guarded.NextChangeAsync())["code"]);
        await using var resumed = await mesh.OpenAsync(laptop, "guarded", cursor);
        Assert.Equal((HttpStatusCode.Forbidden, "not_a_member"), await resumed.RefusalAsync());
        Assert.Equal("403 suspended", await mesh.AskAsync(laptop, $"/{mesh.Network}/member"));
        Assert.Equal("403 suspended", await mesh.AskAsync(laptop, $"/{mesh.Network}/join"));
        Assert.Equal(Code.Suspended, (await mesh.As(laptop).GetCertificateAsync(mesh.Network, laptop)).Code);
        Assert.True((await mesh.Admin.GetMemberRoleAsync(mesh.Network, laptop)).Require().IsSuspended);
        Assert.Equal(isOfNode, (await mesh.As(laptop).GetNodeAsync(laptop)).Require().IsSuspended);

        await SuspendAsync(false);
        Assert.Equal("ok", await mesh.AskAsync(laptop, $"/{mesh.Network}/member"));
        Assert.Equal(Code.Ok, (await mesh.As(laptop).GetCertificateAsync(mesh.Network, laptop)).Code);

        async Task SuspendAsync(bool suspended) => Assert.Equal(suspended, isOfNode
            ? (await mesh.Admin.SetNodeSuspendedAsync(laptop, suspended)).Require().Suspended
            : (await mesh.As(mesh.Nodes[0]).SetMemberSuspendedAsync(mesh.Network, laptop, suspended)).Require().Suspended);
    }

    [Fact]
    public async Task A_suspended_node_connects_anew_to_an_empty_list_and_keeps_its_lease()
    {
        await using var mesh = await Mesh.StartAsync(["server", "laptop"]);
        var laptop = mesh.Nodes[1];
        await using var before = await mesh.OpenAsync(laptop);
        var cursor = (string)(await before.NextAsync())["cursor"]!;
        (await mesh.Admin.RunTransactionAsync(new Transaction().SetNodeEphemeral(laptop, TimeSpan.FromHours(1)).SetNodeSuspended(laptop, true))).Require();

        for (var i = 0; i < 2; i++)
        {
            await mesh.Cluster.AdvanceAsync(TimeSpan.FromMinutes(40));
            Assert.Equal("403 suspended", await mesh.AskAsync(laptop, "/echo"));
        }

        var streams = await Task.WhenAll(mesh.OpenAsync(laptop), mesh.OpenAsync(laptop, cursor: cursor));
        foreach (var stream in streams) Assert.Equal(("[]", true), ((await stream.NextAsync())["peers"]!.ToJsonString(), (bool?)stream.Last["reset"]));
        (await mesh.Admin.SetNodeSuspendedAsync(laptop, suspended: false)).Require();
        foreach (var stream in streams)
        {
            Assert.Equal("[1]", (await stream.NextChangeAsync())["peers"]!.ToJsonString());
            await stream.DisposeAsync();
        }
    }

    [Fact]
    public async Task The_admin_token_of_a_suspended_setter_pauses()
    {
        const string Token = "the-token-of-the-network";
        await using var mesh = await Mesh.StartAsync(["server", "laptop"]);
        var (owner, network) = (mesh.Nodes[0], mesh.Network);
        (await mesh.As(owner).RunTransactionAsync(new Transaction().SetJoinRule(network, JoinRule.Invite).SetNetworkAdminToken(network, Token))).Require();
        var holder = mesh.Admin.As(ClientIdentity.AdminToken(Token));
        Assert.Equal([Code.Ok, Code.Ok, Code.Ok, Code.Ok], await TryAsync());

        (await mesh.Admin.SetNodeSuspendedAsync(owner, suspended: true)).Require();
        Assert.Equal([Code.Suspended, Code.Suspended, Code.NetworkNotFound, Code.NetworkNotFound], await TryAsync());

        (await mesh.Admin.SetNodeSuspendedAsync(owner, suspended: false)).Require();
        Assert.Equal([Code.Ok, Code.Ok, Code.Ok, Code.Ok], await TryAsync());

        async Task<Code?[]> TryAsync() =>
        [
            (await holder.SetPeerRulesAsync(network, PeerRules.Nobody)).Code,
            (await holder.DryRunAsync(new Transaction().SetMemberSuspended(network, mesh.Nodes[1], suspended: true))).Code,
            (await holder.ListNodesAsync(network)).Code,
            (await holder.ListJoinKeysAsync(network)).Code,
        ];
    }
}
