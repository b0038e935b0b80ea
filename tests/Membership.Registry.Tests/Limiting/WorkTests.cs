using System.Collections.Concurrent;
using System.Text;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Registry.Requests;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Throttling;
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
    private readonly WorkAccounts _accounts = new(perSecond: 1, burst: 100, new FakeTimeProvider());

    private RequestSource Source => RequestSource.InProcess with { Work = _accounts };

    public void Dispose() => _accounts.Dispose();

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
        _accounts.Follow(second.Replica);
        var rename = Fields("rename_network", ("network_id", net.Value), ("name", "busy"));
        var all = Fields("run_transaction", ("steps", Enumerable.Repeat(rename, 200)), ("admin_token", "first"));
        Assert.Equal(Code.Ok, await SendAsync(first.Handlers, all.ToJsonString(), RequestSource.InProcess));

        (await cluster.Client.SetNetworkAdminTokenAsync(net, Token)).Require();
        rename["admin_token"] = Token;
        Assert.Equal(Code.RateLimited, await SendAsync(second.Handlers, rename.ToJsonString(), Source));
    }

    [Fact]
    public async Task A_short_debt_delays_a_change_without_refusing_it()
    {
        var net = await _client.CreateAsync(await _client.RegisterAsync(), ("network_admin_token", Token));
        var time = new ManualClock(shared.Host.Time.GetUtcNow());
        using var accounts = new WorkAccounts(perSecond: 2, burst: 1, time);
        accounts.Charge(Actor.NetworkAdmin(new((ushort)net), version: 1), 2, TimeSpan.Zero);
        var request = Fields("revoke_join_key", ("network_id", net), ("key_id", 1), ("admin_token", Token)).ToJsonString();

        var sending = SendAsync(shared.Host.ClientAt(time).Handlers, request, Source with { Work = accounts });

        await time.EndPauseAsync(sending, TimeSpan.FromMilliseconds(500), TimeSpan.FromMilliseconds(500));
        Assert.Equal(Code.JoinKeyNotFound, await sending);
    }

    [Fact]
    public async Task The_refusal_of_a_large_transaction_takes_a_second()
    {
        var node = await _client.RegisterAsync();
        _accounts.Charge(Actor.ForNode(node.Id), 1_000, TimeSpan.Zero);
        var (steps, time) = (Enumerable.Repeat(Fields("renew_node", ("node_id", node.Id)), 750), new ManualClock(shared.Host.Time.GetUtcNow()));

        var refusal = SendAsync(shared.Host.ClientAt(time).Handlers, Sign(node, _client.Payload(node, "run_transaction", ("steps", steps))), Source);

        await time.EndPauseAsync(refusal, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1.2));
        Assert.Equal(Code.RateLimited, await refusal);
    }

    [Fact]
    public async Task A_delayed_refusal_keeps_neither_its_steps_nor_the_turn_of_its_caller()
    {
        await using var host = await ReplicaHost.StartAsync();
        var (client, time) = (host.Client(), new ManualClock(host.Time.GetUtcNow()));
        var net = await client.CreateAsync(await client.RegisterAsync(), ("network_admin_token", Token));
        var handlers = new RegistryHandlers(host.Replica, new(), host.Secret, time);
        using var accounts = new WorkAccounts(perSecond: 1, burst: 100, time);
        var source = Source with { Work = accounts };
        var steps = Enumerable.Repeat(Fields("rename_network", ("network_id", net), ("name", "busy")), 750);
        var json = Fields("run_transaction", ("steps", steps), ("admin_token", Token)).ToJsonString();
        Assert.Equal(Code.Ok, await SendAsync(handlers, json, source));

        var (refusal, step) = Begin();
        await Wait.UntilAsync(() => IsCollected(step), "the collection of the steps");
        (await accounts.TakeTurnAsync(Actor.NetworkAdmin(new((ushort)net), version: 1), CancellationToken.None).WaitAsync(Wait.Limit)).Turn.Release();

        Assert.False(refusal.IsCompleted);
        await Wait.UntilAsync(() => HasEndedAfterASecond(refusal), "the refusal");
        Assert.Equal(Code.RateLimited, (await refusal).Code);

        (Task<RegistryAnswer>, WeakReference) Begin()
        {
            var read = ReadRequest.Of(Encoding.UTF8.GetBytes(json), handlers.Parser);
            var first = new WeakReference(((MutationCommand)read.Request!.Command).Steps[0].Mutation);
            return (handlers.HandleAsync(read, source, position: null, CancellationToken.None).AsTask(), first);
        }

        bool HasEndedAfterASecond(Task task)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return task.IsCompleted;
        }

        static bool IsCollected(WeakReference reference)
        {
            GC.Collect();
            return !reference.IsAlive;
        }
    }

    [Fact]
    public async Task A_delayed_refusal_does_not_delay_the_next_mutation_of_its_connection()
    {
        await using var host = await ReplicaHost.StartAsync();
        var (client, time) = (host.Client(), new ManualClock(host.Time.GetUtcNow()));
        var node = await client.RegisterAsync();
        var handlers = new RegistryHandlers(host.Replica, new(), host.Secret, time);
        using var accounts = new WorkAccounts(perSecond: 1, burst: 100, time);
        accounts.Charge(Actor.ForNode(node.Id), 1_000, TimeSpan.Zero);
        var steps = Enumerable.Repeat(Fields("renew_node", ("node_id", node.Id)), 750);
        var read = ReadRequest.Of(Encoding.UTF8.GetBytes(Sign(node, client.Payload(node, "run_transaction", ("steps", steps)))), handlers.Parser);
        var position = new PipelinePosition(new(max: 1), earlier: 0, Task.CompletedTask);

        var refusal = handlers.HandleAsync(read, Source with { Work = accounts }, position, CancellationToken.None).AsTask();
        await position.Proposed.WaitAsync(Wait.Limit);

        Assert.False(refusal.IsCompleted);
        Assert.Equal(Code.RateLimited, (await time.RunUntilAsync(refusal, step: TimeSpan.FromSeconds(1))).Code);
    }

    [Fact]
    public void Refusals_are_quick_until_they_add_up()
    {
        var (time, node) = (new FakeTimeProvider(), Actor.ForNode(new(1)));
        using var accounts = new WorkAccounts(perSecond: 10, burst: 100, time);
        for (var i = 0; i < 300; i++, time.Advance(TimeSpan.FromMilliseconds(5))) Assert.Equal(TimeSpan.Zero, accounts.CountRefusal(node, parts: 2));
        Assert.Equal(TimeSpan.FromSeconds(1), accounts.CountRefusal(node, parts: 1_000));
        Assert.Equal(TimeSpan.Zero, accounts.CountRefusal(Actor.ForNode(new(2)), parts: 2));

        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(TimeSpan.Zero, accounts.CountRefusal(node, parts: 2));
    }

    [Fact]
    public void Simultaneous_small_refusals_are_spread_over_at_most_a_second()
    {
        using var accounts = new WorkAccounts(perSecond: 10, burst: 100, new FakeTimeProvider());
        for (var i = 0; i < 300; i++) Assert.Equal(Math.Min(4 * i, 1_000), accounts.CountRefusal(Actor.ForNode(new(1)), parts: 1).TotalMilliseconds, tolerance: 0.01);
    }

    [Theory]
    [InlineData(2, 0, 15)]
    [InlineData(600, 0, 1.1)]
    [InlineData(44, 3, 0.5)]
    public void Four_connections_get_few_refusals_a_second(int parts, int megabytes, double rateMax)
    {
        var (time, node) = (new FakeTimeProvider(), Actor.ForNode(new(1)));
        using var accounts = new WorkAccounts(perSecond: 10, burst: 100, time);
        accounts.CountRefusal(node, parts: 1_000);
        var (began, answers) = (time.GetUtcNow(), new PriorityQueue<int, DateTimeOffset>(Enumerable.Range(0, 4).Select(i => (i, time.GetUtcNow()))));
        for (var i = 0; i < 200 && answers.TryDequeue(out var connection, out var answered); i++)
        {
            time.SetUtcNow(answered);
            var wait = accounts.CountRefusal(node, parts, megabytes * 1_000_000);
            Assert.InRange(wait.TotalSeconds, 0, 4 + (2 * megabytes));
            answers.Enqueue(connection, answered + wait);
        }

        Assert.InRange(200 / (time.GetUtcNow() - began).TotalSeconds, 0, rateMax);
    }

    [Fact]
    public void A_debt_is_paid_with_time_and_is_at_most_one_burst_or_one_mutation()
    {
        var (time, node) = (new FakeTimeProvider(), Actor.ForNode(new(1)));
        using var accounts = new WorkAccounts(perSecond: 10, burst: 100, time);
        accounts.Charge(node, 1_000, age: TimeSpan.FromHours(1));
        Assert.Equal(TimeSpan.Zero, accounts.DebtOf(node));
        for (var i = 0; i < 100; i++) accounts.Charge(node, 50, TimeSpan.Zero);
        Assert.Equal(TimeSpan.FromSeconds(10), accounts.DebtOf(node));

        time.Advance(TimeSpan.FromSeconds(10));
        accounts.Charge(node, 1_000, TimeSpan.Zero);
        for (uint other = 2; other < 3_000; other++) accounts.Charge(Actor.ForNode(new(other)), 1, TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.FromSeconds(100), accounts.DebtOf(node));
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
