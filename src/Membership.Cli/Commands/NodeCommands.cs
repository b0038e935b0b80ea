using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Queries;

namespace Membership.Cli.Commands;

/// <summary><c>membership node …</c></summary>
internal static class NodeCommands
{
    // Each network takes a query.
    private const int NetworksDescribedMax = 100;

    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly Argument<string> NewKeyFile = new("FILE") { Description = "the private key file to create; - for stdout" };
    private static readonly Argument<string> ExternalId = new("EXTERNAL-ID") { Description = "up to 256 bytes; \"\" for none" };
    private static readonly Argument<bool> TaskExec = Arguments.OnOff("whether the node executes tasks");

    private static readonly Option<PublicKey?> KeyFilter = Arguments.PublicKey("only the node that has or had this public key");
    private static readonly Option<bool> IgnoreCase = new("--ignore-case") { Description = "ignore the case of ASCII letters in --external-id" };

    private static readonly Option<DateTimeOffset?> NotSeenSince = Arguments.NotSeenSince();

    private static readonly Option<bool> Overdue = new("--overdue")
    {
        Description = "only nodes that have not renewed for half their lease, the next to expire first",
    };

    private static readonly Option<string> ExternalIdFilter = new("--external-id")
    {
        Description = "only nodes with this external id",
        HelpName = "ID",
    };

    private static readonly Option<PublicKey?> PublicKey = Arguments.PublicKey("the node's public key, 32 bytes in base64 (default: derived from --key)");
    private static readonly Option<string> FirstExternalId = new("--external-id")
    {
        Description = "up to 256 bytes; \"\" for none. Registry admins only",
        HelpName = "ID",
    };

    private static readonly Option<string> NewKey = new("--new-key") { Description = "the new private key (PEM)", HelpName = "FILE", Required = true };

    private static readonly Option<bool> AllowReturn = new("--allow-return")
    {
        Description = "for cleanup jobs: create no removal record, so the machine can re-enrol with its join key",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new ToolCommand(
            "node keygen", "Generates a private key (PEM) and prints its public key (offline).", [NewKeyFile],
            async context =>
            {
                var file = context.Get(NewKeyFile);
                await using var receiver = await OutputPath.TryOpenStreamAsync(context, file, isText: true);
                using var key = receiver is null ? KeyFile.Create(file) : KeyFile.Create(receiver);
                if (receiver is not null) OutputPath.Flush(receiver, file);
                context.Show(new() { { "file", file }, { "public_key", key.PublicKey } });
            }),

        new ChangeCommand(
            "node register", "Registers a node by its public key. For registry admins and, if self-registration is enabled, the key's owner.",
            [PublicKey, FirstExternalId],
            (context, registry) =>
            {
                var key = context.Get(PublicKey) ?? registry.Key?.PublicKey ?? throw ToolException.WrongArgument("no key is set, set --public-key or --key");

                // A key registers itself without a node id. So the command ignores a node id from --node or the environment. Such an id can be set because
                // the key is already registered.
                var client = registry.Key is { } own && own.PublicKey == key ? registry.Client.As(ClientIdentity.NewKey(own)) : registry.Client;
                if (client != registry.Client) context.WarnIfGiven("when a key registers itself", ConnectionOptions.Node);
                return context.ShowAsync(
                    client.RegisterNodeAsync(key, context.Get(FirstExternalId), context.Cancel),
                    registered => new() { { "node_id", registered.Node }, { "public_key", key }, { "existing", registered.Existing } });
            }),

        new RegistryCommand(
            "node list", "Lists nodes with their keys and external ids. Registry admins only.",
            [KeyFilter, ExternalIdFilter, IgnoreCase, Overdue, NotSeenSince, ConnectionOptions.Consistency],
            (context, registry) =>
            {
                var selection = NodeSelection.All with
                {
                    PublicKey = context.Get(KeyFilter),
                    ExternalId = context.Get(ExternalIdFilter),
                    Exact = !context.Get(IgnoreCase),
                    LeaseOverdue = context.Get(Overdue),
                    NotSeenSince = context.Get(NotSeenSince),
                };
                var found = registry.Client.EnumerateNodesAsync(selection, registry.ReadOptions, context.Cancel);
                var nodes = (selection.LeaseOverdue ? found.OrderBy(node => node.ExpiresAt) : found).Select(node => new Fields
                {
                    { "node_id", node.Address.Node },
                    { "address", node.Address },
                    { "task_exec", node.TaskExec },
                    { "registered_at", Timestamp.OfSeconds(node.JoinedAt) },
                    { "public_key", node.PublicKey },
                    { "external_id", node.ExternalId },
                    { "expires_at", Timestamp.OfEnd(node.ExpiresAt) },
                    { "suspended", node.IsSuspended },
                    { "renewed_at", Timestamp.OfEnd(node.RenewedAt) },
                    { "last_seen", Timestamp.OfEnd(node.LastSeen) },
                    { "name", node.Name },
                    { "ip_address", node.IpAddress },
                });
                if (selection.LeaseOverdue) return context.ShowAsync(new("nodes", ["node_id", "expires_at", "renewed_at", "external_id"], nodes));
                string[] columns = ["node_id", "address", "task_exec", "registered_at", "public_key", "external_id"];

                // A script may rely on the external id being last.
                string[] rare = context.Terminal.IsRedirected ? ["suspended"] : ["suspended", "name", "ip_address", "last_seen"];
                return context.ShowAsync(new("nodes", columns, nodes) { RareColumns = rare });
            }),

        new RegistryCommand("node get", "Shows a node, with its names and addresses.", [Node, ConnectionOptions.Consistency], GetAsync),

        new ChangeCommand(
            "node rotate-key", "Replaces a node's key. For the node itself (with its old key) and registry admins.", [Node, NewKey],
            async (context, registry) =>
            {
                registry.RequireCluster("the signature of the new key");
                using var key = KeyFile.Read(context.Get(NewKey)!);
                await context.ShowAsync(
                    registry.Client.RotateNodeKeyAsync(context.Get(Node), key, context.Cancel),
                    rotated => new() { { "node_id", rotated.Node }, { "public_key", key.PublicKey }, { "key_version", rotated.KeyVersion } });
            }),

        new ChangeCommand(
            "node external-id", "Sets a node's external id and applies the roles preassigned to it. Registry admins only.", [Node, ExternalId],
            (context, registry) => context.ShowAsync(
                registry.Client.SetExternalIdAsync(context.Get(Node), context.Get(ExternalId), context.Cancel),
                changed => new() { { "node_id", changed.Node }, { "external_id", changed.ExternalId } })),

        new ChangeCommand(
            "node task-exec", "Sets a node's task-exec flag. For the node itself and registry admins.", [Node, TaskExec],
            (context, registry) => context.ShowAsync(
                registry.Client.SetTaskExecAsync(context.Get(Node), context.Get(TaskExec), context.Cancel),
                changed => new() { { "node_id", changed.Node }, { "task_exec", changed.TaskExec } })),

        new ChangeCommand(
            "node deregister", "Deletes a node and removes it from every network. For the node itself and registry admins.",
            [Node, AllowReturn, CommonOptions.Yes], DeregisterAsync),
    ];

    private static async Task GetAsync(CommandContext context, RegistryConnection registry)
    {
        var reading = registry.Client.GetNodeAsync(context.Get(Node), registry.ReadOptions, context.Cancel);
        var memberships = await FindMembershipsAsync(context, registry, (await reading).Require());
        await context.ShowAsync(reading, node => new()
        {
            { "node_id", node.Node },
            { "public_key", node.PublicKey },
            { "key_version", node.KeyVersion },
            { "task_exec", node.TaskExec },
            { "registered_at", Timestamp.OfSeconds(node.RegisteredAt) },
            { "networks", node.Networks },
            { "external_id", node.ExternalId },
            { "expires_at", Timestamp.OfEnd(node.ExpiresAt) },
            { "lifetime_s", (long?)node.Lifetime?.TotalSeconds },
            { "lifetime_set_by", node.LifetimeSetBy },
            { "suspended", node.IsSuspended },
            { "renewed_at", Timestamp.OfEnd(node.RenewedAt) },
            { "last_seen", Timestamp.OfEnd(node.LastSeen) },
            { "fingerprint", node.PublicKey.Fingerprint },
            { "names", memberships.Select(member => member.Name).OfType<string>().Distinct().ToList() },
            { "ip_addresses", memberships.Select(member => member.IpAddress).OfType<string>().Distinct().ToList() },
        });
    }

    private static async Task<List<MemberInfo>> FindMembershipsAsync(CommandContext context, RegistryConnection registry, NodeInfo node)
    {
        List<MemberInfo> memberships = [];
        foreach (var network in node.Networks.Take(NetworksDescribedMax))
        {
            try
            {
                if (await MachineCommands.FindAsync(context, registry, network, node.Node) is { } member) memberships.Add(member);
            }
            catch (MembershipRequestException e) when (e.Code is Code.InvalidArgument or Code.NetworkNotFound)
            {
                // A 2.0 replica cannot select a member, and the network may have been deleted meanwhile.
            }
        }

        return memberships;
    }

    private static Task DeregisterAsync(CommandContext context, RegistryConnection registry)
    {
        var id = context.Get(Node);
        var allowsReturn = context.Get(AllowReturn);
        var change = new RiskyChange(context, registry)
        {
            Trial = new Transaction().DeregisterNode(id, allowsReturn),
            Consequence = "will leave every network and lose its id and its values permanently",
            Leaving = id,
            AllowsReturn = allowsReturn,
        };
        return change.RunAsync(() => context.ShowAsync(
            registry.Client.DeregisterNodeAsync(id, allowsReturn, context.Cancel),
            removed => new() { { "node_id", removed.Node }, { "existing", removed.Existing } }));
    }
}
