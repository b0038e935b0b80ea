using System.Text;
using System.Text.Json;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Protocol.Commands;
using Membership.Protocol.Json;

namespace Membership.Cli.Commands;

/// <summary>Reads the documents of a network from files. Each file may also be the JSON output of the command that shows the document.</summary>
internal static class NetworkFiles
{
    public const string RoleExample = """{"external_id":"alice","role":"admin"}""";

    /// <exception cref="ToolException">The file has no valid rules.</exception>
    public static RuleSet ReadRules(string name)
    {
        var file = new JsonFile(name);
        return ReadRules(file, file.ContentOf("rules"));
    }

    /// <exception cref="ToolException">The value has no valid rules.</exception>
    public static RuleSet ReadRules(JsonFile file, JsonValue value)
    {
        var fields = file.ObjectOf(value, RulesJson.Keys, """{"links":1,"cycle":"24h"}""");
        return RulesJson.Read(fields, out var rules) is { } problem ? throw file.Wrong(fields, problem) : rules!;
    }

    /// <summary>Returns the document; null for the output about a network without a policy. The registry checks its content.</summary>
    /// <exception cref="ToolException">The file is not JSON.</exception>
    public static string? ReadExprPolicy(string name) =>
        new JsonFile(name).ContentOf("expr_policy") is { IsAbsent: false } document ? Encoding.UTF8.GetString(document.Raw.Span) : null;

    /// <exception cref="ToolException">The file has no valid list of roles.</exception>
    public static List<PreAssignment> ReadRoles(string name, CommandContext context)
    {
        var file = new JsonFile(name);
        var list = file.ContentOf("roles");
        if (list.Token != JsonTokenType.StartArray) throw file.Wrong(list, $"this must be a JSON list such as [{RoleExample}]");
        List<PreAssignment> roles = [];
        var items = new JsonArray(list);
        while (items.TryRead(out var item)) roles.Add(ReadRole(file, file.ObjectOf(item, Protocol.Commands.NetworkCommands.PreAssignmentKeys, RoleExample)));
        if (roles.Select(role => role.ExternalId).FirstOrDefault(id => id != id.Trim()) is { } spaced)
            context.Terminal.WriteError($"warning: the external id '{spaced}' begins or ends with a space, so it matches only an id with that space");
        return roles;
    }

    public static PreAssignment ReadRole(JsonFile file, JsonObject fields)
    {
        if (fields["external_id"] is not { Token: JsonTokenType.String } id) throw file.Wrong(fields, new("external_id", "must be a string"));
        var role = fields["role"];

        // The registry refuses an owner with a code of its own.
        return new(id.ToText(), role.IsText("admin") ? Role.Admin
            : role.IsText("member") ? Role.Member
            : role.IsText("owner") ? Role.Owner
            : throw file.Wrong(fields, new("role", "must be \"admin\" or \"member\"")));
    }
}
