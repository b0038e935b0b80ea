using System.Text.Json.Nodes;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Requests;

namespace Membership.Registry.Tests.Limiting;

/// <summary>One command, sent again and again. The seed decides who sends it, in which form, and how its fields change from one request to the next.</summary>
internal sealed record Flood(string Command, int Seed)
{
    public const string Token = "token-of-the-tenant";

    private const int Steps = 10;

    /// <summary>True for a change that succeeds again and again, so that only the gate ends the flood.</summary>
    public bool IsLoop { get; init; }

    /// <summary>True when each request has its own connection, which stays open.</summary>
    public bool HoldsConnections => !IsLoop && Pick("holds", false, false, false, true);

    /// <summary>The form of the request ids: a new client for each, one client that settles or does not, or idempotency keys.</summary>
    public string Ids => IsLoop ? "settled" : Pick("ids", "new clients", "settled", "settled", "settled", "unsettled", "keys");

    public string Type => Pick("wrapper", Command, Command, Command, "run_transaction", "run_transaction", IsLoop ? Command : "dry_run");

    public int NetworkIn(Tenant tenant) => Pick("network", tenant.Networks[0], tenant.Networks[0], tenant.Networks[1], tenant.ForeignNetwork);

    public override string ToString() => $"{Command} with seed {Seed}";

    /// <summary>The same choice for the same seed and name.</summary>
    public T Pick<T>(string name, params IReadOnlyList<T> choices)
    {
        var state = name.Aggregate((ulong)Seed, static (sum, letter) => ((sum ^ (sum >> 29)) + letter + 0x9E3779B97F4A7C15) * 0xBF58476D1CE4E5B9);
        return choices[(int)((state >> 33) % (ulong)choices.Count)];
    }

    /// <summary>Returns the request with this number, without its credential.</summary>
    public JsonObject Request(int number, Tenant tenant, TestNode? signer, ulong revision)
    {
        var request = Type == Command
            ? FieldsOf(number)
            : new() { ["type"] = Type, ["steps"] = new JsonArray([.. Enumerable.Range(number * Steps, Steps).Select(FieldsOf)]) };
        if (Pick("reason", false, true)) request["audit_reason"] = new string('r', 256);
        if (Command.StartsWith("list_", StringComparison.Ordinal) && Pick("kept", false, true))
            (request["at_revision"], request["min_revision"]) = (0, revision);
        if (HoldsConnections && Command is ("watch" or "watch_peers")) request["follow"] = true;
        if (Command is "watch") request["history_of"] = "";
        return request;

        JsonObject FieldsOf(int i)
        {
            var fields = new JsonObject { ["type"] = Command };
            foreach (var field in CommandTable.Commands[Command].Where(field => !field.IsOptional || Pick($"has {field.Name}", true, false)))
            {
                if (field.Name is not ("after" or "cursor" or "follow" or "min_revision")) fields[field.Name] = ValueOf(field, i, tenant, signer);
            }

            return fields;
        }
    }

    private JsonNode? ValueOf(CommandField field, int i, Tenant tenant, TestNode? signer) => (field.Name, field.Kind) switch
    {
        ("network_id", _) => NetworkIn(tenant),
        ("node_id" or "target_node_id" or "inviter_id" or "new_owner_id" or "requester_id", _) =>
            Pick(field.Name, signer?.Id ?? tenant.Nodes[0].Id, tenant.Nodes[1].Id, tenant.ForeignNode, tenant.Crowd[i % tenant.Crowd.Count]).Value,
        ("name", _) => Pick(field.Name, "note", Tenant.ValueName(i), $"name-{i}"),
        ("public_key", _) => signer?.Id.IsNobody is true ? signer.PublicKey : tenant.Nodes[1].PublicKey,
        ("key", _) => Pick(field.Name, tenant.EnrollingKey, tenant.EnrollingKey, $"{tenant.EnrollingKey[..^32]}{i:x32}"),
        ("join_rule", _) => Pick(field.Name, "invite", "approval", "open"),
        ("wait_ms", _) => HoldsConnections ? 30_000 : 0,
        ("expires_in_s" or "lifetime_s" or "member_lifetime_s", _) => 86_400 + i,
        ("text", _) => new string((char)('a' + (signer?.Id.Value ?? 0) % 26), Pick(field.Name, 200, 4_000)),
        (_, "text") => $"{i}".PadLeft(Pick(field.Name, 1, 250), 'x'),
        (_, "token") => Token,
        (_, "flag" or "enrolment") => Pick(field.Name, true, i % 2 == 0),
        (_, "texts") => new JsonArray([.. Enumerable.Range(0, Pick(field.Name, 1, 10)).Select(k => JsonValue.Create($"{k}-{i}".PadRight(32, 'x')))]),
        (_, "pairs") => new JsonArray([.. Enumerable.Range(0, Pick(field.Name, 1, 256)).Select(k => JsonValue.Create($"{k}-{i}".PadRight(32, 'x') + ":*"))]),
        _ => JsonNode.Parse(field.ValidLiteral),
    };
}

/// <summary>The records and credentials that a tenant knows.</summary>
/// <param name="Nodes">Its nodes, beginning with the owner of its networks.</param>
/// <param name="Networks">Its networks, whose admin token is <see cref="Flood.Token"/>.</param>
/// <param name="EnrollingKey">A join key that enrols a limited number of machines.</param>
/// <param name="Crowd">Nodes that send nothing. They are members of the first network only.</param>
/// <param name="ForeignNode">The node of the other tenant.</param>
/// <param name="ForeignNetwork">The network of the other tenant.</param>
internal sealed record Tenant(
    IReadOnlyList<TestNode> Nodes, IReadOnlyList<int> Networks, string EnrollingKey, IReadOnlyList<NodeId> Crowd, NodeId ForeignNode, int ForeignNetwork)
{
    public const int ValueNames = 40;

    /// <summary>Returns one of the names that holders may write.</summary>
    public static string ValueName(int i) => $"note.{i % ValueNames}";
}
