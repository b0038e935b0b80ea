using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Queries;

namespace Membership.Cli.Commands;

/// <summary><c>membership member list</c>, <c>approve</c> and <c>rename</c>.</summary>
internal static class MachineCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly Argument<string> NewName = new("NAME") { Description = "1 to 63 characters of a-z 0-9 -, not only digits" };
    private static readonly Option<string> Tag = new("--tag") { Description = "only members with this tag", HelpName = "TAG" };
    private static readonly Option<DateTimeOffset?> NotSeenSince = Arguments.NotSeenSince();

    private static readonly Option<string> Role = new("--role")
    {
        Description = "only members with this role",
        HelpName = "owner|admin|member",
        CustomParser = Parsing.Of<string>(word => word is "owner" or "admin" or "member" ? word : null, "owner, admin or member"),
    };

    private static readonly Option<string> Status = new("--status")
    {
        Description = "only members with this status",
        HelpName = "active|waiting|enrolling|suspended",
        CustomParser = Parsing.Of<string>(
            word => Enum.GetValues<MemberStatus>().Select(TextOf).Contains(word) ? word : null, "active, waiting, enrolling or suspended"),
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "member list", "Lists a network's members in join order, with their names, addresses and status.",
            [Network, Role, Tag, Status, NotSeenSince, ConnectionOptions.Consistency], ListAsync),

        new ChangeCommand(
            "member approve", "Approves a machine that waits for it. It never lifts a suspension.", [Network, Node, CommonOptions.Yes], ApproveAsync),

        new ChangeCommand(
            "member rename", "Sets a member's name.", [Network, Node, NewName],
            (context, registry) => context.ShowAsync(
                registry.Client.RenameMemberAsync(context.Get(Network), context.Get(Node), context.Get(NewName), context.Cancel),
                renamed => NetworkFields.Of(renamed).With(new() { { "name", context.Get(NewName) } }))),
    ];

    /// <summary>Returns one member; null if the node is none.</summary>
    public static ValueTask<MemberInfo?> FindAsync(CommandContext context, RegistryConnection registry, NetworkId network, NodeId node) =>
        registry.Client.EnumerateNodesAsync(NodeSelection.All with { Network = network, Node = node }, registry.ReadOptions, context.Cancel)
            .FirstOrDefaultAsync(context.Cancel);

    public static string TextOf(MemberStatus status) => status.ToString().ToLowerInvariant();

    private static Task ListAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, role, tag, status) = (context.Get(Network), context.Get(Role), context.Get(Tag), context.Get(Status));
        if (tag is not null && TagFormat.FindProblem([tag]) is { } problem) context.Terminal.WriteError($"warning: {problem}");
        var found = context.Get(NotSeenSince) is { } since
            ? registry.Client.EnumerateNodesAsync(NodeSelection.All with { Network = network, NotSeenSince = since }, registry.ReadOptions, context.Cancel)
            : registry.Client.EnumerateNodesAsync(network, registry.ReadOptions, context.Cancel);
        var members = found
            .Where(member => role is null || member.Role.ToText() == role)
            .Where(member => tag is null || member.Tags.Contains(tag))
            .Where(member => status is null || TextOf(member.Status) == status);

        string[] columns = ["node_id", "name", "ip_address", "status", "last_seen", "role", "member_tags", "expires_at", "external_id"];
        string[] rare = ["node_suspended", "claimed_name", "fingerprint", "earlier_removal", "join_key_id", "join_key_label"];
        return context.ShowAsync(new("nodes", columns, members.Select(ToFields)) { Header = new() { { "network_id", network } }, RareColumns = rare });
    }

    private static async Task ApproveAsync(CommandContext context, RegistryConnection registry)
    {
        var (network, node) = (context.Get(Network), context.Get(Node));
        var waiting = await FindAsync(context, registry, network, node) is { Status: MemberStatus.Waiting } member ? member : null;
        if (waiting?.EarlierRemoval is { } removal)
            context.Terminal.WriteError($"warning: this key pair was removed from the network before ({removal.Cause.ToText()}, {removal.RemovedAt:u})");
        if (waiting is not null && context.WillAsk)
        {
            context.Confirm(
                $"node {node} claims the name '{waiting.ClaimedName}', has used the join key '{waiting.AdmittedBy?.Label}', "
                + $"and must show the fingerprint {waiting.PublicKey?.Fingerprint}");
        }

        await context.ShowAsync(
            registry.Client.ApproveMemberAsync(network, node, context.Cancel), approved => NetworkFields.Of(approved).With(OfWaiting(waiting)));
    }

    private static Fields ToFields(MemberInfo member) => new Fields
    {
        { "node_id", member.Node },
        { "name", member.Name },
        { "ip_address", member.IpAddress },
        { "status", TextOf(member.Status) },
        { "last_seen", Timestamp.OfEnd(member.LastSeen) },
        { "external_id", member.ExternalId },
        { "address", member.Address },
        { "role", member.Role == Membership.Role.None ? null : member.Role.ToText() },
        { "member_tags", member.Tags },
        { "task_exec", member.TaskExec },
        { "joined_at", Timestamp.OfSeconds(member.JoinedAt) },
        { "expires_at", Timestamp.OfEnd(member.ExpiresAt) },
        { "tags_set_by", member.TagsSetBy },
        { "expiry_set_by", member.ExpirySetBy },
        { "suspended", member.IsSuspended },
        { "node_suspended", member.IsNodeSuspended },
        { "awaits_approval", member.AwaitsApproval },
    }.With(OfWaiting(member.AwaitsApproval ? member : null));

    private static Fields OfWaiting(MemberInfo? member) => new()
    {
        { "claimed_name", member?.ClaimedName },
        { "fingerprint", member?.PublicKey?.Fingerprint },
        { "join_key_id", member?.AdmittedBy?.KeyId },
        { "join_key_label", member?.AdmittedBy?.Label },
        { "earlier_removal", member?.EarlierRemoval?.Cause.ToText() },
    };
}
