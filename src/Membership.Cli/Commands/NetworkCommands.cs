using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary><c>membership network …</c></summary>
internal static class NetworkCommands
{
    private const string JoinRuleForms = "open, token, invite or approval";

    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<string> Name = new("NAME") { Description = "1 to 63 characters of a-z 0-9 -, not starting or ending with -" };

    private static readonly Option<IdOrName<NodeId>> Owner = Arguments.NodeOption("--owner", "the node that owns the network (default: the registry)");
    private static readonly Option<bool?> IsEnterprise = new("--enterprise") { Description = "false to disable roles, kicks, invites and policies" };
    private static readonly Option<string> Rules = new("--rules") { Description = "the rules of a managed network (JSON)", HelpName = "FILE" };
    private static readonly Option<string> ExprPolicy = new("--expr-policy") { Description = "the expression policy (JSON)", HelpName = "FILE" };
    private static readonly SecretOption JoinToken = new("--join-token", "join token");
    private static readonly SecretOption AdminToken = new("--admin-token", "admin token of the network");
    private static readonly SecretOption NewAdminToken = new("--new-token", "new admin token");
    private static readonly Argument<bool> Enterprise = Arguments.OnOff("whether to enable roles, kicks, invites and policies");

    private static readonly Option<JoinRule?> JoinRuleOption = new("--join-rule")
    {
        Description = "invite (default), approval, token (requires a join token) or open (any registered node can see and join it)",
        HelpName = "open|token|invite|approval",
        CustomParser = Parsing.Of<JoinRule?>(word => ParseJoinRule(word), JoinRuleForms),
    };

    private static readonly Argument<JoinRule> NewJoinRule = new("RULE")
    {
        Description = "open, token (requires a join token, if there is none yet), invite or approval",
        HelpName = "open|token|invite|approval",
        CustomParser = Parsing.Of(ParseJoinRule, JoinRuleForms),
    };

    private static readonly Option<uint?> MaxMembers = new("--max-members")
    {
        Description = "0 to 10000; 0 for no limit",
        HelpName = "N",
        CustomParser = Parsing.Of<uint?>(word => Parsing.Number<uint>(word), "a number from 0 to 10000"),
    };

    private static readonly Option<IReadOnlyList<uint>?> AllowedPorts = new("--allowed-ports")
    {
        Description = "up to 100 comma-separated ports from 1 to 65535, or all",
        HelpName = "LIST",
        CustomParser = Parsing.Of<IReadOnlyList<uint>?>(ParsePorts, "a list of ports such as 80,443, or all"),
    };

    private static readonly Option<string> Description = new("--description") { Description = "up to 256 bytes of text; \"\" for none", HelpName = "TEXT" };
    private static readonly Option<string> NewExprPolicy = new("--set") { Description = "a JSON object with version 1 and rules", HelpName = "FILE" };
    private static readonly Option<bool> ClearExprPolicy = new("--clear") { Description = "remove the policy" };
    private static readonly Option<bool> ClearAdminToken = new("--clear") { Description = "remove the token" };

    private static readonly Option<string> NewRoles = new("--set")
    {
        Description = "the new roles: a JSON list of {\"external_id\":…,\"role\":\"admin\"|\"member\"}; [] for none",
        HelpName = "FILE",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "network list", "Lists the networks that you can see.", [ConnectionOptions.Consistency],
            (context, registry) => context.ShowAsync(new(
                "networks",
                ["network_id", "name", "join_rule", "enterprise", "members", "max_members", "created", "description"],
                registry.Client.EnumerateNetworksAsync(registry.ReadOptions, context.Cancel).Select(NetworkFields.WithSetters))
            {
                RareColumns = ["peer_rules"],
            })),

        new RegistryCommand(
            "network get", "Shows a network.", [Network, ConnectionOptions.Consistency],
            (context, registry) => context.ShowAsync(
                registry.Client.GetNetworkAsync(context.Get(Network), registry.ReadOptions, context.Cancel), NetworkFields.WithSetters)),

        new ChangeCommand(
            "network create", "Creates a network. Registry admins only.",
            [Name, Owner, JoinRuleOption, .. JoinToken.Options, .. AdminToken.Options, IsEnterprise, Rules, ExprPolicy],
            CreateAsync),

        new ChangeCommand("network delete", "Deletes a network with its members, tags and invites.", [Network, CommonOptions.Yes], DeleteAsync),

        new ChangeCommand(
            "network rename", "Renames a network.", [Network, Name],
            (context, registry) => context.ShowAsync(
                registry.Client.RenameNetworkAsync(context.Get(Network), context.Get(Name), context.Cancel),
                renamed => new() { { "network_id", renamed.Network }, { "name", renamed.Name } })),

        new ChangeCommand(
            "network enterprise", "Turns a network's enterprise features on or off. Registry admins only.", [Network, Enterprise],
            (context, registry) => context.ShowAsync(
                registry.Client.SetNetworkEnterpriseAsync(context.Get(Network), context.Get(Enterprise), context.Cancel),
                changed => new() { { "network_id", changed.Network }, { "enterprise", changed.Enterprise } })),

        new ChangeCommand(
            "network join-rule", "Sets how nodes can join a network.", [Network, NewJoinRule, .. JoinToken.Options],
            (context, registry) => context.ShowAsync(
                registry.Client.SetJoinRuleAsync(
                    context.Get(Network), context.Get(NewJoinRule), ReadJoinToken(context, context.Get(NewJoinRule), "use the rule token"), context.Cancel),
                changed => new() { { "network_id", changed.Network }, { "join_rule", changed.JoinRule.ToText() } })),

        new ChangeCommand(
            "network admin-token", "Sets or removes a network's admin token. For its owner and registry admins.",
            [Network, .. NewAdminToken.Options, ClearAdminToken],
            (context, registry) =>
            {
                var token = NewAdminToken.ReadNew(context);
                if (token is null != context.Get(ClearAdminToken)) throw ToolException.WrongArgument("nothing to do, set either --new-token-file or --clear");
                return context.ShowAsync(
                    registry.Client.SetNetworkAdminTokenAsync(context.Get(Network), token, context.Cancel),
                    network => new() { { "network_id", network }, { "cleared", token is null } });
            }),

        new ChangeCommand(
            "network policy", "Shows a network's policy, or updates the fields you specify. Updates require an enterprise network.",
            [Network, MaxMembers, AllowedPorts, Description, ConnectionOptions.Consistency],
            PolicyAsync),

        new ChangeCommand(
            "network expr-policy", "Shows, sets or removes a network's expression policy.",
            [Network, NewExprPolicy, ClearExprPolicy, ConnectionOptions.Consistency],
            ExprPolicyAsync),

        new ChangeCommand(
            "network rbac", "Shows or replaces the roles preassigned to external ids. Registry admins only.",
            [Network, NewRoles, ConnectionOptions.Consistency],
            RolesAsync),
    ];

    private static Task CreateAsync(CommandContext context, RegistryConnection registry)
    {
        var rule = context.Get(JoinRuleOption) ?? JoinRule.Invite;
        var network = new NewNetwork
        {
            Name = context.Get(Name),
            Creator = context.Get(Owner),
            JoinRule = rule,
            JoinToken = ReadJoinToken(context, rule, remedy: "set --join-rule token"),
            AdminToken = AdminToken.ReadNew(context),
            Enterprise = context.Get(IsEnterprise) ?? true,
            Rules = context.Get(Rules) is { } rules ? NetworkFiles.ReadRules(rules) : null,
            ExprPolicy = context.Get(ExprPolicy) is { } document ? NetworkFiles.ReadExprPolicy(document) : null,
        };
        return context.ShowAsync(registry.Client.CreateNetworkAsync(network, context.Cancel), created => new()
        {
            { "network_id", created.Network },
            { "name", created.Name },
            { "join_rule", created.JoinRule.ToText() },
            { "enterprise", created.Enterprise },
            { "managed", created.Managed },
        });
    }

    private static async Task DeleteAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        var found = context.WillAsk ? await new OptionalReads(registry.Client, context.Cancel).NetworkAsync(network) : null;
        var name = found is null ? "" : $" ('{found.Name}')";
        var members = found?.Members switch { null => "members", 1 => "1 member", var count => $"{count} members" };
        context.Confirm($"network {network}{name} will be deleted with its {members}, tags and invites");
        await context.ShowAsync(registry.Client.DeleteNetworkAsync(network, context.Cancel), deleted => new() { { "network_id", deleted } });
    }

    private static string? ReadJoinToken(CommandContext context, JoinRule rule, string remedy)
    {
        if (rule != JoinRule.Token && JoinToken.IsGiven(context))
            throw ToolException.WrongArgument($"a join token has no effect with the join rule {rule.ToText()}, {remedy} or give no token");
        return JoinToken.ReadNew(context);
    }

    private static Task PolicyAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        var isChange = context.Has(MaxMembers) || context.Has(AllowedPorts) || context.Has(Description);
        var change = new PolicyChange
        {
            MaxMembers = context.Get(MaxMembers),
            AllowedPorts = context.Get(AllowedPorts),
            Description = context.Get(Description),
        };
        var request = isChange
            ? registry.Client.SetNetworkPolicyAsync(network, change, context.Cancel)
            : registry.Client.GetNetworkPolicyAsync(network, registry.ReadOptions, context.Cancel);
        return context.ShowAsync(request, answer => new()
        {
            { "network_id", network },
            { "max_members", answer.Policy?.MaxMembers },
            { "allowed_ports", answer.Policy?.AllowedPorts },
            { "description", answer.Policy?.Description },
        });
    }

    private static Task ExprPolicyAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, file, clears) = (context.Get(Network), context.Get(NewExprPolicy), context.Get(ClearExprPolicy));
        if (file is not null && clears) throw ToolException.WrongArgument("--set and --clear exclude each other, set one of them");
        if (file is null && !clears)
        {
            return context.ShowAsync(
                registry.Client.GetExprPolicyAsync(network, registry.ReadOptions, context.Cancel),
                policy => new() { { "network_id", network }, { "expr_policy", RawJson.Of(policy.Document) } });
        }

        return context.ShowAsync(
            registry.Client.SetExprPolicyAsync(network, file is null ? null : NetworkFiles.ReadExprPolicy(file), context.Cancel),
            changed => new() { { "network_id", network }, { "cleared", changed.Cleared } });
    }

    private static Task RolesAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        if (context.Get(NewRoles) is { } file)
        {
            return context.ShowAsync(
                registry.Client.SetRbacPreassignmentsAsync(network, NetworkFiles.ReadRoles(file, context), context.Cancel),
                changed => new() { { "network_id", network }, { "count", changed.Count } });
        }

        var roles = registry.Client.EnumerateRbacPreassignmentsAsync(network, registry.ReadOptions, context.Cancel)
            .Select(role => new Fields { { "external_id", role.ExternalId }, { "role", role.Role.ToText() } });
        return context.ShowAsync(new("roles", ["external_id", "role"], roles) { Header = new() { { "network_id", network } } });
    }

    private static JoinRule? ParseJoinRule(string word) => JoinRuleText.TryParse(word, out var rule) ? rule : null;

    private static List<uint>? ParsePorts(string list)
    {
        if (list == "all") return [];
        var words = list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var ports = words.Select(Parsing.Number<uint>).OfType<uint>().ToList();
        return ports.Count > 0 && ports.Count == words.Length ? ports : null;
    }
}
