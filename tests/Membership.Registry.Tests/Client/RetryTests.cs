using Membership.Client;
using Membership.Protocol.Requests;

namespace Membership.Registry.Tests.Client;

/// <summary>Retries of the client, and their outcomes.</summary>
public sealed class RetryTests
{
    private const string Target = "\"network_id\":7,\"target_node_id\":5";

    private static readonly ClientIdentity Alice = ClientIdentity.Node(Clients.Alice, Clients.Key);

    private readonly AttemptClock _clock = new(attempts: 3);

    [Fact]
    public async Task Broken_connection_leads_to_a_retry_with_the_same_bytes()
    {
        await using var replica = ScriptedReplica.Start(r => r.Connection <= 2 ? ScriptedReplica.Close : r.Ok(Target));
        await using var client = Clients.Signing(replica);
        var outcome = await client.KickMemberAsync(Clients.Ops, new(5));
        var done = Assert.IsType<Done<TargetOfNetwork>>(outcome);
        Assert.Equal((7ul, new TargetOfNetwork(Clients.Ops, new(5))), (done.Revision, done.Answer));
        Assert.Equal(3, replica.Requests.Count);
        Assert.Single(replica.Requests.Select(r => r.Text).Distinct());
        Assert.Equal(replica.Requests[0].Id, outcome.RequestId.ToString());
    }

    [Theory]
    [InlineData(Code.NotLeader)]
    [InlineData(Code.Unavailable)]
    [InlineData(Code.Overloaded)]
    [InlineData(Code.OutcomeUnknown)]
    public async Task Another_replica_gets_the_same_bytes(Code code)
    {
        var asked = 0;
        string Answer(ScriptedRequest r) => Interlocked.Increment(ref asked) == 1 ? ScriptedRequest.Error(code) : r.Ok(Target);
        await using var one = ScriptedReplica.Start(Answer);
        await using var other = ScriptedReplica.Start(Answer);
        await using var client = Clients.Admin(one, other);
        var outcome = await client.KickMemberAsync(Clients.Ops, new(5));
        Assert.Equal(Code.Ok, outcome.Code);
        Assert.Equal(Assert.Single(one.Requests).Text, Assert.Single(other.Requests).Text);
    }

    // The first connection stands for a replica that is cut off, behind a TCP load balancer.
    [Theory]
    [InlineData(Code.Unavailable)]
    [InlineData(Code.OutcomeUnknown)]
    public async Task A_client_with_one_address_reconnects_once_its_connection_is_five_seconds_old(Code code)
    {
        var clock = new ShiftedTime();
        await using var balancer = ScriptedReplica.Start(r =>
        {
            if (r.Connection > 1) return r.Ok(Target);
            clock.Advance(TimeSpan.FromSeconds(3));
            return ScriptedRequest.Error(code);
        });
        await using var client = new MembershipClient(Clients.Options(balancer) with { TimeProvider = clock }, Alice);

        var outcome = await client.KickMemberAsync(Clients.Ops, new(5));

        Assert.Equal((Code.Ok, 2), (outcome.Code, balancer.ConnectionCount));
    }

    // A lagging replica holds back a stale read only on the connection that has carried the write.
    [Theory]
    [InlineData(true, Consistency.Stale, 1)]
    [InlineData(true, Consistency.Linearizable, 2)]
    [InlineData(false, Consistency.Stale, 2)]
    public async Task A_stale_read_stays_on_the_connection_of_an_earlier_write(bool writes, Consistency consistency, int connections)
    {
        var clock = new ShiftedTime();
        var reads = 0;
        await using var lagging = ScriptedReplica.Start(r =>
        {
            if (r.Type == "kick_member") return r.Ok(Target);
            clock.Advance(TimeSpan.FromSeconds(6));
            return ScriptedRequest.Error(Interlocked.Increment(ref reads) == 1 ? Code.Unavailable : Code.NodeNotFound);
        });
        await using var client = new MembershipClient(Clients.Options(lagging) with { TimeProvider = clock }, Alice);
        if (writes) (await client.KickMemberAsync(Clients.Ops, new(5))).Require();

        var outcome = await client.GetNodeAsync(new(5), new() { Consistency = consistency });

        Assert.Equal((Code.NodeNotFound, connections), (outcome.Code, lagging.ConnectionCount));
    }

    [Fact]
    public async Task An_unavailable_replica_does_not_cost_a_connection_per_attempt()
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedRequest.Error(Code.Unavailable));
        await using var client = _clock.Connect(Clients.Options(replica));

        var outcome = await _clock.RunOutAsync(client.KickMemberAsync(Clients.Ops, new(5)));

        Assert.Equal((Code.Unavailable, 3, 1), (outcome.Code, replica.Requests.Count, replica.ConnectionCount));
    }

    [Fact]
    public async Task Rate_limited_client_waits_and_stays_with_its_replica()
    {
        var asked = 0;
        string Answer(ScriptedRequest r) => Interlocked.Increment(ref asked) > 3 ? r.Ok(Target) : ScriptedRequest.Error(Code.RateLimited);
        await using var one = ScriptedReplica.Start(Answer);
        await using var other = ScriptedReplica.Start(Answer);
        await using var client = Clients.Signing(one, other);
        Assert.Equal(Code.Ok, (await client.KickMemberAsync(Clients.Ops, new(5))).Code);
        Assert.Equal([0, 4], new[] { one.Requests.Count, other.Requests.Count }.Order());
    }

    [Theory]
    [InlineData(Code.NotLeader)]
    [InlineData(Code.Unavailable)]
    [InlineData(Code.Overloaded)]
    [InlineData(Code.RateLimited)]
    public async Task Lasting_unavailability_is_a_retryable_rejection(Code code)
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedRequest.Error(code));
        // The limit ends a pause. If it ended an attempt, the outcome would be unknown.
        var clock = new AttemptClock(attempts: 1);
        await using var client = clock.Connect(Clients.Options(replica));

        var rejected = Assert.IsType<Rejected<TargetOfNetwork>>(await clock.RunOutAsync(client.KickMemberAsync(Clients.Ops, new(5))));
        Assert.Equal((code, true), (rejected.Code, rejected.MayRetry));
        Assert.Single(replica.Requests);
    }

    [Fact]
    public async Task Closed_port_means_that_nothing_happened()
    {
        var gone = ScriptedReplica.Start(_ => ScriptedReplica.Close);
        var options = Clients.Options(gone);
        await gone.DisposeAsync();
        await using var client = _clock.Connect(options);
        var rejected = Assert.IsType<Rejected<TargetOfNetwork>>(await _clock.RunOutAsync(client.KickMemberAsync(Clients.Ops, new(5))));
        Assert.Equal((Code.Unavailable, true), (rejected.Code, rejected.MayRetry));
    }

    [Fact]
    public async Task Sent_request_without_an_answer_is_unknown()
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedReplica.Close);
        await using var client = _clock.Connect(Clients.Options(replica), Alice);
        var unknown = Assert.IsType<Unknown<TargetOfNetwork>>(await _clock.RunOutAsync(client.KickMemberAsync(Clients.Ops, new(5))));
        Assert.Equal(replica.Requests[0].Id, unknown.RequestId.ToString());
        var thrown = Assert.Throws<MembershipRequestException>(() => unknown.Require());
        Assert.Equal((Code.OutcomeUnknown, false, unknown.RequestId), (thrown.Code, thrown.MayRetry, thrown.RequestId));
    }

    [Theory]
    [InlineData(Code.RequestExpired)]
    [InlineData(Code.RequestSettled)]
    [InlineData(Code.UnknownSigner)]
    [InlineData(Code.StaleCredential)]
    [InlineData(Code.TooManyUnsettled)]
    [InlineData(Code.ReadOnly)]
    public async Task Error_of_a_later_attempt_does_not_decide_an_earlier_one(Code code)
    {
        await using var replica = ScriptedReplica.Start(r => r.Connection == 1 ? ScriptedReplica.Close : ScriptedRequest.Error(code));
        await using var client = Clients.Signing(replica);
        Assert.IsType<Unknown<TargetOfNetwork>>(await client.KickMemberAsync(Clients.Ops, new(5)));
        Assert.Equal(2, replica.Requests.Count);
    }

    [Fact]
    public async Task Overload_after_a_lost_answer_is_unknown()
    {
        await using var replica = ScriptedReplica.Start(
            r => r.Connection == 1 ? ScriptedReplica.Close : ScriptedRequest.Error(Code.Overloaded));
        await using var client = _clock.Connect(Clients.Options(replica), Alice);
        Assert.IsType<Unknown<TargetOfNetwork>>(await _clock.RunOutAsync(client.KickMemberAsync(Clients.Ops, new(5))));
    }

    [Theory]
    [InlineData(Code.RequestExpired)]
    [InlineData(Code.StaleCredential)]
    [InlineData(Code.NameTaken)]
    public async Task Error_of_the_first_attempt_is_a_rejection(Code code)
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedRequest.Error(code));
        await using var client = Clients.Signing(replica);
        var rejected = Assert.IsType<Rejected<NetworkName>>(await client.RenameNetworkAsync(Clients.Ops, "dev"));
        Assert.Equal((code, false), (rejected.Code, rejected.MayRetry));
        Assert.Single(replica.Requests);
    }

    [Fact]
    public async Task Stored_rejection_after_a_lost_answer_is_the_outcome()
    {
        await using var replica = ScriptedReplica.Start(
            r => r.Connection == 1 ? ScriptedReplica.Close : ScriptedRequest.Error(Code.NameTaken));
        await using var client = Clients.Signing(replica);
        Assert.Equal(Code.NameTaken, Assert.IsType<Rejected<NetworkName>>(await client.RenameNetworkAsync(Clients.Ops, "dev")).Code);
    }

    [Fact]
    public async Task Rejection_names_the_invalid_field_or_a_new_code()
    {
        await using var replica = ScriptedReplica.Start(r => r.Type == "rename_network"
            ? ScriptedRequest.Error(Code.InvalidArgument, ",\"field\":\"name\"")
            : """{"type":"error","error":"new","code":"brand_new"}""");
        await using var client = Clients.Signing(replica);
        var named = Assert.IsType<Rejected<NetworkName>>(await client.RenameNetworkAsync(Clients.Ops, "dev"));
        Assert.Equal((Code.InvalidArgument, "name"), (named.Code, named.Field));
        var newer = Assert.IsType<Rejected<NetworkId>>(await client.DeleteNetworkAsync(Clients.Ops));
        Assert.Equal((null, "brand_new", false), (newer.Code, newer.CodeName, newer.MayRetry));
    }

    [Fact]
    public async Task Silent_replica_is_replaced_by_another()
    {
        var asked = 0;
        string Answer(ScriptedRequest r) => Interlocked.Increment(ref asked) == 1 ? ScriptedReplica.Silence : r.Ok(Target);
        await using var one = ScriptedReplica.Start(Answer);
        await using var other = ScriptedReplica.Start(Answer);
        var time = new FakeTimeProvider();
        var options = Clients.Options(one, other) with { AnswerLimit = TimeSpan.FromSeconds(1), TimeProvider = time };
        await using var client = new MembershipClient(options, ClientIdentity.AdminToken("secret"));
        var kicking = client.KickMemberAsync(Clients.Ops, new(5));
        await Wait.UntilAsync(() => Volatile.Read(ref asked) == 1, "the first attempt");
        time.Advance(options.AnswerLimit);
        Assert.Equal(Code.Ok, (await kicking.WaitAsync(Wait.Limit)).Code);
        Assert.Equal(Assert.Single(one.Requests).Text, Assert.Single(other.Requests).Text);
    }

    [Fact]
    public async Task Large_request_gets_more_time()
    {
        var (time, limit) = (new FakeTimeProvider(), TimeSpan.FromMilliseconds(1));
        await using var replica = ScriptedReplica.Start(r =>
        {
            time.Advance(100 * limit);
            return r.Ok("\"network_id\":7,\"count\":9000");
        });
        var options = Clients.Options(replica) with { AnswerLimit = limit, RequestLimit = limit, TimeProvider = time };
        await using var client = new MembershipClient(options, ClientIdentity.AdminToken("secret"));
        var roles = Enumerable.Range(0, 9_000).Select(i => new PreAssignment($"{i:d200}", Role.Member)).ToArray();
        Assert.Equal(Code.Ok, (await client.SetRbacPreassignmentsAsync(Clients.Ops, roles).WaitAsync(Wait.Limit)).Code);
        Assert.Equal(["status", "set_rbac_preassignments"], replica.Requests.Select(request => request.Type));
    }

    [Fact]
    public async Task Wrong_answer_breaks_the_connection()
    {
        await using var replica = ScriptedReplica.Start(r => r.Connection == 1 ? """{"type":"promote_member_ok","revision":6}""" : r.Ok(Target));
        await using var client = Clients.Signing(replica);
        Assert.Equal(7ul, Assert.IsType<Done<TargetOfNetwork>>(await client.KickMemberAsync(Clients.Ops, new(5))).Revision);
        Assert.Equal((2, 2), (replica.ConnectionCount, replica.Requests.Count));
    }

    [Fact]
    public async Task Signed_request_is_not_repeated_after_its_signature_has_expired()
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedReplica.Close);
        await using var client = _clock.Connect(Clients.Options(replica) with { RequestLimit = TimeSpan.FromHours(5) }, Alice);

        var unknown = await _clock.RunOutAsync(client.KickMemberAsync(Clients.Ops, new(5)));
        Assert.IsType<Unknown<TargetOfNetwork>>(unknown);
        Assert.Single(replica.Requests.Select(r => r.Text).Distinct());
    }

    [Fact]
    public async Task Query_is_signed_again_and_never_unknown()
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedReplica.Close);
        await using var client = _clock.Connect(Clients.Options(replica), Alice);
        var rejected = Assert.IsType<Rejected<MemberRole>>(await _clock.RunOutAsync(client.GetMemberRoleAsync(Clients.Ops, new(5))));
        Assert.Equal(Code.Unavailable, rejected.Code);
        Assert.All(replica.Requests, r => Assert.Null(r.Id));
        Assert.True(replica.Requests.Count > 1);
    }

    [Fact]
    public async Task Caller_can_cancel_a_request()
    {
        using var cancel = new CancellationTokenSource();
        await using var replica = ScriptedReplica.Start(_ =>
        {
            cancel.Cancel();
            return ScriptedReplica.Silence;
        });
        await using var client = Clients.Signing(replica);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.KickMemberAsync(Clients.Ops, new(5), cancel.Token));
    }

    [Fact]
    public async Task Open_request_of_a_disposed_client_is_unknown()
    {
        var isThere = new TaskCompletionSource();
        await using var replica = ScriptedReplica.Start(_ =>
        {
            isThere.TrySetResult();
            return ScriptedReplica.Silence;
        });
        var client = Clients.Signing(replica);
        var underWay = client.KickMemberAsync(Clients.Ops, new(5));
        await isThere.Task.WaitAsync(Wait.Limit);
        await client.DisposeAsync();
        Assert.IsType<Unknown<TargetOfNetwork>>(await underWay);
    }

    [Theory]
    [InlineData("far", Code.Ok)]
    [InlineData("misspelt", Code.ReplicaNotFound)]
    public async Task Removal_whose_answer_was_lost_succeeds_only_for_a_listed_reader(string id, Code expected)
    {
        const string Reader = """{"replica":"far","raft_address":"far:1","peer_address":"far:1","role":"reader","reader":true,"health":[]}""";
        var removals = 0;
        await using var replica = ScriptedReplica.Start(r => r.Type switch
        {
            "cluster_status" => r.Ok($"\"replicas\":[{Reader}]"),
            "status" => ScriptedRequest.Error(Code.AdminRequired),
            _ => ++removals == 1 ? ScriptedReplica.Close : ScriptedRequest.Error(Code.ReplicaNotFound),
        });
        await using var client = Clients.Admin(replica);
        Assert.Equal((expected, 2), ((await client.RemoveReplicaAsync(id)).Code, removals));
    }

    [Fact]
    public async Task Disposed_client_accepts_no_requests()
    {
        await using var replica = ScriptedReplica.Start(r => r.Ok(Target));
        var client = Clients.Signing(replica);
        var view = client.As(ClientIdentity.AdminToken("secret"));
        await view.DisposeAsync();
        Assert.Equal(Code.Ok, (await client.KickMemberAsync(Clients.Ops, new(5))).Code);
        await client.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => view.KickMemberAsync(Clients.Ops, new(5)));
    }
}
