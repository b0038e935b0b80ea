using System.Text;
using System.Text.Json;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Json;

namespace Membership.Cli.Commands;

/// <summary>Turns networks into the fields of a result. Several groups of commands use these methods.</summary>
internal static class NetworkFields
{
    public static Fields Of(NetworkInfo network) => new()
    {
        { "network_id", network.Network },
        { "name", network.Name },
        { "join_rule", network.JoinRule.ToText() },
        { "enterprise", network.Enterprise },
        { "created", Timestamp.OfSeconds(network.CreatedAt) },
        { "members", network.Members },
        { "max_members", network.MaxMembers },
        { "description", network.Description },
        { "rules", ToJson(network.Rules) },
        { "has_expr_policy", network.HasExprPolicy },
        { "peer_rules", network.PeerRules },
        { "owned_by_registry", network.IsOwnedByRegistry },
    };

    /// <summary>Returns a network with the nodes that have set its tokens. A watch omits them, because its events do not keep them current.</summary>
    public static Fields WithSetters(NetworkInfo network) =>
        Of(network).With(new() { { "join_token_set_by", network.JoinTokenSetBy }, { "admin_token_set_by", network.AdminTokenSetBy } });

    /// <summary>Returns the information that a node receives when it joins a network.</summary>
    public static Fields Of(Admission admission) => new()
    {
        { "network_id", admission.Network },
        { "address", admission.Address },
        { "role", admission.Role.ToText() },
        { "rules", ToJson(admission.Rules) },
        { "expr_policy", RawJson.Of(admission.ExprPolicy) },
        { "expires_at", Timestamp.OfEnd(admission.ExpiresAt) },
        { "suspended", admission.IsSuspended },
    };

    public static Fields Of(TargetOfNetwork target) => new() { { "network_id", target.Network }, { "target_node_id", target.Target } };

    private static RawJson? ToJson(RuleSet? rules)
    {
        if (rules is null) return null;
        using var bytes = new MemoryStream();
        using (var json = new Utf8JsonWriter(bytes)) RulesJson.Write(json, rules);
        return new(Encoding.UTF8.GetString(bytes.ToArray()));
    }
}
