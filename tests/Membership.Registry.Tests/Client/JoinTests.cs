using System.Text;
using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>Join keys, join requests, ends and reasons, embedded and remote.</summary>
public sealed class JoinTests
{
    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_key_is_shown_again_only_to_a_repetition_and_is_stored_nowhere(Way way)
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var entrance = await Entrance.OpenAsync(host, way);
        var ((network, owner), guest) = (await entrance.CreateAsync(JoinRule.Invite), await entrance.RegisterAsync());
        var wanted = new NewJoinKey { Label = "räck", Uses = 2, Tags = ["ci"], Expiry = TimeSpan.FromHours(1), MemberLifetime = TimeSpan.FromDays(1) };

        var key = (await entrance.As(owner).WithIdempotencyKey("k").CreateJoinKeyAsync(network, wanted)).Require();
        await host.CrashAsync();
        await using var later = await Entrance.OpenAsync(host, way);
        Assert.Equal(key, (await later.As(owner).WithIdempotencyKey("k").CreateJoinKeyAsync(network, wanted)).Require());
        Assert.NotEqual(key.Key, (await later.Admin.WithIdempotencyKey("k").CreateJoinKeyAsync(network, wanted)).Require().Key);

        var admission = (await later.As(guest).JoinWithKeyAsync(guest.Id, $"{key.Key}\r\n")).Require();
        Assert.InRange(admission.ExpiresAt!.Value - host.Time.GetUtcNow(), TimeSpan.FromHours(23), TimeSpan.FromHours(25));
        var listed = (await later.As(owner).ListJoinKeysAsync(network)).Require()[0];
        Assert.Equal((key.KeyId, "räck", owner.Id, 2u, 1u), (listed.KeyId, listed.Label, listed.Creator, listed.Uses, listed.Used));
        Assert.Equal(Code.RoleRequired, (await later.As(guest).ListJoinKeysAsync(network)).Code);

        var secret = key.Key[^32..];
        Assert.DoesNotContain(secret, host.Log.Text, StringComparison.Ordinal);
        using var copies = new TestFolder();
        foreach (var bytes in Directory.GetFiles(copies.Image(host.Folder), "*", SearchOption.AllDirectories).Select(File.ReadAllBytes))
            Assert.Equal((-1, -1), (bytes.AsSpan().IndexOf(Encoding.ASCII.GetBytes(secret)), bytes.AsSpan().IndexOf(Convert.FromHexString(secret))));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Guessing_keys_is_slowed(Way way)
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var entrance = await Entrance.OpenAsync(host, way);
        var ((network, _), guest) = (await entrance.CreateAsync(), await entrance.RegisterAsync());
        var key = (await entrance.Admin.CreateJoinKeyAsync(network, new())).Require().Key;
        var (client, codes) = (host.ClientAt(host.StoppedClock()), new List<Code?>());

        for (var i = 0; i < 11; i++)
            codes.Add((await client.SignedAsync(guest, "join_with_key", ("node_id", guest.Id), ("key", $"{key[..^32]}{i:x32}"))).Code);

        Assert.Equal([.. Enumerable.Repeat<Code?>(Code.JoinTokenInvalid, 10), Code.RateLimited], codes);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_transaction_creates_a_network_with_a_key_and_its_dry_run_shows_no_secret(Way way)
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var entrance = await Entrance.OpenAsync(host, way);
        var (owner, guest, all) = (await entrance.RegisterAsync(), await entrance.RegisterAsync(), new Transaction());
        all.CreateJoinKey(all.CreateNetwork(new() { Creator = owner.Id, Name = "ops", Enterprise = true, JoinRule = JoinRule.Approval }), new());

        Assert.Equal("", ((CreatedJoinKey)(await entrance.Admin.DryRunAsync(all)).Require().Steps[1]).Key);
        var key = (CreatedJoinKey)(await entrance.Admin.RunTransactionAsync(all)).Require().Steps[1];

        Assert.Equal(key.Network, (await entrance.As(guest).JoinWithKeyAsync(guest.Id, key.Key)).Require().Network);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_request_is_approved_and_the_audit_trail_keeps_the_reason(Way way)
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var entrance = await Entrance.OpenAsync(host, way);
        var ((network, owner), guest) = (await entrance.CreateAsync(JoinRule.Approval), await entrance.RegisterAsync());
        Assert.Equal(JoinRule.Approval, (await entrance.Admin.GetNetworkAsync(network)).Require().JoinRule);

        Assert.False((await entrance.As(guest).RequestJoinAsync(guest.Id, network)).Require().Existing);
        Assert.Equal(network, Assert.Single((await entrance.As(guest).ListSentJoinRequestsAsync(guest.Id)).Require()).Network);
        Assert.Equal(Code.NetworkNotFound, (await entrance.As(guest).ListJoinRequestsAsync(network)).Code);
        Assert.Equal(Code.InvalidArgument, (await entrance.As(owner).WithAuditReason("a\nb").DecideJoinRequestAsync(network, guest.Id, true)).Code);
        Assert.Equal(Role.Member, (await entrance.As(owner).WithAuditReason("<b>größe</b>").DecideJoinRequestAsync(network, guest.Id, true)).Require().Role);

        var audit = await host.Client().AdminAsync("get_audit", ("action", "network.joined"));
        Assert.Equal("<b>größe</b>", (string?)System.Text.Json.Nodes.JsonNode.Parse(audit.Fields.ToString())!["records"]![0]!["attributes"]!["audit_reason"]);
    }

    [Fact]
    public async Task A_former_key_of_the_creator_does_not_get_the_secret()
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var entrance = await Entrance.OpenAsync(host, Way.Remote);
        var (network, before) = await entrance.CreateAsync();
        var after = before with { Key = TestNode.NewKey() };
        (await entrance.As(before).RotateNodeKeyAsync(before.Id, after.Key)).Require();
        var key = (await entrance.As(after).WithIdempotencyKey("k").CreateJoinKeyAsync(network, new())).Require();

        var withoutSecret = key with { Key = "", ExpiresAt = null };
        Assert.Equal(withoutSecret, (await entrance.As(before).WithIdempotencyKey("k").CreateJoinKeyAsync(network, new())).Require());
    }

    [Fact]
    public async Task An_idle_leader_removes_a_key_at_its_end()
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var entrance = await Entrance.OpenAsync(host, Way.Remote);
        var created = await entrance.Admin.CreateJoinKeyAsync((await entrance.CreateAsync()).Network, new() { Expiry = TimeSpan.FromSeconds(1) });

        var seen = await host.Client().AdminAsync("watch", ("from_revision", created.Revision + 1), ("max", 10), ("wait_ms", 30_000));

        Assert.Contains("join_key.removed", seen.Fields.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_with_a_key_needs_the_same_protection_as_a_token()
    {
        var command = new Transaction().JoinWithKey(Clients.Alice, "key").ToCall(Protocol.Commands.TransactionCommands.RunTransaction, "alpha", (_, _) => 0);

        Assert.All(
            [ClientIdentity.Anonymous, ClientIdentity.Node(Clients.Alice, Clients.Key)],
            identity => Assert.True(identity.Seal(new(command, ClientIdentity.Anonymous), stamp: null, "alpha", TimeProvider.System).ShowsToken));
    }

    [Fact]
    public async Task An_idle_leader_ends_a_membership_and_watchers_see_the_cause()
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var entrance = await Entrance.OpenAsync(host, Way.Remote);
        var ((network, owner), guest) = (await entrance.CreateAsync(), await entrance.RegisterAsync());
        (await entrance.Admin.SetMemberAsync(network, guest.Id, Role.Admin)).Require();

        var set = await entrance.Admin.SetMemberExpiryAsync(network, owner.Id, TimeSpan.FromSeconds(1));
        var seen = await host.Client().AdminAsync("watch", ("from_revision", set.Revision + 1), ("max", 10), ("wait_ms", 30_000));

        Assert.Contains("\"cause\":\"expired\"", seen.Fields.ToString(), StringComparison.Ordinal);
        Assert.Equal(Role.Owner, (await entrance.Admin.GetMemberRoleAsync(network, guest.Id)).Require().Role);
    }

    [Fact]
    public async Task An_outage_of_a_day_ends_keys_but_no_node()
    {
        await using var host = await ReplicaHost.StartAsync();
        var admin = host.Client().Handlers.CreateClient();
        var node = await host.Client().RegisterAsync();
        var network = (await admin.CreateNetworkAsync(new() { Creator = node.Id, Name = "ops" })).Require().Network;
        (await admin.SetNodeEphemeralAsync(node.Id, TimeSpan.FromMinutes(10))).Require();
        (await admin.CreateJoinKeyAsync(network, new() { Expiry = TimeSpan.FromHours(1) })).Require();

        host.Time.Offset += TimeSpan.FromDays(1);
        await host.CrashAsync();

        admin = host.Client().Handlers.CreateClient();
        Assert.True((await admin.RenewNodeAsync(node.Id)).Require().ExpiresAt > host.Time.GetUtcNow());
        Assert.Empty((await admin.ListJoinKeysAsync(network)).Require());
    }
}
