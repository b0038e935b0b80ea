using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using FsCheck;
using FsCheck.Fluent;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Registry.Requests;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>A repetition gives the first outcome and nothing new, however it is written, signed and sent.</summary>
[Collection(SharedReplicaCollection.Name)]
[Trait("Category", "Extended")]
public sealed class RepetitionProperties(SharedReplica shared)
{
    private const string Later = "written-later";

    private readonly ReplicaHost _host = shared.Host;
    private readonly RegistryClient _client = shared.Host.Client();

    private enum Change { Join, Policy, ExprPolicy, JoinKey }

    private enum Way { PresentKey, FormerKey, OldSignature, FormerActor, Proposal, IdOfAuditRecord }

    [Fact]
    public void A_repetition_gives_nothing_new()
    {
        var attempts = Gen.Zip(Gen.Elements(Enum.GetValues<Way>()), Gen.Choose(0, 1_000), (way, layout) => new Attempt(way, layout));
        var cases =
            from change in Gen.Elements(Enum.GetValues<Change>())
            from isStep in Gen.Elements(false, true)
            from some in attempts.ArrayOf(6)
            select new Case(change, isStep, some);
        var property = Prop.ForAll(Arb.From(cases, Simpler), async (Case tried) => await RunAsync(tried));
        property.Check(Config.QuickThrowOnFailure.WithMaxTest(Seed.Cases ?? 30).WithReplay((ulong)Seed.Value, 0x9E3779B97F4A7C15).WithQuietOnSuccess(true));

        static IEnumerable<Case> Simpler(Case tried) => tried.Attempts.Length > 1 ? tried.Attempts.Select(only => tried with { Attempts = [only] }) : [];
    }

    // Writes the same value with another order of fields, and with other white space.
    private static string Layout(JsonNode json, int layout)
    {
        var random = new Random(layout);
        return Shuffle(json)!.ToJsonString(new() { WriteIndented = layout % 2 == 1 });

        JsonNode? Shuffle(JsonNode? node) => node switch
        {
            JsonObject fields => new JsonObject(fields.OrderBy(_ => random.Next()).Select(field => KeyValuePair.Create(field.Key, Shuffle(field.Value)))),
            JsonArray items => new JsonArray([.. items.Select(Shuffle)]),
            _ => node?.DeepClone(),
        };
    }

    private static string? KeyIn(Answer answer) => JsonNode.Parse(answer.Fields.ToString()) is { } json ? (string?)(json["steps"]?[0] ?? json)["key"] : null;

    private async Task RunAsync(Case tried)
    {
        var (owner, former) = (await _client.RegisterAsync(), await _client.RegisterAsync());
        var net = await _client.CreateAsync(owner, ("enterprise", true));
        if (tried.Change != Change.Join) Ok(await _client.AdminAsync("set_member", ("network_id", net), ("target_node_id", former.Id), ("role", "admin")));
        var change = tried.Change switch
        {
            Change.Join => Fields("join_network", ("node_id", former.Id), ("network_id", net)),
            Change.Policy => Fields("set_network_policy", ("network_id", net), ("max_members", 9)),
            Change.ExprPolicy => Fields("set_expr_policy", ("network_id", net), ("expr_policy", new { version = 1, rules = new[] { new { a = 1, b = "é" } } })),
            _ => Fields("create_join_key", ("network_id", net), ("label", "ci"), ("uses", 5)),
        };
        var request = tried.IsStep ? Fields("run_transaction", ("steps", new[] { change })) : change;
        var first = Ok(await SendAsync(former, request, ("idempotency_key", "once"), layout: 0));
        var record = Ok(await _client.AdminAsync("get_audit", ("from_revision", first.Revision), ("limit", 1))).Fields.GetProperty("records")[0];

        var present = former with { Key = TestNode.NewKey() };
        (await _client.Handlers.CreateClient().RotateNodeKeyAsync(present.Id, present.Key)).Require();
        Ok(await _client.AdminAsync("set_expr_policy", ("network_id", net), ("expr_policy", new { version = 1, rules = new[] { Later } })));
        Ok(await _client.AdminAsync("set_network_policy", ("network_id", net), ("description", Later)));
        foreach (var attempt in tried.Attempts) await RepeatAsync(attempt, request, first, record, former, present);
    }

    private async Task RepeatAsync(Attempt attempt, JsonObject request, Answer first, JsonElement record, TestNode former, TestNode present)
    {
        var (way, layout) = attempt;
        var from = _host.Replica.State.Revision + 1;
        if (way == Way.IdOfAuditRecord)
        {
            var copied = await SendAsync(present, request, ("request_id", record.GetProperty("request_id").GetString()!), layout);
            Assert.True(KeyIn(first) is null || KeyIn(first) != KeyIn(copied));
            return;
        }

        if (way == Way.Proposal)
        {
            Assert.True(new RequestParser().TryParse(Encoding.UTF8.GetBytes(Layout(request, layout)), out var parsed, out _));
            var outcome = await _host.Replica.ProposeOnceAsync("once", ((MutationCommand)parsed.Command).Mutation, Actor.ForNode(present.Id));
            Assert.Equal((Code.Ok, first.Revision), (outcome.Code, outcome.Revision));
        }
        else
        {
            var again = Ok(way == Way.FormerActor
                ? await SendAsAsync(Actor.ForNode(former.Id, keyVersion: 1), request, layout)
                : await SendAsync(way == Way.FormerKey ? former : present, request, ("idempotency_key", "once"), layout, way == Way.OldSignature ? 125 : 0));
            Assert.Equal(first.Revision, again.Revision);
            Assert.Equal(way == Way.PresentKey ? KeyIn(first) : null, KeyIn(again));
            if (way != Way.PresentKey) Assert.DoesNotContain(Later, again.Fields.ToString(), StringComparison.Ordinal);
        }

        var audit = Ok(await _client.AdminAsync("get_audit", ("from_revision", from), ("network_id", record.GetProperty("attributes").GetProperty("network_id"))));
        Assert.Equal(0, audit.Fields.GetProperty("records").GetArrayLength());
    }

    private Task<Answer> SendAsync(TestNode node, JsonObject request, (string Name, string Text) id, int layout, int ageS = 0)
    {
        var payload = request.DeepClone();
        (payload["signer"], payload["cluster"], payload["issued_at"]) = (node.Id.Value, ReplicaHost.ClusterId, _host.Time.UnixSeconds - ageS);
        payload[id.Name] = id.Text;
        var envelope = new System.Buffers.ArrayBufferWriter<byte>();
        SignedEnvelope.Sign(Encoding.UTF8.GetBytes(Layout(payload, layout)), node.Id, node.Key).WriteTo(envelope);
        return _client.SendAsync(Encoding.UTF8.GetString(envelope.WrittenSpan));
    }

    // A replica that has not applied the replacement yet takes the former key for the present one, and so finds this actor.
    private async Task<Answer> SendAsAsync(Actor caller, JsonObject request, int layout)
    {
        var keyed = request.DeepClone();
        keyed["idempotency_key"] = "once";
        var read = ReadRequest.Of(Encoding.UTF8.GetBytes(Layout(keyed, layout)), new RequestParser());
        read.Request!.Caller = caller;
        Assert.True(Answer.TryParse((await _client.Handlers.HandleAsync(read, RequestSource.InProcess, PipelineSlot.None, default)).Content, out var answer));
        return answer;
    }

    private sealed record Attempt(Way Way, int Layout);

    private sealed record Case(Change Change, bool IsStep, Attempt[] Attempts)
    {
        public override string ToString() => $"{Change}{(IsStep ? " as a step" : "")}, then {string.Join(", ", Attempts.AsEnumerable())}";
    }
}
