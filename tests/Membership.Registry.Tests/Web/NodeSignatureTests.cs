using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Testing;
using Membership.Web.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using static Membership.Registry.Tests.Web.SignedService;

namespace Membership.Registry.Tests.Web;

/// <summary>The scheme for requests that a node signs, the requirement of a membership, and problem details.</summary>
public sealed class NodeSignatureTests
{
    private const string Invalid = "401 signature_invalid";
    private const string Replay = "401 request_id_reused";
    private const string Unknown = "401 unknown_signer";

    [Fact]
    public void The_Ed25519_example_of_RFC_9421_verifies()
    {
        // The request, the key and the signature of appendix B.2.6.
        var request = new DefaultHttpContext().Request;
        (request.Method, request.Scheme, request.Host, request.Path, request.QueryString) = ("POST", "https", new("example.com"), "/foo", new("?param=Value&Pet=dog"));
        (request.Headers.Date, request.ContentType, request.ContentLength) = ("Tue, 20 Apr 2021 02:07:55 GMT", "application/json", 18);
        request.Headers["Signature-Input"] = """sig-b26=("date" "@method" "@path" "@authority" "content-type" "content-length");created=1618884473;""" + "keyid=\"test-key-ed25519\"";
        request.Headers["Signature"] = "sig-b26=:wqcAqbmYJ2ji2glfAMaRy4gruYYnx2nEFN2HN6jrnDnQCK1u02Gb04v9EDgwUPiu4A0w6vuQv5lIp5WPpBKRCw==:";
        var (key, signature) = (PublicKey.Parse("JrQLj5P/89iXES9+vFgrIy29clF9CC/oPPsw3c5D0bs="), Assert.Single(MessageSignature.ReadAll(request)));

        Assert.True(Ed25519.Verify(key, signature.BaseOf(request), signature.Bytes));
        request.Path = "/bar";
        Assert.False(Ed25519.Verify(key, signature.BaseOf(request), signature.Bytes));
    }

    [FactNeeding("npm", "node")]
    [Trait("Category", "Slow")]
    public async Task A_request_that_a_library_from_npm_has_signed_is_accepted_once()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader, _ => { });
        var seed = new byte[NodeKey.SeedBytes];
        using var key = NodeKey.Create(seed);
        await AdmitAsync(cluster, (await cluster.Client.RegisterNodeAsync(key.PublicKey)).Require().Node);
        var folder = Directory.CreateTempSubdirectory("membership-npm-");
        try
        {
            foreach (var file in new DirectoryInfo(Path.Combine(SourceTree.Root, "tests/Membership.Registry.Tests/Web/NpmSigner")).GetFiles())
                file.CopyTo(Path.Combine(folder.FullName, file.Name));
            await RunAsync("npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts", "--prefer-offline");
            var answers = await RunAsync("node", "send.mjs", $"{service.Address}echo/a%20b?c=d%2Fe", Convert.ToHexString(seed));
            Assert.Equal("signature_invalid\n1:one\nrequest_id_reused\n1:two\n", answers);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        async Task<string> RunAsync(string program, params string[] arguments)
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { WorkingDirectory = folder.FullName, RedirectStandardOutput = true, RedirectStandardError = true })!;
            var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
            await process.WaitForExitAsync();
            Assert.True(process.ExitCode == 0, output[1]);
            return output[0];
        }
    }

    [Fact]
    public async Task The_handler_signs_each_request_of_a_client_and_the_registry_shows_no_change()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader, _ => { });
        var node = await AddMemberAsync(cluster);
        var before = (await cluster.ReadAsync()).Revision;
        using var http = new HttpClient(new NodeSigningHandler(node.Key, new SocketsHttpHandler())) { BaseAddress = service.Address };
        http.DefaultRequestHeaders.Add("Idempotency-Key", "seven");

        Assert.All(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => http.GetStringAsync("/echo/ä%2Fb c?x=%41+ö&y"))), text => Assert.Equal("1:", text));
        Assert.Equal("1:", await http.GetStringAsync("/echo?"));
        using var json = await http.PutAsJsonAsync("/echo", 7);
        Assert.Equal("1:7", await json.Content.ReadAsStringAsync());
        var large = new string('x', 1 << 20);
        using var streamed = await http.PostAsync("/echo", new StreamContent(new MemoryStream(Encoding.UTF8.GetBytes(large))));
        Assert.Equal($"1:{large}", await streamed.Content.ReadAsStringAsync());

        var changed = await cluster.Client.RunTransactionAsync(new Transaction().Require(Condition.UnchangedSince(before, node.Id)).SetValue(node.Id, "a", "b"));
        Assert.Equal(Code.Ok, changed.Code);
        Assert.Equal("value.set", Assert.IsType<WatchedEvent>(await cluster.Client.WatchAsync(before + 1).FirstAsync()).Event?.Action);
    }

    [Fact]
    public async Task An_altered_or_malformed_request_is_refused_and_does_not_spend_the_signature()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var key = (await AddMemberAsync(cluster)).Key;
        var (post, get) = (await SignAsync(key, cluster.Time, "/echo?a=1", "hello"), await SignAsync(key, cluster.Time));
        var input = post.Headers["Signature-Input"];
        var revision = (await cluster.ReadAsync()).Revision;
        Recorded[] altered =
        [
            post with { Body = "hallo" }, post with { Body = "" }, post with { Method = HttpMethod.Put }, post with { Target = "/echo?a=2" }, post with { Target = "/echo/b?a=1" },
            (post with { Body = "hallo" }).With("Content-Digest", $"sha-256=:{Convert.ToBase64String(SHA256.HashData("hallo"u8))}:"),
            post.With("Content-Digest", null), post.With("Content-Type", "text/html"), post.With("Content-Encoding", "gzip"), post.With("Idempotency-Key", "a"),
            post.With("Host", $"{Host}:81"), get with { Body = "added" }, get with { Target = "/echo?added" },
            post.With("Signature", null), post.With("Signature", "node=:not base64:"), post.With("Signature", "node=::"), post.With("Signature", get.Headers["Signature"]),
            post.With("Signature-Input", $"{input}, {input}"), post.With("Signature-Input", $"{input};created=1"), post.With("Signature-Input", input[..^1]),
            post.With("Signature-Input", $"{input}, b={new string('x', 5000)}"), post.With("Signature-Input", new string('"', 4001)),
            await SignAsync(key, cluster.Time, host: "other.example"), await SignAsync(key, cluster.Time, host: "localhost"),
        ];

        foreach (var (index, request) in altered.Index()) Assert.Equal((index, Invalid), (index, await service.AskAsync(request)));
        Assert.Equal("401", await service.AskAsync(post.With("Signature-Input", null)));
        Assert.Equal(revision, (await cluster.ReadAsync()).Revision);

        var proxied = post.With("Signature-Input", $"proxy=(\"@path\");keyid=\"a, b\", {input}").With("Signature", $"proxy=:AAAA:, {post.Headers["Signature"]}");
        Assert.Equal("1:hello", await service.AskAsync(proxied));
        Assert.Equal(Replay, await service.AskAsync(post));
    }

    [Fact]
    public async Task A_valid_signature_must_cover_the_request_and_be_recent()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var (key, now) = ((await AddMemberAsync(cluster)).Key, cluster.Time.GetUtcNow().ToUnixTimeSeconds());
        (string Name, string Value)[] all = [("@method", "GET"), ("@authority", Host), ("@path", "/echo"), ("@query", "?a")];

        Assert.Equal("1:", await AskAsync(all, $"created={now};expires={now + 3600}"));
        foreach (var omitted in all) Assert.Equal(Invalid, await AskAsync([.. all.Except([omitted])], $"created={now}"));
        Assert.Equal(Invalid, await AskAsync(all, "nonce=\"a\""));
        Assert.Equal(Invalid, await AskAsync(all, $"created={now};alg=\"hmac-sha256\""));
        Assert.Equal("401 request_expired", await AskAsync(all, $"created={now - 121}"));
        Assert.Equal("401 request_expired", await AskAsync(all, $"created={now};expires={now - 1}"));
        Assert.Equal("401 request_from_future", await AskAsync(all, "created=999999999999999"));

        Task<string> AskAsync((string Name, string Value)[] components, string parameters)
        {
            var input = $"({string.Join(' ', components.Select(part => $"\"{part.Name}\""))});{parameters};keyid=\"{key.PublicKey}\"";
            var signature = Convert.ToBase64String(key.Sign(SignatureBase.Of(components, input)));
            return service.AskAsync(new(HttpMethod.Get, "/echo?a", new() { ["Host"] = Host, ["Signature-Input"] = $"a={input}", ["Signature"] = $"a=:{signature}:" }, null));
        }
    }

    [Fact]
    public async Task A_stranger_a_replaced_key_and_an_expired_node_are_refused_and_a_request_renews_a_lease()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var (nodes, next) = (await cluster.AddNodesAsync(3), cluster.NewKey());
        foreach (var node in nodes) await AdmitAsync(cluster, node);
        (await cluster.Client.RotateNodeKeyAsync(nodes[0], next)).Require();
        (await cluster.Client.SetNodeExpiryAsync(nodes[1], TimeSpan.FromMinutes(90))).Require();
        (await cluster.Client.SetNodeEphemeralAsync(nodes[2], TimeSpan.FromMinutes(90))).Require();
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Equal(["1:", Unknown, Unknown, "2:", "3:"], await AskAsync(next, nodes[0].Key, cluster.NewKey(), nodes[1].Key, nodes[2].Key));

        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        Assert.Equal([Unknown, "3:"], await AskAsync(nodes[1].Key, nodes[2].Key));
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.Equal([Unknown], await AskAsync(nodes[2].Key));

        async Task<List<string>> AskAsync(params NodeKey[] keys) => [.. await Task.WhenAll(keys.Select(async key => await service.AskAsync(await SignAsync(key, cluster.Time))))];
    }

    [Fact]
    public async Task A_signature_is_accepted_once_in_the_whole_cluster_also_after_a_restart()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var (leader, key) = (cluster.Leader, (await AddMemberAsync(cluster)).Key);
        await using var follower = await StartAsync(cluster.Followers[0]);
        await using var reader = await StartAsync(await cluster.AddReaderAsync());
        var request = await SignAsync(key, cluster.Time, body: "pay");
        await using (var first = await StartAsync(leader))
        {
            var answers = await Task.WhenAll(new[] { first, follower, reader }.SelectMany(service => Enumerable.Range(0, 4).Select(_ => service.AskAsync(request))));
            Assert.Equal(["1:pay", .. Enumerable.Repeat(Replay, 11)], answers.Order(StringComparer.Ordinal));
        }

        await leader.KillAsync();
        await leader.RestartAsync();
        await using var restarted = await StartAsync(leader);
        var revision = (await cluster.ReadAsync()).Revision;

        // On a very slow machine, the signature may have expired meanwhile.
        Assert.Contains(await restarted.AskAsync(request), (string[])[Replay, "401 request_expired"]);
        Assert.Equal(revision, (await cluster.ReadAsync()).Revision);
        Assert.Equal("1:pay", await reader.AskAsync(await SignAsync(key, cluster.Time, body: "pay")));
    }

    [Fact]
    public async Task A_replica_that_cannot_confirm_its_state_accepts_no_request()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var key = (await AddMemberAsync(cluster)).Key;
        await cluster.Leader.KillAsync();
        Assert.Equal("503 unavailable", await service.AskAsync(await SignAsync(key, cluster.Time)));
    }

    [Theory]
    [Trait("Category", "Extended")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Signed_requests_fail_early_only_once_an_outage_has_outlasted_the_request_timeout(bool isReader)
    {
        const int TimeoutMs = 10_000;
        await using var cluster = await MembershipTestCluster.StartAsync(3, new() { ConfigureReplica = options => options.RequestLimitMs = TimeoutMs });
        var host = isReader ? await cluster.AddReaderAsync() : cluster.Followers[0];
        await using var service = await StartAsync(host);
        var key = (await AddMemberAsync(cluster)).Key;
        Assert.Equal("1:", await service.AskAsync(await SignAsync(key, cluster.Time)));
        var outage = cluster.Time.GetTimestamp();
        await Wait.UntilAsync(() => host.Replica.Engine.Progress.Outage == TimeSpan.Zero, "the replica to finish starting");
        await host.CutOffAsync();
        await Wait.UntilAsync(() => host.Replica.IsCutOff, "the replica to notice");

        // A slow machine can only lengthen this time.
        Assert.InRange(cluster.Time.GetElapsedTime(outage), TimeSpan.FromMilliseconds(TimeoutMs), TimeSpan.MaxValue);
        var earlier = host.Replica.TryReadAsync();
        Assert.Equal("503 unavailable", await service.AskAsync(await SignAsync(key, cluster.Time)));
        Assert.False(earlier.IsCompleted);

        await cluster.HealAsync();
        await Wait.UntilAsync(() => !host.Replica.IsCutOff, "the replica to recover");
        Assert.Equal("1:pay", await service.AskAsync(await SignAsync(key, cluster.Time, body: "pay")));
    }

    [Fact]
    public async Task Options_bound_the_body_and_can_exempt_reads_from_the_log()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader, options =>
        {
            options.Hosts.Add($"{Host}:80");
            (options.BodyBytesMax, options.AllowReplayedReads) = (4, true);
        });
        var key = (await AddMemberAsync(cluster)).Key;
        var (read, change, large) = (await SignAsync(key, cluster.Time), await SignAsync(key, cluster.Time, body: "four"), await SignAsync(key, cluster.Time, body: "large"));
        var revision = (await cluster.ReadAsync()).Revision;

        Assert.Equal(("1:", "1:", revision), (await service.AskAsync(read), await service.AskAsync(read), (await cluster.ReadAsync()).Revision));
        Assert.Equal(("1:four", Replay), (await service.AskAsync(change), await service.AskAsync(change)));
        Assert.Equal("413 invalid_frame", await service.AskAsync(large));
        Assert.Equal("413 invalid_frame", await service.AskAsync(large.With("Transfer-Encoding", "chunked")));
        Assert.Equal(Invalid, await service.AskAsync(await SignAsync(key, cluster.Time, host: $"{Host}:81")));
        await Assert.ThrowsAsync<ArgumentException>(() => StartAsync(cluster.Leader, options => options.Hosts.Add("*")));
        await Assert.ThrowsAsync<OptionsValidationException>(() => StartAsync(services => services.AddAuthentication().AddNodeSignatures()));
    }

    [Fact]
    public async Task A_route_requires_a_membership_a_role_or_a_tag_in_its_own_network()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var (owner, guest) = (await cluster.AddNodeAsync(), await cluster.AddNodeAsync());
        var setup = new Transaction();
        var ops = setup.CreateNetwork(new() { Creator = owner, Name = "ops", JoinRule = JoinRule.Open });
        setup.JoinNetwork(guest, ops).SetMemberTags(ops, guest, ["db"]).SetMemberExpiry(ops, guest, TimeSpan.FromHours(1));
        setup.CreateNetwork(new() { Creator = guest, Name = "own", JoinRule = JoinRule.Open });
        (await cluster.Client.RunTransactionAsync(setup)).Require();

        Assert.Equal("ok ok 403 ok 403", await AskAsync(owner, "/1/member", "/1/admin", "/1/db", "/first", "/2/member"));
        Assert.Equal("ok 403 ok ok", await AskAsync(guest, "/1/member", "/1/admin", "/1/db", "/2/admin"));
        Assert.Equal("403 403 403 403", await AskAsync(owner, "/0/member", "/9/member", "/ops/member", "/unnamed"));
        Assert.Equal("401", await service.AskAsync(new(HttpMethod.Get, "/1/member", [], null)));
        await cluster.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.Equal("403 403 ok", await AskAsync(guest, "/1/member", "/first", "/2/member"));

        async Task<string> AskAsync(TestNode node, params string[] targets) =>
            string.Join(' ', await Task.WhenAll(targets.Select(async target => await service.AskAsync(await SignAsync(node.Key, cluster.Time, target)))));
    }

    [Fact]
    public async Task A_rejection_is_answered_with_problem_details()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var key = (await cluster.AddNodeAsync()).Key;
        using var answer = await service.SendAsync(await SignAsync(key, cluster.Time, "/9/join"));
        var problem = await answer.Content.ReadFromJsonAsync<JsonElement>();

        Assert.Equal((HttpStatusCode.NotFound, "application/problem+json"), (answer.StatusCode, answer.Content.Headers.ContentType?.MediaType));
        Assert.Equal(("network_not_found", 0, 404), (problem.GetProperty("code").GetString(), problem.GetProperty("step").GetInt32(), problem.GetProperty("status").GetInt32()));
        Assert.False(problem.TryGetProperty("field", out _));

        Assert.Equal("503 unavailable", await service.AskAsync(await SignAsync(key, cluster.Time, "/unavailable")));

        // The planned failure reaches the change of the route, not the record of the signature.
        cluster.FailNextChange(ChangeFailure.AnswerLost);
        Assert.Equal("504 outcome_unknown", await service.AskAsync(await SignAsync(key, cluster.Time, "/9/join")));
    }
}
