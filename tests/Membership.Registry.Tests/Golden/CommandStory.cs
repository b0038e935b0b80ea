using System.Net;
using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Protocol.Tokens;
using Membership.Queries;

namespace Membership.Registry.Tests.Golden;

/// <summary>
/// Calls every command with success, and leaves every kind of record in the state. Each change has its name as its idempotency key. The golden rows and the
/// archived folders of releases come from these calls. So never change a call, and add new calls to the end of <see cref="FinishAsync"/>.
/// </summary>
/// <param name="admin">The client of an admin.</param>
/// <param name="signs">True when nodes sign their requests; false when they are actors.</param>
internal sealed class CommandStory(MembershipClient admin, bool signs)
{
    public const string ClusterId = "fixture";
    public const string AdminToken = "golden-admin-token-0123456789abcdef";

    // A writer can escape each of these characters in more than one way.
    private const string Text = "größe <&'+> \"q\" \\ / \U0001F600";
    private const string Policy = """{ "version": 1,  "rules":["ü"] }""";

    private static readonly NodeId Alice = new(1), Bob = new(2), Carol = new(3), Dave = new(4), Laptop = new(8);
    private static readonly NetworkId Plain = new(1), Garden = new(2), Short = new(3), Fleet = new(5);
    private static readonly RuleSet Rules = new(3, new("24h", 86_400_000_000_000), 1, 2, PruneBy.Age, FillHow.Random, new("1h", 3_600_000_000_000));
    private static readonly NewJoinKey UnlimitedKey = new() { Uses = NewJoinKey.Unlimited, Expiry = Expiry.Never };
    private static readonly NodeKey[] Keys = [.. Enumerable.Range(0, 9).Select(i => NodeKey.FromSeed(Enumerable.Repeat((byte)i, 32).ToArray()))];

    /// <summary>The time of the story.</summary>
    public static DateTimeOffset Time { get; } = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    /// <summary>The name of the call in progress.</summary>
    public string Step { get; private set; } = "";

    /// <summary>The calls so far, without their idempotency keys, so that another client can repeat them.</summary>
    public Dictionary<string, Func<MembershipClient, Task>> Calls { get; } = [];

    /// <summary>The revision of each change so far.</summary>
    public Dictionary<string, ulong> Revisions { get; } = [];

    /// <summary>Selects the changes. An archive knows only those of its release.</summary>
    public Func<string, bool> Includes { get; init; } = _ => true;

    public static ClusterSecret NewSecret() => new([.. Enumerable.Range(1, ClusterSecret.Bytes).Select(i => (byte)i)]);

    public static PublicKey KeyOf(NodeId node) => Keys[node.Value].PublicKey;

    /// <summary>Makes all changes of the state.</summary>
    public async Task ChangeAsync()
    {
        await NodesAsync();
        await NetworksAsync();
        await MembersAsync();
        await InvitesAsync();
        await JoinsAsync();
        await ValuesAsync();
        await EndsAsync();
    }

    /// <summary>Asks all queries, after <see cref="ChangeAsync"/>.</summary>
    public async Task AskAsync()
    {
        await AskAsync("get_node", c => c.GetNodeAsync(Bob, new() { Consistency = Consistency.Stale, MaxLagMs = 60_000, MinRevision = 6 }));
        await AskAsync("get_network", c => c.GetNetworkAsync(Garden, new() { Consistency = Consistency.Leader }));
        await AskAsync("list_networks", c => c.ListNetworksAsync(new() { Limit = 2 }));
        await AskAsync("list_nodes", c => c.ListNodesAsync(Garden));
        await AskAsync("get_member_role", c => c.GetMemberRoleAsync(Garden, Bob));
        await AskAsync("get_member_tags", c => c.GetMemberTagsAsync(Garden, Bob));
        await AskAsync("get_member_tags.all", c => c.ListMemberTagsAsync(Garden));
        await AskAsync("get_network_policy", c => c.GetNetworkPolicyAsync(Garden));
        await AskAsync("get_expr_policy", c => c.GetExprPolicyAsync(Garden));
        await AskAsync("get_rbac_preassignments", c => c.GetRbacPreassignmentsAsync(Garden));
        await AskAsync("poll_invites", c => As(c, Carol).PollInvitesAsync(Carol));
        await AskAsync("list_invites", c => c.ListInvitesAsync(Garden));
        await AskAsync("list_join_keys", c => c.ListJoinKeysAsync(Plain));
        await AskAsync("list_join_requests", c => c.ListJoinRequestsAsync(Plain));
        await AskAsync("list_join_requests.sent", c => c.ListSentJoinRequestsAsync(Carol));
        await AskAsync("get_certificate", c => As(c, Bob).GetCertificateAsync(Garden, Bob));
        await AskAsync("get_certificate_keys", c => c.GetCertificateKeysAsync());
        await AskAsync("get_value", c => c.GetValueAsync(Alice, "host"));
        await AskAsync("find_value", c => c.FindValueAsync("host", Text));
        await AskAsync("list_values", c => c.ListValuesAsync(new(Scope.Cluster) { Nested = true }));
        await AskAsync("list_value_declarations", c => c.ListValueDeclarationsAsync());
        await AskAsync("get_audit", c => c.GetAuditAsync(new() { Network = Garden, Node = Bob, Action = "network.joined", FromRevision = 3 }));
        await AskAsync("dry_run", c => c.WithIdempotencyKey("dry").DryRunAsync(new Transaction().Require(Condition.Exists(Plain)).RenameNetwork(Plain, "dry")));
        await AskAsync("get_network.unknown", c => c.GetNetworkAsync(new(99)), Code.NetworkNotFound);
        await AskAsync("list_peers", c => As(c, Bob).ListPeersAsync(new(Bob) { Network = Garden, Values = ["host"] }));
        await AskAsync("are_peers", c => c.ArePeersAsync(Alice, Bob));
        await WatchAsync("watch_peers", c => c.WatchPeersAsync(new(Bob) { Values = ["note"] }));
        await WatchAsync("watch", c => c.WatchAsync(1, new() { Network = Garden, Node = Bob, Actions = ["network.joined"], Max = 1 }));
    }

    /// <summary>Calls the commands of operators. Pass the id and addresses of the leader.</summary>
    public async Task OperateAsync(string replica, string raftAddress, string peerAddress)
    {
        await AskAsync("status", c => c.GetStatusAsync());
        await AskAsync("cluster_status", c => c.GetClusterStatusAsync());
        await AskAsync("snapshot_read", c => c.ReadSnapshotAsync(null, 0, 4));
        await AskAsync("cluster_add", c => c.AddReplicaAsync(replica, raftAddress, peerAddress));
        await AskAsync("cluster_add_reader", c => c.AddReaderAsync("far", "127.0.0.1:3"));
        await AskAsync("cluster_remove", c => c.RemoveReplicaAsync("far"));
        await AskAsync("cluster_transfer", c => c.TransferLeadershipAsync(replica));
    }

    /// <summary>Makes the changes of later releases. They come after <see cref="AskAsync()"/>, because the answers to queries have revisions.</summary>
    public async Task ChangeMoreAsync()
    {
        var key = await ChangeAsync(
            "create_join_key.enrols", c => c.CreateJoinKeyAsync(Plain, UnlimitedKey with { Enrols = true, NodeLifetime = TimeSpan.FromDays(1) }));
        var enrolled = await ChangeAsync("enrol_node", c => c.EnrolNodeAsync(Keys[7], key!.Key));
        await ChangeAsync("kick_member.removal", c => c.KickMemberAsync(Plain, Dave));
        await ChangeAsync("deregister_node.allow_return", c => c.DeregisterNodeAsync(enrolled!.Node, allowReturn: true));
        await ChangeAsync("lift_removal", c => c.LiftRemovalAsync(Plain, Keys[7].PublicKey));
        await ChangeAsync("set_peer_rules.nobody", c => c.SetPeerRulesAsync(Garden, PeerRules.Nobody));
        await ChangeAsync("set_peer_rules", c => As(c, Bob).SetPeerRulesAsync(Garden, new(new TagPair("c", "*"), new TagPair("a", "b"))));
        await ChangeAsync("set_member_suspended", c => As(c, Bob).SetMemberSuspendedAsync(Garden, Dave, suspended: true));
        await ChangeAsync("set_member_suspended.resumed", c => c.SetMemberSuspendedAsync(Garden, Alice, suspended: false));
        await ChangeAsync("set_node_suspended", c => c.SetNodeSuspendedAsync(Dave, suspended: true));
        await ChangeAsync("declare_value.address", c => c.DeclareValueAsync(new("address") { Unique = true, Readers = ValueAccess.Peers }));
        await ChangeAsync("allocate_value", c => c.AllocateValueAsync(Scope.Of(Garden, Bob), "address", 10, 20));
        await ChangeAsync("allocate_value.node", c => c.AllocateValueAsync(Alice, "address", 0, uint.MaxValue));
    }

    /// <summary>Asks the queries of later releases, after <see cref="ChangeMoreAsync"/>.</summary>
    public async Task AskMoreAsync()
    {
        await AskAsync("list_removals", c => c.ListRemovalsAsync(Plain, Keys[4].PublicKey, new() { Limit = 5 }));
        await AskAsync("get_network.peer_rules", c => c.GetNetworkAsync(Garden));
        await AskAsync("list_nodes.suspended", c => c.ListNodesAsync(Garden));
        await AskAsync("get_member_role.suspended", c => c.GetMemberRoleAsync(Garden, Dave));
        await AskAsync("get_node.suspended", c => c.GetNodeAsync(Dave));
        await WatchAsync("watch_peers.self", c => c.WatchPeersAsync(new(Bob) { Network = Garden, Values = ["address"], IncludeSelf = true }));
    }

    /// <summary>Makes the calls from state version 14 on, after <see cref="AskMoreAsync"/>.</summary>
    public async Task FinishAsync()
    {
        var fleet = (await ChangeAsync("create_network.registry", c => c.CreateNetworkAsync(new NewNetwork { Name = "fleet" })))?.Network ?? default;
        await ChangeAsync("transfer_ownership.registry", c => c.TransferOwnershipToRegistryAsync(Garden));
        var key = await ChangeAsync("create_join_key.approval", c => c.CreateJoinKeyAsync(fleet, UnlimitedKey with { Enrols = true, RequiresApproval = true }));
        var waiting = await ChangeAsync("enrol_node.approval", c => c.EnrolNodeAsync(Keys[8], key!.Key));
        await ChangeAsync("kick_member.without_key", c => c.KickMemberAsync(Garden, Alice));
        await ChangeAsync("set_address_range.none", c => c.SetAddressRangeAsync(null));
        await ChangeAsync("set_address_range.ipv6", c => c.SetAddressRangeAsync(IPNetwork.Parse("fd00:0:0:a::/64"), "overlay"));
        await ChangeAsync("set_address_range", c => c.SetAddressRangeAsync(IPNetwork.Parse("10.8.0.0/16")));
        await ChangeAsync("approve_member", c => c.ApproveMemberAsync(fleet, waiting!.Node));
        await ChangeAsync("approve_member.active", c => As(c, Alice).ApproveMemberAsync(Plain, Bob));
        await ChangeAsync("rename_member.by_owner", c => As(c, Alice).RenameMemberAsync(Plain, Bob, "gateway"));
        await ChangeAsync("rename_member", c => c.RenameMemberAsync(fleet, waiting!.Node, "laptop"));
        await ChangeAsync("set_value.address", c => c.SetValueAsync(Scope.Of(fleet, waiting!.Node), "overlay", "10.8.1.1"));
        await ChangeAsync(
            "create_join_key.external_id", c => c.CreateJoinKeyAsync(fleet, UnlimitedKey with { Enrols = true, ExternalId = "älice+1@example" }));
    }

    /// <summary>Asks the queries from state version 15 on, after <see cref="FinishAsync"/>.</summary>
    public async Task AskLastAsync()
    {
        var selection = NodeSelection.All with { Name = "laptop", IpAddress = "10.8.1.1", NotSeenSince = Time.AddDays(1) };
        await AskAsync("get_address_range", c => c.GetAddressRangeAsync());
        await WatchAsync("list_nodes.machine", c => c.EnumerateNodesAsync(selection with { Network = Fleet, Node = Laptop }));
        await AskAsync("list_join_keys.external_id", c => c.ListJoinKeysAsync(Fleet));
    }

    private static NewNetwork OpenNetwork(string name) => new() { Creator = Alice, Name = name, JoinRule = JoinRule.Open, Enterprise = false };

    private async Task NodesAsync()
    {
        await ChangeAsync("register_node", c => c.RegisterNodeAsync(Keys[1].PublicKey));
        await ChangeAsync("register_node.external_id", c => c.RegisterNodeAsync(Keys[2].PublicKey, "Bob@example"));
        await ChangeAsync("register_node.third", c => c.RegisterNodeAsync(Keys[3].PublicKey));
        await ChangeAsync("register_node.fourth", c => c.RegisterNodeAsync(Keys[0].PublicKey));
        await ChangeAsync("rotate_node_key", c => c.RotateNodeKeyAsync(Dave, Keys[4]));
        await ChangeAsync("set_external_id", c => c.SetExternalIdAsync(Alice, "älice+1@example"));
        await ChangeAsync("set_task_exec", c => As(c, Bob).SetTaskExecAsync(Bob, true));
        await ChangeAsync("set_node_expiry.never", c => c.SetNodeExpiryAsync(Bob, Expiry.Never));
        await ChangeAsync("set_node_expiry", c => c.SetNodeExpiryAsync(Bob, Time.AddDays(300)));
        await ChangeAsync("set_node_ephemeral.off", c => c.SetNodeEphemeralAsync(Carol, null));
        await ChangeAsync("set_node_ephemeral", c => c.SetNodeEphemeralAsync(Carol, TimeSpan.FromDays(1)));
        await ChangeAsync("renew_node", c => As(c, Carol).RenewNodeAsync(Carol));
    }

    private async Task NetworksAsync()
    {
        await ChangeAsync("create_network.least", c => c.CreateNetworkAsync(OpenNetwork("plain")));
        await ChangeAsync("create_network.most", c => c.CreateNetworkAsync(new()
        {
            Creator = Alice, Name = "park", JoinRule = JoinRule.Token, JoinToken = "first", AdminToken = "net", Enterprise = true, Rules = Rules, ExprPolicy = Policy,
        }));
        await ChangeAsync("create_network.short", c => c.CreateNetworkAsync(OpenNetwork("short")));
        await ChangeAsync("create_network.taken", c => c.CreateNetworkAsync(OpenNetwork("short")), Code.NameTaken);
        await ChangeAsync("rename_network", c => As(c, Alice).WithAuditReason(Text).RenameNetworkAsync(Garden, "garden"));
        await ChangeAsync("set_network_enterprise", c => c.SetNetworkEnterpriseAsync(Plain, true));
        await ChangeAsync("set_join_rule.token", c => c.SetJoinRuleAsync(Garden, JoinRule.Token, Text));
        await ChangeAsync("set_network_admin_token", c => c.SetNetworkAdminTokenAsync(Plain, "plain"));
        await ChangeAsync("set_network_admin_token.cleared", c => c.SetNetworkAdminTokenAsync(Plain, null));
        await ChangeAsync("set_network_policy.least", c => c.SetNetworkPolicyAsync(Garden, new() { AllowedPorts = [] }));
        await ChangeAsync("set_network_policy.most", c => c.SetNetworkPolicyAsync(Garden, new() { MaxMembers = 9, AllowedPorts = [22, 443], Description = Text }));
        await ChangeAsync("set_expr_policy", c => c.SetExprPolicyAsync(Plain, Policy));
        await ChangeAsync("set_expr_policy.cleared", c => c.SetExprPolicyAsync(Plain, null));
        await ChangeAsync("set_rbac_preassignments.none", c => c.SetRbacPreassignmentsAsync(Garden, []));
        await ChangeAsync("set_rbac_preassignments", c => c.SetRbacPreassignmentsAsync(Garden, [new("bob@example", Role.Admin)]));
    }

    private async Task MembersAsync()
    {
        await ChangeAsync("join_network.token", c => As(c, Bob).JoinNetworkAsync(Bob, Garden, Text));
        await ChangeAsync("join_network", c => c.JoinNetworkAsync(Carol, Plain));
        await ChangeAsync("promote_member", c => c.PromoteMemberAsync(Plain, Carol));
        await ChangeAsync("demote_member", c => c.DemoteMemberAsync(Plain, Carol));
        await ChangeAsync("kick_member", c => c.KickMemberAsync(Plain, Carol));
        await ChangeAsync("set_member", c => c.SetMemberAsync(Plain, Carol, Role.Admin));
        await ChangeAsync("leave_network", c => As(c, Carol).LeaveNetworkAsync(Carol, Plain));
        await ChangeAsync("set_member_tags.none", c => c.SetMemberTagsAsync(Garden, Bob, []));
        await ChangeAsync("set_member_tags", c => c.SetMemberTagsAsync(Garden, Bob, ["b", "a"]));
        await ChangeAsync("add_member_tags", c => c.AddMemberTagsAsync(Garden, Bob, ["c"]));
        await ChangeAsync("remove_member_tags", c => c.RemoveMemberTagsAsync(Garden, Bob, ["a"]));
        await ChangeAsync("transfer_ownership", c => As(c, Alice).TransferOwnershipAsync(Garden, Bob));
        await ChangeAsync("set_member_expiry", c => c.SetMemberExpiryAsync(Garden, Alice, TimeSpan.FromDays(200)));
    }

    private async Task InvitesAsync()
    {
        await ChangeAsync("set_join_rule.invite", c => c.SetJoinRuleAsync(Garden, JoinRule.Invite));
        await ChangeAsync("invite_to_network", c => As(c, Bob).InviteToNetworkAsync(Garden, Bob, Carol));
        await ChangeAsync("revoke_invite", c => c.RevokeInviteAsync(Garden, Carol));
        await ChangeAsync("invite_to_network.again", c => As(c, Bob).InviteToNetworkAsync(Garden, Bob, Carol));
        await ChangeAsync("respond_invite.refuse", c => As(c, Carol).RespondInviteAsync(Carol, Garden, accept: false));
        await ChangeAsync("invite_to_network.other", c => As(c, Bob).InviteToNetworkAsync(Garden, Bob, Dave));
        await ChangeAsync("respond_invite.accept", c => As(c, Dave).RespondInviteAsync(Dave, Garden, accept: true));
        await ChangeAsync("invite_to_network.kept", c => As(c, Bob).InviteToNetworkAsync(Garden, Bob, Carol));
    }

    private async Task JoinsAsync()
    {
        await ChangeAsync("set_join_rule.approval", c => c.SetJoinRuleAsync(Plain, JoinRule.Approval));
        await ChangeAsync("request_join", c => As(c, Bob).RequestJoinAsync(Bob, Plain));
        await ChangeAsync("withdraw_join_request", c => As(c, Bob).WithdrawJoinRequestAsync(Bob, Plain));
        await ChangeAsync("request_join.again", c => As(c, Bob).RequestJoinAsync(Bob, Plain));
        await ChangeAsync("decide_join_request", c => c.DecideJoinRequestAsync(Plain, Bob, approve: true));
        await ChangeAsync("request_join.kept", c => As(c, Carol).RequestJoinAsync(Carol, Plain));
        var least = await ChangeAsync("create_join_key.least", c => c.CreateJoinKeyAsync(Plain, UnlimitedKey));
        var most = await ChangeAsync("create_join_key.most", c => c.CreateJoinKeyAsync(
            Plain, new() { Expiry = Time.AddDays(20), Label = Text, MemberLifetime = TimeSpan.FromDays(10), Tags = ["guest"], Uses = 5 }));
        await ChangeAsync("revoke_join_key", c => c.RevokeJoinKeyAsync(Plain, least!.KeyId));
        await ChangeAsync("join_with_key", c => As(c, Dave).JoinWithKeyAsync(Dave, most!.Key!));
        await ChangeAsync("rotate_signing_key", c => c.RotateSigningKeyAsync());
        await ChangeAsync("rotate_signing_key.revoke", c => c.RotateSigningKeyAsync(revoke: true));
    }

    private async Task ValuesAsync()
    {
        await ChangeAsync("declare_value.least", c => c.DeclareValueAsync(new("note")));
        await ChangeAsync("declare_value.most", c => c.DeclareValueAsync(
            new("host") { Unique = true, Readers = ValueAccess.Viewers, Writers = ValueAccess.Holder, MaxBytes = 99, Quiet = true }));
        await ChangeAsync("set_value.text", c => As(c, Alice).SetValueAsync(Alice, "host", Text));
        await ChangeAsync("set_value.json", c => c.SetValueAsync(Garden, "note", ValueContent.FromJson(Policy)));
        await ChangeAsync("set_value.bytes", c => c.SetValueAsync(Scope.Of(Garden, Bob), "note", ValueContent.FromBytes([0xfb, 0xff, 0])));
        await ChangeAsync("set_value.cluster", c => c.SetValueAsync(Scope.Cluster, "note", ""));
        await ChangeAsync("remove_value", c => c.RemoveValueAsync(Scope.Cluster, "note"));

        var transaction = new Transaction()
            .Require(Condition.Exists(Garden, "note")).Require(Condition.Absent(Scope.Cluster, "note")).Require(Condition.UnchangedSince(60, Bob));
        var node = transaction.RegisterNode(Keys[5].PublicKey, "eve@example");
        var network = transaction.CreateNetwork(new() { Creator = node, Name = "joint", JoinRule = JoinRule.Open });
        transaction.JoinNetwork(Bob, network).SetMemberTags(network, Bob, ["a"]).CreateJoinKey(network, UnlimitedKey).SetValue(network, "note", Text);
        await ChangeAsync("run_transaction", c => c.RunTransactionAsync(transaction));
        await ChangeAsync(
            "run_transaction.failed", c => c.RunTransactionAsync(new Transaction().Require(Condition.LeaderTerm(99)).DeleteNetwork(Plain)), Code.ConditionFailed);
    }

    private async Task EndsAsync()
    {
        await ChangeAsync("delete_network", c => c.DeleteNetworkAsync(Short));
        await ChangeAsync("register_node.last", c => c.RegisterNodeAsync(Keys[6].PublicKey));
        await ChangeAsync("deregister_node", c => c.DeregisterNodeAsync(new(6)));
        await ChangeAsync("correct_cluster_time", c => c.CorrectClusterTimeAsync());
    }

    private MembershipClient As(MembershipClient client, NodeId node) => client.As(signs ? ClientIdentity.Node(node, Keys[node.Value]) : Actor.ForNode(node));

    private async Task<T?> ChangeAsync<T>(string name, Func<MembershipClient, Task<ClientOutcome<T>>> call, Code expected = Code.Ok)
    {
        if (!Includes(name)) return default;
        Calls.Add(name, call);
        var outcome = await CallAsync(name, client => call(client.WithIdempotencyKey(name)), expected);
        Revisions.Add(name, outcome.Revision);
        return outcome is Done<T> done ? done.Answer : default;
    }

    private Task WatchAsync<T>(string name, Func<MembershipClient, IAsyncEnumerable<T>> watch)
    {
        Step = name;
        Calls.Add(name, client => watch(client).FirstAsync().AsTask());
        return Calls[name](admin);
    }

    private async Task AskAsync<T>(string name, Func<MembershipClient, Task<ClientOutcome<T>>> call, Code expected = Code.Ok) =>
        _ = await CallAsync(name, call, expected);

    private async Task<ClientOutcome<T>> CallAsync<T>(string name, Func<MembershipClient, Task<ClientOutcome<T>>> call, Code expected)
    {
        Step = name;
        Calls.TryAdd(name, call);
        var outcome = await call(admin);
        Assert.True(outcome.Code == expected, $"{name}: {outcome}");
        return outcome;
    }
}
