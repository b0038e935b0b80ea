using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>Transactions, conditions and dry runs through <see cref="IMembership"/>.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class TransactionTests(SharedReplica shared)
{
    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Later_steps_use_the_ids_and_the_token_of_earlier_ones(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var all = new Transaction();
        var (owner, guest) = (all.RegisterNode(TestNode.NewKey().PublicKey), all.RegisterNode(TestNode.NewKey().PublicKey));
        var network = all.CreateNetwork(new() { Creator = owner, Name = Entrance.NewName(), JoinRule = JoinRule.Token, JoinToken = "sesame" });
        all.JoinNetwork(guest, network, "sesame").AddMemberTags(network, guest, ["a", "b"]).RemoveMemberTags(network, guest, ["a"]);
        all.SetValue(network.Member(guest), "port", "80");

        var done = await at.Admin.RunTransactionAsync(all);

        var (id, node) = (done.Require().IdOf(network), done.Require().IdOf(guest));
        Assert.Equal(new NodeAddress(id, node), Assert.IsType<Membership.Client.Admission>(done.Require().Steps[3]).Address);
        Assert.Equal(["b"], (await at.Admin.GetMemberTagsAsync(id, node)).Require().Tags.ToArray());
        Assert.Equal(new(Scope.Of(id, node), "port", "80", done.Revision), (await at.Admin.GetValueAsync(Scope.Of(id, node), "port")).Require());
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_rejection_names_its_step_and_leaves_nothing(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (name, all) = (Entrance.NewName(), new Transaction());
        var owner = all.RegisterNode(TestNode.NewKey().PublicKey);
        all.SetMemberTags(all.CreateNetwork(new() { Creator = owner, Name = name, JoinRule = JoinRule.Open }), owner, ["Not A Tag"]);

        var rejected = Assert.IsType<Rejected<TransactionResult>>(await at.Admin.RunTransactionAsync(all));

        Assert.Equal((Code.TagInvalid, 2, null), (rejected.Code, rejected.Step, rejected.Condition));
        Assert.Contains("step 2", Assert.Throws<MembershipRequestException>(rejected.Require).Message, StringComparison.Ordinal);
        Assert.Null(await at.Admin.FindNetworkAsync(name));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Each_step_has_the_checks_of_its_command(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var ((own, owner), (hidden, _)) = (await at.CreateAsync(), await at.CreateAsync(JoinRule.Token, "sesame"));
        var first = new Transaction().AddMemberTags(own, owner.Id, ["a"]);
        var withKey = new Transaction();
        withKey.RegisterNode(new(new byte[PublicKey.Length]));

        Assert.Equal(Code.KeyInvalid, (await at.Admin.RunTransactionAsync(withKey)).Code);
        Assert.Equal(Code.ExprPolicyInvalid, (await at.Admin.RunTransactionAsync(new Transaction().SetExprPolicy(own, "{}"))).Code);
        Assert.Equal(Code.JoinTokenInvalid, (await at.As(owner).RunTransactionAsync(new Transaction().JoinNetwork(owner.Id, hidden, "guess"))).Code);
        Assert.Equal((await at.As(owner).DeleteNetworkAsync(hidden)).Code, (await at.As(owner).DryRunAsync(new Transaction().DeleteNetwork(hidden))).Code);
        Assert.Equal((await at.As(owner).DeleteNetworkAsync(hidden)).Code, (await at.As(owner).RunTransactionAsync(first.DeleteNetwork(hidden))).Code);
        Assert.Empty((await at.Admin.GetMemberTagsAsync(own, owner.Id)).Require().Tags);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Concurrent_conditional_changes_lose_no_tag(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        string[] tags = [.. Enumerable.Range(0, 8).Select(i => $"t{i}")];

        await Task.WhenAll(tags.Select(async tag =>
        {
            ClientOutcome<TransactionResult> outcome;
            do
            {
                var read = await at.Admin.GetMemberTagsAsync(network, owner.Id);
                outcome = await at.Admin.RunTransactionAsync(new Transaction()
                    .Require(Condition.Exists(network))
                    .Require(Condition.UnchangedSince(read.Revision, Scope.Of(network, owner.Id)))
                    .SetMemberTags(network, owner.Id, [.. read.Require().Tags, tag]));
            }
            while (outcome is Rejected<TransactionResult> { Code: Code.ConditionFailed, Condition: 1 });
            outcome.Require();
        }));

        Assert.Equal(tags, (await at.Admin.GetMemberTagsAsync(network, owner.Id)).Require().Tags.Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_dry_run_predicts_the_answer_and_the_events(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var ((network, _), guest) = (await at.CreateAsync(JoinRule.Token, "sesame"), await at.RegisterAsync());
        var join = new Transaction().JoinNetwork(guest.Id, network, "sesame");

        var tried = await at.As(guest).DryRunAsync(join);
        Assert.Equal((Code.NotAMember, tried.Revision), ((await at.Admin.GetMemberRoleAsync(network, guest.Id)).Code, shared.Host.Replica.State.Revision));
        var done = await at.As(guest).RunTransactionAsync(join);

        var real = (WatchedEvent)await at.Admin.WatchAsync(done.Revision).FirstAsync();
        var predicted = Assert.Single(tried.Require().Events);
        Assert.Equal(done.Require().Steps.ToArray(), tried.Require().Steps.ToArray());
        Assert.Equal((real.Action, real.Actor), (predicted.Action, predicted.Actor));
        Assert.Equal(real.Attributes, predicted.Attributes);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Dry_runs_cannot_guess_join_tokens_faster_than_joins(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var ((network, _), guest) = (await at.CreateAsync(JoinRule.Token, "sesame"), await at.RegisterAsync());
        var guess = new Transaction().JoinNetwork(guest.Id, network, "guess");

        // An embedded client has the clock of its handlers. A remote one pauses for the second that the refusal states.
        var clock = new AttemptClock(attempts: 1) { Pause = TimeSpan.FromMilliseconds(way == Way.Remote ? 1_000 : 50) };
        clock.AdjustTime(shared.Host.Time.GetUtcNow());
        var handlers = shared.Host.ClientAt(clock).Handlers;
        await using var server = new RegistryServer(handlers, new() { EndPoint = Endpoint.TestServer.Loopback });
        await server.StartAsync();
        var options = Clients.Options() with { Replicas = [new("127.0.0.1", server.EndPoint.Port)] };
        await using var remote = clock.Connect(options, ClientIdentity.Node(guest.Id, guest.Key));
        var guesser = way == Way.Remote ? remote : handlers.CreateClient().As(Actor.ForNode(guest.Id));

        for (var i = 0; i < 10; i++) Assert.Equal(Code.JoinTokenInvalid, (await guesser.DryRunAsync(guess)).Code);
        Assert.Equal(Code.RateLimited, (await clock.RunOutAsync(guesser.DryRunAsync(guess))).Code);

        Assert.Equal(Code.NotAMember, (await at.Admin.GetMemberRoleAsync(network, guest.Id)).Code);
    }

    [Fact]
    public async Task A_remote_node_cannot_send_more_steps_than_its_burst()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Remote);
        var (node, all) = (await at.RegisterAsync(), new Transaction());
        while (all.Count < 1000) all.SetTaskExec(node.Id, all.Count % 2 == 0);

        var rejected = Assert.IsType<Rejected<TransactionResult>>(await at.As(node).RunTransactionAsync(all));

        Assert.Equal((Code.InvalidArgument, "steps"), (rejected.Code, rejected.Field));
        Assert.Equal(1000, (await at.Admin.RunTransactionAsync(all)).Require().Steps.Length);
        Assert.Throws<InvalidOperationException>(() => all.SetTaskExec(node.Id, true));
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task An_idempotency_key_gives_the_first_outcome_to_another_client(Way way)
    {
        await using var one = await Entrance.OpenAsync(shared.Host, way);
        await using var other = await Entrance.OpenAsync(shared.Host, way == Way.Remote ? Way.Embedded : Way.Remote);
        var ((network, _), guest, key) = (await one.CreateAsync(JoinRule.Token, "sesame"), await one.RegisterAsync(), Entrance.NewName());

        var first = await one.As(guest).WithIdempotencyKey(key).JoinNetworkAsync(guest.Id, network, "sesame");
        var second = await other.As(guest).WithIdempotencyKey(key).JoinNetworkAsync(guest.Id, network, "sesame");

        Assert.Equal((first.Require(), first.Revision), (second.Require(), second.Revision));
        Assert.Equal(Code.RequestIdReused, (await other.As(guest).WithIdempotencyKey(key).LeaveNetworkAsync(guest.Id, network)).Code);
        Assert.Equal(Code.Ok, (await other.Admin.WithIdempotencyKey(key).LeaveNetworkAsync(guest.Id, network)).Code);
    }
}
