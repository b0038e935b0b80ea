using System.Collections.Immutable;
using Membership.Audit;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;
using Membership.Registry.Tests.Golden;

namespace Membership.Registry.Tests.Client;

/// <summary>Each method of the client sends a request that a replica can parse, and can read the replica's answer.</summary>
public sealed class CommandTests
{
    private static readonly NodeId Bob = new(5);
    private static readonly RuleSet Rules = new(3, new("24h", 86_400_000_000_000), 1, 2, PruneBy.Age, FillHow.Random, new("1h", 3_600_000_000_000));

    private static readonly StatusAnswer Status = new()
    {
        Cluster = "alpha",
        Replica = "a",
        Leader = null,
        Term = 2,
        CommitIndex = 3,
        AppliedIndex = 4,
        Revision = 5,
        Digest = "00ff",
        LagMs = 6,
        Version = 1,
    };

    [Fact]
    public async Task Every_command_has_a_method_and_a_valid_request()
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedRequest.Error(Code.NameTaken));
        await using var client = Clients.Signing(replica);
        foreach (var exchange in await StoryRecording.InProcessAsync())
        {
            // Only the new key can sign a registration.
            if (exchange.Request.Type == "register_node") continue;
            foreach (var caller in new[] { client, client.WithAuditReason("größe") })
            {
                if (exchange.Step is "list_nodes.machine" || exchange.Request.Type is "watch" or "watch_peers")
                    await Assert.ThrowsAsync<MembershipRequestException>(() => exchange.Call(caller));
                else
                    await exchange.Call(caller);
            }
        }

        // The story lacks these forms.
        _ = await client.TransferLeadershipAsync();
        _ = await client.FindValueAsync("host", "gate", Clients.Ops);
        _ = await client.RunTransactionAsync(new Transaction().RotateNodeKey(Clients.Alice, Clients.Key));
        _ = await client.DryRunAsync(new Transaction().Require(Condition.Absent(Clients.Ops, "host")).DeleteNetwork(Clients.Ops));
        _ = await client.As(ClientIdentity.NewKey(Clients.Key)).RegisterNodeAsync(Clients.Key.PublicKey);
        Assert.Equal(RequestParser.Types.Order(), replica.Requests.Select(r => r.Type).Distinct().Order());
        var parsed = replica.Requests.Select(r => r.Read()).ToList();
        Assert.All(parsed.Where(r => r.Command is MutationCommand { IsDryRun: false }), r => Assert.NotNull(r.RequestId));
        Assert.All(parsed.Where(r => r.Command is Query), r => Assert.Null(r.RequestId));
        Assert.All(replica.Requests, r => Assert.True(r.Read().Claims!.Envelope.Verify(SigningKeyOf(r))));
        Assert.All(parsed, r => Assert.Equal("alpha", r.Claims!.Cluster));
    }

    [Fact]
    public async Task Token_is_sent_and_never_shown()
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedRequest.Error(Code.NameTaken));
        foreach (var identity in new[] { ClientIdentity.AdminToken("sesame"), ClientIdentity.NetworkAdminToken("sesame") })
        {
            await using var client = new MembershipClient(Clients.Options(replica), identity);
            _ = await client.RenameNetworkAsync(Clients.Ops, "dev");
            _ = await client.GetNetworkAsync(Clients.Ops);
            Assert.DoesNotContain("sesame", identity.ToString(), StringComparison.Ordinal);
        }

        Assert.All(replica.Requests, r => Assert.Equal("sesame", r.Read().AdminToken));
    }

    [Fact]
    public async Task Anonymous_client_and_new_key_send_queries_without_a_credential()
    {
        await using var replica = ScriptedReplica.Start(_ => ScriptedRequest.Error(Code.NetworkNotFound));
        foreach (var identity in new[] { ClientIdentity.Anonymous, ClientIdentity.NewKey(Clients.Key) })
        {
            await using var client = new MembershipClient(Clients.Options(replica), identity);
            Assert.Equal(Code.NetworkNotFound, (await client.GetNetworkAsync(Clients.Ops)).Code);
        }

        Assert.All(replica.Requests.Select(r => r.Read()), r => Assert.Equal((null, null), (r.AdminToken, r.Claims)));
    }

    [Fact]
    public async Task Key_rotation_proves_the_new_key()
    {
        await using var replica = ScriptedReplica.Start(r => r.Ok("\"node_id\":1001,\"key_version\":2"));
        await using var client = Clients.Signing(replica);
        using var next = NodeKey.FromSeed(Enumerable.Repeat((byte)9, 32).ToArray());
        Assert.Equal(new(Clients.Alice, 2), (await client.RotateNodeKeyAsync(Clients.Alice, next)).Require());
        var sent = Assert.Single(replica.Requests);
        Assert.Equal(next.PublicKey.ToString(), sent.Word("public_key"));
        Assert.True(SignedText.Verify(
            next.PublicKey, SignedText.RotateNodeKey("alpha", Clients.Alice, next.PublicKey.ToString()), sent.Word("new_key_proof")!));
    }

    [Fact]
    public async Task Documents_are_sent_and_returned_unchanged()
    {
        const string Document = """{ "version": 1,  "rules":["ü"] }""";
        await using var replica = ScriptedReplica.Start(r => r.Type == "get_expr_policy"
            ? r.Ok($"\"network_id\":7,\"expr_policy\":{Document}")
            : r.Ok("\"network_id\":7,\"name\":\"ops\",\"enterprise\":true,\"managed\":true"));
        await using var client = Clients.Admin(replica);
        _ = await client.CreateNetworkAsync(new() { Creator = Clients.Alice, Name = "ops", Rules = Rules, ExprPolicy = Document });
        var mutation = Assert.IsType<CreateNetwork>(Assert.IsType<MutationCommand>(replica.Requests[0].Read().Command).Mutation);
        Assert.Equal(Code.Ok, mutation.Verdict);
        Assert.Equal(Rules, mutation.Rules);
        Assert.Equal(Document, System.Text.Encoding.UTF8.GetString(mutation.ExprPolicy.Span));
        Assert.Equal(Document, (await client.GetExprPolicyAsync(Clients.Ops)).Require().Document);
        _ = await client.SetExprPolicyAsync(Clients.Ops, "no JSON");
        Assert.Equal(Code.ExprPolicyInvalid, Assert.IsType<SetExprPolicy>(Assert.IsType<MutationCommand>(replica.Requests[2].Read().Command).Mutation).Verdict);
    }

    [Fact]
    public async Task Client_reads_the_answers_of_the_protocol()
    {
        await using var replica = ScriptedReplica.Start(Answer);
        await using var client = Clients.Admin(replica);
        var network = (await client.GetNetworkAsync(Clients.Ops)).Require();
        Assert.Equal((Clients.Ops, "ops", JoinRule.Invite, true), (network.Network, network.Name, network.JoinRule, network.Enterprise));
        Assert.Equal((3u, 9u, "d"), (network.Members, network.MaxMembers, network.Description));
        Assert.Equal((Rules, true, DateTimeOffset.FromUnixTimeSeconds(1)), (network.Rules, network.HasExprPolicy, network.CreatedAt));
        var policy = (await client.GetNetworkPolicyAsync(Clients.Ops)).Require();
        Assert.Equal(new(Clients.Ops, new(9, [22, 443], "d")), policy);
        var node = (await client.GetNodeAsync(Bob)).Require();
        Assert.Equal((Bob, Clients.Key.PublicKey, 2u, "x"), (node.Node, node.PublicKey, node.KeyVersion, node.ExternalId));
        Assert.Equal(Clients.Ops, Assert.Single(node.Networks));
        var status = (await client.GetStatusAsync()).Require();
        Assert.Equal(Status, status);
        var record = Assert.Single((await client.GetAuditAsync()).Require().Records);
        Assert.Equal(
            (1ul, 2ul, 3L, "node:5", "owner", "network.joined"), (record.Number, record.Revision, record.Time, record.Actor, record.ActorRole, record.Action));
        Assert.Equal((7ul, true), (record.Attributes["network_id"], record.Attributes["flag"]));
        Assert.Equal(new object[] { 1ul, 2ul }, Assert.IsType<ImmutableArray<object>>(record.Attributes["list"]));
        Assert.Equal("ff01", Convert.ToHexStringLower(record.Hash.Span));
    }

    [Fact]
    public async Task Success_without_its_fields_is_an_error()
    {
        await using var replica = ScriptedReplica.Start(r => r.Ok());
        await using var client = Clients.Admin(replica);
        await Assert.ThrowsAsync<InvalidDataException>(() => client.DeleteNetworkAsync(Clients.Ops));
    }

    [Fact]
    public async Task Lists_are_read_page_by_page()
    {
        await using var replica = ScriptedReplica.Start(r => (r.Type, r.Fields.TryGetProperty("after", out var after) ? after.GetRawText() : null) switch
        {
            ("poll_invites", null) => r.Ok("""
                "invites":[{"network_id":1,"inviter_id":2,"timestamp":3}],"next":1
                """),
            ("poll_invites", "1") => r.Ok("""
                "invites":[{"network_id":4,"inviter_id":5,"timestamp":6}]
                """),
            ("get_member_tags", null) => r.Ok("""
                "network_id":7,"members":{"9":["a","b"]},"next":"x"
                """),
            ("get_member_tags", "\"x\"") => r.Ok("""
                "network_id":7,"members":{}
                """),
            _ => ScriptedRequest.Error(Code.RoleRequired),
        });
        await using var client = Clients.Signing(replica);
        var invites = await Collect(client.EnumerateReceivedInvitesAsync(Clients.Alice));
        Assert.Equal(
            [new(new(1), new(2), DateTimeOffset.FromUnixTimeSeconds(3)), new(new(4), new(5), DateTimeOffset.FromUnixTimeSeconds(6))], invites);
        var tags = Assert.Single(await Collect(client.EnumerateMemberTagsAsync(Clients.Ops)));
        Assert.Equal((new NodeId(9), "a,b"), (tags.Target, string.Join(',', tags.Tags)));
        var thrown = await Assert.ThrowsAsync<MembershipRequestException>(() => Collect(client.EnumerateInvitesAsync(Clients.Ops)));
        Assert.Equal(Code.RoleRequired, thrown.Code);
        Assert.All(replica.Requests, r => Assert.Equal(ListOptions.LimitMax, r.Fields.GetProperty("limit").GetInt32()));
    }

    private static PublicKey SigningKeyOf(ScriptedRequest request)
    {
        var signer = new NodeId(request.Fields.GetProperty("signer").GetUInt32());
        if (signer.IsNobody) return PublicKey.Parse(request.Word("public_key")!);
        return signer == Clients.Alice ? Clients.Key.PublicKey : CommandStory.KeyOf(signer);
    }

    private static string Answer(ScriptedRequest sent)
    {
        var request = sent.Read();
        using var answer = new AnswerWriter();
        switch (request.Command)
        {
            case GetNetwork:
                NetworkCommands.GetNetwork.Write(answer, request, 1, new(new(Clients.Ops, "ops", JoinRule.Invite, true, 1999, 3, new(9, [], "d"), Rules, true)));
                break;
            case GetNetworkPolicy:
                NetworkCommands.GetNetworkPolicy.Write(answer, request, 1, new(new(9, [22, 443], "d")), Clients.Ops);
                break;
            case GetNode:
                NodeCommands.GetNode.Write(answer, request, 1, new(new(Bob, Clients.Key.PublicKey, 2, true, 1000, [Clients.Ops], "x")));
                break;
            case GetStatus:
                answer.WriteStatus(request, Status);
                break;
            case GetAudit:
                HistoryCommands.GetAudit.Write(answer, request, 1, new(new([Record()], null, 2)));
                break;
        }

        return System.Text.Encoding.UTF8.GetString(answer.Json.Span);
    }

    private static AuditEntry Record() => new()
    {
        Number = 1,
        Revision = 2,
        Time = 3,
        Actor = "node:5",
        ActorRole = "owner",
        RequestId = new(1, 2),
        Action = "network.joined",
        Attributes = new Dictionary<string, object> { ["network_id"] = 7ul, ["flag"] = true, ["list"] = new[] { 1ul, 2ul } },
        PreviousHash = ReadOnlyMemory<byte>.Empty,
        Hash = new byte[] { 0xff, 1 },
    };

    private static async Task<IReadOnlyList<T>> Collect<T>(IAsyncEnumerable<T> items)
    {
        var all = new List<T>();
        await foreach (var item in items) all.Add(item);
        return all;
    }
}
