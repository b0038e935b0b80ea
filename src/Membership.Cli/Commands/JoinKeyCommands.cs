using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Cli.Commands;

/// <summary><c>membership join-key …</c> and <c>membership node enrol</c></summary>
internal static class JoinKeyCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly SecretOption Key = new("--join-key", "join key");
    private static readonly Option<string> Label = new("--label") { Description = "a description of the key, up to 256 bytes", HelpName = "TEXT" };
    private static readonly Option<string> Tags = new("--tags") { Description = "comma-separated tags to give new members", HelpName = "LIST" };

    private static readonly Argument<uint> KeyId = new("KEY-ID")
    {
        Description = "the key id, from 'join-key list'",
        CustomParser = Parsing.Of(Parsing.Number<uint>, "the id of a key"),
    };

    private static readonly Option<Expiry?> End = new("--expires")
    {
        Description = $"when the key expires: {Arguments.ExpiryForms} (default: 90d)",
        HelpName = "END",
        CustomParser = Parsing.OfTime(Parsing.Expiry, Arguments.ExpiryForms),
    };

    private static readonly Option<uint?> Uses = new("--uses")
    {
        Description = "how many times the key can be used, or unlimited (default: 1)",
        HelpName = "N",
        CustomParser = Parsing.Of<uint?>(ParseUses, "a number from 1, or unlimited"),
    };

    private static readonly Option<TimeSpan?> MemberLifetime = new("--member-lifetime")
    {
        Description = "how long each new membership lasts, such as 8h or 30d",
        HelpName = "TIME",
        CustomParser = Parsing.OfTime(Parsing.Lifetime, "a time such as 8h or 30d"),
    };

    private static readonly Option<bool> Enrols = new("--enrols") { Description = "let the key register new nodes with 'node enrol'; registry admins only" };

    private static readonly Option<bool> RequiresApproval = new("--requires-approval")
    {
        Description = "with --enrols: new members have no access until 'member approve'",
    };

    private static readonly Option<TimeSpan?> NodeLifetime = new("--node-lifetime")
    {
        Description = "with --enrols, --uses and --expires: make new nodes ephemeral, with this lease TTL",
        HelpName = "TIME",
        CustomParser = Parsing.OfTime(Parsing.Lifetime, "a time such as 1d"),
    };

    private static readonly Option<string> ExternalId = new("--external-id")
    {
        Description = "with --enrols: the person to whom the machines belong; each new node gets this external id",
        HelpName = "ID",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new ChangeCommand(
            "join-key create", "Creates a join key, which admits nodes under any join rule. No other command shows the key.",
            [Network, Label, End, Uses, Tags, MemberLifetime, Enrols, RequiresApproval, NodeLifetime, ExternalId], CreateAsync),

        new RegistryCommand("join-key list", "Lists a network's join keys, without their secrets.", [Network, ConnectionOptions.Consistency], ListAsync),

        new ChangeCommand(
            "join-key revoke", "Revokes a join key. Existing members stay in the network.", [Network, KeyId],
            (context, registry) => context.ShowAsync(
                registry.Client.RevokeJoinKeyAsync(context.Get(Network), context.Get(KeyId), context.Cancel),
                id => new() { { "network_id", context.Get(Network) }, { "key_id", id } })),

        new ChangeCommand(
            "join-key use", "Adds a node to a network using a join key. For the node itself and registry admins.", [Node, .. Key.Options],
            (context, registry) => context.ShowAsync(
                registry.Client.JoinWithKeyAsync(context.Get(Node), ReadKey(context), context.Cancel), NetworkFields.Of)),

        new ChangeCommand(
            "node enrol", "Registers a node with the key in --key and adds it to the join key's network. A member can run it again.", Key.Options,
            EnrolAsync),
    ];

    private static async Task EnrolAsync(CommandContext context, RegistryConnection registry)
    {
        if (registry.Key is not null) context.WarnIfGiven("when a key enrols", ConnectionOptions.Node);
        var enrolling = registry.Client.EnrolNodeAsync(KeyToEnrol(context, registry), ReadKey(context), context.Cancel);
        await context.ShowAsync(
            enrolling,
            enrolled => new()
            {
                { "node_id", enrolled.Node },
                { "network_id", enrolled.Network },
                { "address", enrolled.Address },
                { "role", enrolled.Role.ToText() },
                { "existing", enrolled.Existing },
                { "expires_at", Timestamp.OfEnd(enrolled.ExpiresAt) },
                { "key_not_applied", enrolled.KeyNotApplied },
                { "suspended", enrolled.IsSuspended },
                { "awaits_approval", enrolled.AwaitsApproval },
            });
        var result = (await enrolling).Require();
        if (result.AwaitsApproval)
        {
            context.Terminal.WriteError(
                $"warning: the machine waits for approval, a manager can approve it with 'membership member approve {result.Network} {result.Node}'");
        }

        if (result is not { KeyNotApplied: true, Existing: var wasMember }) return;
        context.Terminal.WriteError(wasMember
            ? "warning: the join key has not taken effect wholly, see the replica's log for the reason"
            : "warning: the node keeps its lifetime or expiry, because a caller has set it, or it is an owner or an admin, or has other networks");
    }

    private static NodeKey KeyToEnrol(CommandContext context, RegistryConnection registry) => context.Get(CommonOptions.DryRun)
        ? throw ToolException.WrongArgument("a new key cannot sign a dry run, leave out --dry-run")
        : registry.Key ?? throw ToolException.WrongArgument("no key is set, create one with 'membership node keygen FILE' and set --key");

    private static string ReadKey(CommandContext context) => Key.Read(context) ?? throw ToolException.WrongArgument("no join key is set, set --join-key-file");

    private static async Task CreateAsync(CommandContext context, RegistryConnection registry)
    {
        if (context.Get(RequiresApproval) && !context.Get(Enrols))
            throw ToolException.WrongArgument($"only a key that enrols can require approval, add {Enrols.Name}");
        if (context.Get(ExternalId) is not null && !context.Get(Enrols))
            throw ToolException.WrongArgument($"only a key that enrols can give an external id, add {Enrols.Name}");
        if (context.Get(NodeLifetime) is not null && (context.Get(Uses) is null || context.Get(End) is null))
            throw ToolException.WrongArgument($"a machine whose lease lapses can return only with a valid key, so set both {Uses.Name} and {End.Name}");
        var key = new NewJoinKey
        {
            Label = context.Get(Label),
            Uses = context.Get(Uses),
            Tags = Parsing.List(context.Get(Tags)),
            MemberLifetime = context.Get(MemberLifetime),
            Enrols = context.Get(Enrols),
            RequiresApproval = context.Get(RequiresApproval),
            NodeLifetime = context.Get(NodeLifetime),
            ExternalId = context.Get(ExternalId),
        };
        if (context.Get(End) is { } expiry) key = key with { Expiry = expiry };
        await context.ShowAsync(
            registry.Client.CreateJoinKeyAsync(context.Get(Network), key, context.Cancel),
            created => new()
            {
                { "network_id", created.Network },
                { "key_id", created.KeyId },
                { "key", created.Key },
                { "expires_at", Timestamp.OfEnd(created.ExpiresAt ?? Estimate(key.Expiry)) },
                { "uses", created.Uses },
                { "tags", key.Tags },
                { "member_lifetime_s", (long?)created.MemberLifetime?.TotalSeconds },
                { "enrols", created.Enrols },
                { "requires_approval", created.RequiresApproval },
                { "node_lifetime_s", (long?)created.NodeLifetime?.TotalSeconds },
                { "external_id", key.ExternalId },
            }).ExplainTagsAsync(key.Tags);
        if (key is { MemberLifetime: not null, Uses: > 1 })
            context.Terminal.WriteError($"warning: a guest can rejoin under a new key pair with a new lifetime, give each its own key with {Uses.Name} 1");
        if (key.Uses != NewJoinKey.Unlimited && key.NodeLifetime < TimeSpan.FromDays(1))
            context.Terminal.WriteError($"warning: a machine whose lease lapses cannot return once the key is used up, set {NodeLifetime.Name} to 1d or more");
    }

    private static uint? ParseUses(string word)
    {
        if (word == "unlimited") return NewJoinKey.Unlimited;
        return Parsing.Number<uint>(word) is > 0 and var uses ? uses : null;
    }

    // The answer to a dry run has no date.
    private static DateTimeOffset? Estimate(Expiry expiry) =>
        expiry.Seconds == 0 ? null : (expiry.IsDate ? DateTimeOffset.UnixEpoch : DateTimeOffset.UtcNow).AddSeconds(expiry.Seconds);

    private static async Task ListAsync(CommandContext context, RegistryConnection registry)
    {
        var network = context.Get(Network);
        var all = (await registry.Client.ListJoinKeysAsync(network, registry.ReadOptions, context.Cancel)).Require();
        var keys = all.Select(key => new Fields
        {
            { "key_id", key.KeyId },
            { "creator_node_id", key.Creator },
            { "created", Timestamp.OfSeconds(key.CreatedAt) },
            { "expires_at", Timestamp.OfEnd(key.ExpiresAt) },
            { "uses", key.Uses },
            { "used", key.Used },
            { "tags", key.Tags },
            { "member_lifetime_s", (long?)key.MemberLifetime?.TotalSeconds },
            { "label", key.Label },
            { "enrols", key.Enrols },
            { "requires_approval", key.RequiresApproval },
            { "node_lifetime_s", (long?)key.NodeLifetime?.TotalSeconds },
            { "expires_soon", key.ExpiresSoon },
            { "external_id", key.ExternalId },
        });
        string[] columns = ["key_id", "uses", "used", "expires_at", "tags", "member_lifetime_s", "enrols", "label"];
        string[] rare = ["requires_approval", "expires_soon", "external_id"];
        await context.ShowAsync(new("keys", columns, keys) { Header = new() { { "network_id", network } }, RareColumns = rare });
        foreach (var key in all.Where(key => key.ExpiresSoon))
            context.Terminal.WriteError($"warning: join key {key.KeyId} is in use and expires within a week, give new machines another key before then");
    }
}
