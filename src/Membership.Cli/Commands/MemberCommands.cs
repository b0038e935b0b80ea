using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary><c>membership member …</c></summary>
internal static class MemberCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly SecretOption JoinToken = new("--join-token", "join token");
    private static readonly Option<bool> ToRegistry = new("--to-registry") { Description = "make the registry the owner; registry admins only" };

    private static readonly Argument<IdOrName<NodeId>> NewOwner = new("NODE")
    {
        Description = "the member that becomes the owner",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = Parsing.Of<IdOrName<NodeId>>(IdOrName.ParseNode, IdOrName.NodeForms),
    };

    private static readonly Argument<Role> NewRole = new("ROLE")
    {
        Description = "the role to assign; a replaced owner becomes an admin",
        HelpName = "owner|admin|member",
        CustomParser = Parsing.Of<Role>(word => word.Length > 0 && RoleText.TryParse(word, out var role) ? role : null, "owner, admin or member"),
    };

    private static readonly Argument<IdOrName<NodeId>> OneOrAll = new("NODE")
    {
        Description = "the member's node; omit it to show every member's tags",
        Arity = ArgumentArity.ZeroOrOne,
        CustomParser = Parsing.Of<IdOrName<NodeId>>(IdOrName.ParseNode, IdOrName.NodeForms),
    };

    private static readonly Option<string> NewTags = new("--set")
    {
        Description = "replace the tags with a comma-separated list of up to 10, each 1 to 32 characters of a-z 0-9 -; \"\" for none",
        HelpName = "LIST",
    };

    private static readonly Option<string> AddedTags = new("--add") { Description = "comma-separated tags to add", HelpName = "LIST" };
    private static readonly Option<string> RemovedTags = new("--remove") { Description = "comma-separated tags to remove", HelpName = "LIST" };

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "member join", "Adds a node to a network. For the node itself and registry admins.", [Network, Node, .. JoinToken.Options],
            (context, registry) => context.ShowAsync(
                registry.Client.JoinNetworkAsync(context.Get(Node), context.Get(Network), JoinToken.Read(context), context.Cancel), NetworkFields.Of)),

        new ChangeCommand(
            "member set", "Adds a member or sets its role, regardless of the join rule. Registry admins only.", [Network, Node, NewRole],
            (context, registry) => context.ShowAsync(
                registry.Client.SetMemberAsync(context.Get(Network), context.Get(Node), context.Get(NewRole), context.Cancel), WithSuspension)),

        new ChangeCommand(
            "member leave", "Makes a node leave a network. For the node itself and registry admins.", [Network, Node, CommonOptions.Yes],
            LeaveAsync),

        new ChangeCommand("member kick", "Removes a member from an enterprise network.", [Network, Node, CommonOptions.Yes], KickAsync),

        new RegistryCommand(
            "member role", "Shows a member's role.", [Network, Node, ConnectionOptions.Consistency],
            (context, registry) => context.ShowAsync(
                registry.Client.GetMemberRoleAsync(context.Get(Network), context.Get(Node), registry.ReadOptions, context.Cancel),
                WithSuspension)),

        new ChangeCommand(
            "member promote", "Promotes a member to admin in an enterprise network.", [Network, Node],
            (context, registry) => context.ShowAsync(
                registry.Client.PromoteMemberAsync(context.Get(Network), context.Get(Node), context.Cancel), ToFields)),

        new ChangeCommand(
            "member demote", "Demotes an admin to member in an enterprise network.", [Network, Node],
            (context, registry) => context.ShowAsync(
                registry.Client.DemoteMemberAsync(context.Get(Network), context.Get(Node), context.Cancel), ToFields)),

        new ChangeCommand(
            "member tags", "Shows or changes a member's tags.", [Network, OneOrAll, NewTags, AddedTags, RemovedTags, ConnectionOptions.Consistency], TagsAsync),

        new ChangeCommand(
            "member transfer-ownership", "Hands an enterprise network to another member, or any network to the registry.",
            [Network, NewOwner, ToRegistry, CommonOptions.Yes], TransferAsync),
    ];

    private static async Task TransferAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, node) = (context.Get(Network), context.Find(NewOwner));
        if (node is null != context.Get(ToRegistry))
            throw ToolException.WrongArgument("the network needs exactly one new owner, give either NODE or --to-registry");
        var owner = node is null ? null : await RiskyChange.FindForQuestionAsync(context, registry, node.Value);
        var change = node is null ? $"the registry will own network {network}" : $"node {node} {AccessWarning.WithName(owner, $"will own network {network}")}";
        context.Confirm($"{change}, and the old owner cannot undo this");
        var transfer = node is null
            ? registry.Client.TransferOwnershipToRegistryAsync(network, context.Cancel)
            : registry.Client.TransferOwnershipAsync(network, node.Value, context.Cancel);
        await context.ShowAsync(transfer, done => new() { { "network_id", done.Network }, { "old_owner", done.OldOwner }, { "new_owner", done.NewOwner } });
    }

    private static Task LeaveAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, node) = (context.Get(Network), context.Get(Node));
        var change = new RiskyChange(context, registry)
        {
            Trial = new Transaction().LeaveNetwork(node, network),
            Consequence = $"will leave network {network} and lose its tags, values and invites there",
            Network = network,
            Leaving = node,
        };
        return change.RunAsync(() => context.ShowAsync(
            registry.Client.LeaveNetworkAsync(node, network, context.Cancel), left => new() { { "network_id", left } }));
    }

    private static Task KickAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, node) = (context.Get(Network), context.Get(Node));
        var change = new RiskyChange(context, registry)
        {
            Trial = new Transaction().KickMember(network, node),
            Consequence = $"will be removed from network {network} and lose its tags, values and invites there",
            Network = network,
            Leaving = node,
        };
        return change.RunAsync(() => context.ShowAsync(registry.Client.KickMemberAsync(network, node, context.Cancel), NetworkFields.Of));
    }

    private static Task TagsAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        Option<string>[] given = [.. new[] { NewTags, AddedTags, RemovedTags }.Where(context.Has)];
        if (given.Length > 1) throw Errors.ToolException.WrongArgument("a command makes one change, use only one of --set, --add and --remove");
        switch (context.Find(OneOrAll), given.FirstOrDefault())
        {
            case ({ } node, { } option):
                var list = Parsing.List(context.Get(option));
                var change = option == NewTags ? context.ShowAsync(registry.Client.SetMemberTagsAsync(network, node, list, context.Cancel), ToFields)
                    : option == AddedTags ? context.ShowAsync(registry.Client.AddMemberTagsAsync(network, node, list, context.Cancel), NetworkFields.Of)
                    : context.ShowAsync(registry.Client.RemoveMemberTagsAsync(network, node, list, context.Cancel), NetworkFields.Of);
                return change.ExplainTagsAsync(list);
            case ({ } node, null):
                return context.ShowAsync(registry.Client.GetMemberTagsAsync(network, node, registry.ReadOptions, context.Cancel), ToFields);
            case (null, null):
                var all = registry.Client.EnumerateMemberTagsAsync(network, registry.ReadOptions, context.Cancel)
                    .Select(member => new Fields { { "target_node_id", member.Target }, { "tags", member.Tags } });
                return context.ShowAsync(new("members", ["target_node_id", "tags"], all) { Header = new() { { "network_id", network } } });
            default:
                throw Errors.ToolException.WrongArgument($"{given[0].Name} changes one member, add its node");
        }
    }

    private static Fields WithSuspension(MemberRole member) => ToFields(member).With(new() { { "suspended", member.IsSuspended } });

    private static Fields ToFields(MemberRole member) =>
        new() { { "network_id", member.Network }, { "target_node_id", member.Target }, { "role", member.Role.ToText() } };

    private static Fields ToFields(MemberTags member) =>
        new() { { "network_id", member.Network }, { "target_node_id", member.Target }, { "tags", member.Tags } };
}
