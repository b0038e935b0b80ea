using System.Text.Json.Nodes;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Queries;
using Membership.Registry.Tests.Handlers;
using Membership.TestSupport.Catalogue;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>Every caller sends each query with all combinations of a few values. The codes of the answers must be those of the query's entry.</summary>
/// <remarks>
/// Node 1 owns the open network 1 and the closed network 2, which has peer rules. Node 2 is a plain member of both, and node 3 is a member of neither.
/// Node 4 is a suspended member of network 1.
/// </remarks>
[Trait("Category", "Extended")]
public sealed class QueryRejectionTests
{
    private const string ReadOnlyToken = "the-read-only-token";
    private const string NetworkToken = "the-token-of-network-2";

    // A field without a row is left out. An optional field with a row is also left out once.
    private readonly Dictionary<string, object[]> _values = new()
    {
        ["network_id"] = [0, 1, 2, 99],
        ["node_id"] = [0, 2, 3, 4, 99],
        ["target_node_id"] = [0, 2, 3],
        ["name"] = ["hostname", "note"],
        ["text"] = ["gateway"],
        ["nested"] = [true],
        ["from_revision"] = [1],
        ["max"] = [1],
        ["replica"] = ["r1", "r9"],
        ["index"] = [999],
        ["offset"] = [0],
        ["length"] = [1],
    };

    [Fact]
    public async Task The_queries_get_exactly_the_rejections_of_their_entries()
    {
        // With so few audit records, the state has dropped the first ones.
        await using var host = await ReplicaHost.StartAsync(limits: new() { AuditRecordsMax = 2 });
        await Wait.UntilAsync(() => host.Replica.Status.StateVersion == State.MembershipState.NewestVersion, "the newest state version");
        var client = host.Client(new() { ReadOnlyTokens = { ReadOnlyToken } });
        var nodes = await FillAsync(client);

        // With the addresses of the only voter, no command changes the cluster.
        var voter = (await host.Replica.ClusterStatusAsync())[0].Address;
        _values["raft_address"] = [voter.RaftAddress];
        _values["peer_address"] = [voter.PeerAddress];

        var faults = new List<string>();
        foreach (var query in AllCommands.Rows.OfType<QueryDefinition>())
        {
            var codes = new HashSet<Code>();
            foreach (var fields in RequestsOf(query))
            {
                codes.UnionWith(await AskAsync(client, nodes, query.Name, fields));
                codes.Add(AskAsTokenOfOtherNetwork(host, query, fields));
            }

            faults.AddRange(FindFaults(CommandCatalogue.Of(query.Name), codes));
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    private static IEnumerable<string> FindFaults(CommandEntry entry, HashSet<Code> answered)
    {
        var listed = entry.Rejections.Select(row => row.Code!.Value).Concat(CommonChecks.OfQuery().SelectMany(check => check.Codes)).Append(Code.Ok);
        foreach (var code in answered.Except(listed)) yield return $"{entry.Name} is rejected with {code.ToName()}, which its entry in the catalogue lacks.";
        foreach (var row in entry.RejectionsToReach.Where(row => !answered.Contains(row.Code!.Value)))
            yield return $"The entry of {entry.Name} has {row.Key}, but no generated query gets this code.";
    }

    private static async Task<TestNode[]> FillAsync(RegistryClient client)
    {
        var owner = await client.RegisterAsync();
        await client.CreateAsync(owner);
        await client.CreateAsync(owner, ("join_rule", "token"), ("token", "secret"), ("network_admin_token", NetworkToken));
        var member = await client.JoinAsync(1);
        RegistryClient.Ok(await client.AdminAsync("set_member", ("network_id", 2), ("target_node_id", member.Id), ("role", "member")));
        RegistryClient.Ok(await client.AdminAsync("declare_value", ("name", "hostname"), ("unique", true)));
        RegistryClient.Ok(await client.AdminAsync("set_peer_rules", ("network_id", 2), ("pairs", Array.Empty<string>())));
        var stranger = await client.RegisterAsync();
        var suspended = await client.JoinAsync(1);
        RegistryClient.Ok(await client.AdminAsync("set_node_suspended", ("node_id", suspended.Id), ("suspended", true)));
        var withoutPeers = await client.JoinAsync(2, "secret");
        return [member, stranger, suspended, withoutPeers];
    }

    private static async Task<List<Code>> AskAsync(RegistryClient client, TestNode[] nodes, string query, (string, object?)[] fields)
    {
        var answers = new List<Answer> { await client.SendAsync(RegistryClient.Fields(query, fields)) };
        foreach (var token in new[] { RegistryClient.AdminToken, ReadOnlyToken, NetworkToken })
            answers.Add(await client.SendAsync(RegistryClient.Fields(query, [.. fields, ("admin_token", token)])));
        foreach (var node in nodes) answers.Add(await client.SignedAsync(node, query, fields));
        return [.. answers.Select(answer => answer.Code!.Value)];
    }

    // Only the host's own code can be such a caller, because a replica checks a token against the network of the request.
    private static Code AskAsTokenOfOtherNetwork(ReplicaHost host, QueryDefinition query, (string Name, object? Value)[] fields)
    {
        if (!query.ReadsState || fields is not [("network_id", 1)]) return Code.Ok;
        using var writer = new AnswerWriter();
        var request = Wire.Read(RegistryClient.Fields(query.Name, fields).ToJsonString());
        query.WriteAnswer(writer, request, new Viewer(host.Replica.State, Actor.NetworkAdmin(new(2), 1, Role.Admin)));
        return writer.Code;
    }

    private IEnumerable<(string, object?)[]> RequestsOf(QueryDefinition query)
    {
        var schema = new MessageSchema(isRequest: true);
        query.Receive(Message.Describing(schema));
        var required = (schema.ToJson()["required"]?.AsArray() ?? new JsonArray()).Select(name => (string?)name).ToList();

        IEnumerable<(string, object?)[]> requests = [schema.Names.Contains("wait_ms") ? [("wait_ms", 0)] : []];
        foreach (var name in schema.Names.Where(_values.ContainsKey))
        {
            var filled = requests.SelectMany(fields => _values[name].Select(value => fields.Append((name, value)).ToArray()));
            requests = required.Contains(name) ? filled : requests.Concat(filled);
        }

        return requests.Append([("consistency", "none")]);
    }
}
