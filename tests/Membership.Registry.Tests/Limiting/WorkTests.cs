using System.Collections.Concurrent;
using System.Text;
using Membership.Protocol.Answers;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Wire;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Limiting;

/// <summary>Nodes and the admin tokens of networks are charged for their work.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class WorkTests(SharedReplica shared) : IDisposable
{
    private const int Invites = 150;
    private const string Token = "token-of-the-network";

    private readonly RegistryClient _client = shared.Host.ClientAt(shared.Host.StoppedClock());
    private readonly Budgets _budgets = new(Slow, new FakeTimeProvider(), shared.Host.Replica);

    private static WireOptions Slow => new() { EndPoint = Endpoint.TestServer.Loopback, CallerWorkPerSecond = 1, CallerWorkBurst = 100 };

    private RequestSource Source => RequestSource.InProcess with { BudgetsOfPort = _budgets };

    public void Dispose() => _budgets.Dispose();

    [Theory]
    [InlineData("run_transaction")]
    [InlineData("dry_run")]
    public async Task Only_one_of_many_rejected_deletions_runs_and_other_callers_go_on(string type)
    {
        var (owner, other) = (await _client.RegisterAsync(), await _client.RegisterAsync());
        var deletion = Fields("delete_network", ("network_id", await CreateWithInvitesAsync(owner)));
        string[] requests = [.. Enumerable.Range(0, 20).Select(_ => Sign(owner, _client.Payload(owner, type, ("steps", new[] { deletion, deletion }))))];

        var codes = await Task.WhenAll(requests.Select(SendAsync));

        Assert.Equal(Code.NetworkNotFound, Assert.Single(codes, code => code != Code.RateLimited));
        Assert.Equal(Code.RateLimited, await SendAsync(owner, "set_task_exec", ("enabled", true)));
        Assert.Equal(Code.Ok, await SendAsync(owner, "renew_node"));
        Assert.Equal(Code.Ok, await SendAsync(other, "set_task_exec", ("enabled", true)));
    }

    [Fact]
    public async Task Copies_of_a_recorded_request_do_not_use_up_the_share_of_its_node()
    {
        var node = await _client.RegisterAsync();
        var steps = Enumerable.Repeat(Fields("renew_node", ("node_id", node.Id)), 50);
        var request = Sign(node, _client.Payload(node, "run_transaction", ("steps", steps)));
        for (var i = 0; i < 5; i++) Assert.Equal(Code.Ok, await SendAsync(request));
    }

    [Fact]
    public async Task Work_through_another_replica_counts_and_a_new_token_keeps_the_debt()
    {
        await using var cluster = await Testing.MembershipTestCluster.StartAsync();
        var owner = await cluster.AddNodeAsync();
        var net = (await cluster.Client.CreateNetworkAsync(new() { Creator = owner.Id, Name = "busy", AdminToken = "first" })).Require().Network;
        var (first, second) = (cluster.Followers[0], cluster.Followers[1]);
        using var budgets = new Budgets(Slow, new FakeTimeProvider(), second.Replica);
        var rename = Fields("rename_network", ("network_id", net.Value), ("name", "busy"));
        var all = Fields("run_transaction", ("steps", Enumerable.Repeat(rename, 200)), ("admin_token", "first"));
        Assert.Equal(Code.Ok, await SendAsync(first.Handlers, all.ToJsonString(), RequestSource.InProcess));

        (await cluster.Client.SetNetworkAdminTokenAsync(net, Token)).Require();
        rename["admin_token"] = Token;
        Assert.Equal(Code.RateLimited, await SendAsync(second.Handlers, rename.ToJsonString(), Source with { BudgetsOfPort = budgets }));
    }

    [Fact]
    public async Task A_short_debt_delays_a_change_without_refusing_it()
    {
        var net = await _client.CreateAsync(await _client.RegisterAsync(), ("network_admin_token", Token));
        var time = new ManualClock(shared.Host.Time.GetUtcNow());
        using var budgets = new Budgets(Slow with { CallerWorkPerSecond = 2, CallerWorkBurst = 1 }, time);
        budgets.Work.Charge(Payer.Of(Actor.NetworkAdmin(new((ushort)net), version: 1)), 2);
        var request = Fields("revoke_join_key", ("network_id", net), ("key_id", 1), ("admin_token", Token)).ToJsonString();

        var sending = SendAsync(shared.Host.ClientAt(time).Handlers, request, Source with { BudgetsOfPort = budgets });

        await time.EndPauseAsync(sending, TimeSpan.FromMilliseconds(500), TimeSpan.FromMilliseconds(500));
        Assert.Equal(Code.JoinKeyNotFound, await sending);
    }

    [Theory]
    [InlineData("set_task_exec")]
    [InlineData("run_transaction")]
    [InlineData("forged")]
    [InlineData("unreadable")]
    public async Task A_refusal_of_a_sender_in_debt_waits_a_second_and_the_next_mutation_of_its_connection_does_not(string kind)
    {
        var (node, time) = (await _client.RegisterAsync(), new ManualClock(shared.Host.Time.GetUtcNow()));
        var (handlers, payer) = (shared.Host.ClientAt(time).Handlers, Payer.Of(Actor.ForNode(node.Id)));
        _budgets.Work.Charge(payer, 1_000);
        _budgets.Refusals.Charge(kind is "forged" or "unreadable" ? Payer.Of(Source.Address) : payer, 2_000);
        var (request, code) = kind switch
        {
            "set_task_exec" => (Sign(node, _client.Payload(node, kind, ("node_id", node.Id), ("enabled", true))), Code.RateLimited),
            "run_transaction" => (Sign(node, _client.Payload(node, kind, ("steps", new[] { Fields("renew_node", ("node_id", node.Id)) }))), Code.RateLimited),
            "forged" => (Sign(node with { Key = TestNode.NewKey() }, _client.Payload(node, "list_networks")), Code.SignatureInvalid),
            _ => ("{", Code.InvalidJson),
        };
        var slot = new PipelineSlot(new(max: 1), earlier: 0, Task.CompletedTask);

        var refusal = handlers.HandleAsync(ReadRequest.Of(Encoding.UTF8.GetBytes(request), handlers.Parser), Source, slot, CancellationToken.None).AsTask();

        await slot.Passed.WaitAsync(Wait.Limit);
        Assert.Equal(Code.Ok, await SendAsync(node, "renew_node"));
        await time.EndPauseAsync(refusal, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        Assert.Equal(code, (await refusal).Code);
    }

    [Fact]
    public async Task A_node_that_has_used_up_its_changes_can_still_renew()
    {
        var node = await _client.RegisterAsync();
        _budgets.Changes.Charge(Payer.Of(Actor.ForNode(node.Id)), 600);
        Assert.Equal((Code.RateLimited, Code.Ok), (await SendAsync(node, "set_task_exec", ("enabled", true)), await SendAsync(node, "renew_node")));
    }

    [Fact]
    public async Task One_burst_displaces_a_small_part_of_the_audit_trail()
    {
        await using var host = await ReplicaHost.StartAsync(limits: new() { AuditRecordsMax = 1_600, AuditBytesKept = 1_600 * 192 });
        var client = host.ClientAt(host.StoppedClock());
        var owner = await client.RegisterAsync();
        var net = await client.CreateAsync(owner, ("network_admin_token", Token));
        using var budgets = new Budgets(Slow with { CallerWorkBurst = 40_000, NodeMutationsPerSecond = 1 }, new FakeTimeProvider(), host.Replica);
        var steps = Enumerable.Range(0, 20)
            .Select(i => Fields("set_member_tags", ("network_id", net), ("target_node_id", owner.Id), ("tags", new[] { $"t{i}" })));
        var request = Fields("run_transaction", ("steps", steps), ("audit_reason", new string('r', 256)), ("admin_token", Token)).ToJsonString();

        for (var i = 0; i < 100 && await SendAsync(client.Handlers, request, Source with { BudgetsOfPort = budgets }) == Code.Ok;) i++;

        Assert.InRange(host.Replica.State.AuditCount, 20, 100);
    }

    [Fact]
    public void A_raised_limit_of_nodes_raises_the_limit_of_work()
    {
        var options = new WireOptions { EndPoint = new(System.Net.IPAddress.Loopback, 0), NodeMutationsPerSecond = 1_000, NodeMutationsBurst = int.MaxValue };
        Assert.Equal((3_885, int.MaxValue), options.GetWorkLimits());
    }

    private static async Task<Code?> SendAsync(RegistryHandlers handlers, string request, RequestSource source) =>
        Answer.TryParse((await handlers.HandleAsync(Encoding.UTF8.GetBytes(request), source)).Content, out var answer) ? answer.Code : null;

    private Task<Code?> SendAsync(string request) => SendAsync(_client.Handlers, request, Source);

    private Task<Code?> SendAsync(TestNode node, string type, params (string, object?)[] fields) =>
        SendAsync(Sign(node, _client.Payload(node, type, [("node_id", node.Id), .. fields])));

    private async Task<int> CreateWithInvitesAsync(TestNode owner)
    {
        var net = await _client.CreateAsync(owner, ("enterprise", true), ("join_rule", "invite"));
        var steps = Enumerable.Range(0, Invites).SelectMany(i => new[]
        {
            Fields("register_node", ("public_key", TestNode.NewKey().PublicKey.ToString())),
            Fields("invite_to_network", ("network_id", net), ("inviter_id", owner.Id), ("target_node_id", new { step = 2 * i })),
        });
        Ok(await _client.AdminAsync("run_transaction", ("steps", steps)));
        return net;
    }

    /// <summary>A clock whose pauses end only when the test moves it. With another fake clock, a pause also ends in real time.</summary>
    private sealed class ManualClock(DateTimeOffset now) : FakeTimeProvider(now), Replication.IRunningClock
    {
        private readonly ConcurrentQueue<TimeSpan> _timers = [];

        /// <summary>Checks that the task waits for a timer in the given range, and ends this timer.</summary>
        public async Task EndPauseAsync(Task task, TimeSpan min, TimeSpan max)
        {
            await Wait.UntilAsync(() => task.IsCompleted || _timers.Any(due => due >= min && due <= max), "the pause");
            Assert.False(task.IsCompleted);
            Advance(max);
            await task.WaitAsync(Wait.Limit);
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            _timers.Enqueue(dueTime);
            return timer;
        }
    }
}
