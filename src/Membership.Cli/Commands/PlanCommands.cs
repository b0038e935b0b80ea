using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Files;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;

namespace Membership.Cli.Commands;

/// <summary><c>membership export</c>, <c>plan</c> and <c>apply</c></summary>
internal static class PlanCommands
{
    private const string Stale = "the registry or the file has changed since the plan, and nothing was applied, look at a new plan";

    // Each name takes a query.
    private const int NamesMax = 1_000;

    private static readonly Option<bool> SkipMissing = new("--skip-missing") { Description = "skip listed members whose nodes are not registered" };
    private static readonly Argument<string> File = new("FILE") { Description = "the desired state, in the format that 'export' writes; - for stdin" };
    private static readonly Option<bool> Prune = new("--prune")
    {
        Description = "remove unlisted networks and members, except guests and machines with an imposed lease",
    };
    private static readonly Option<string> PlanId = new("--plan") { Description = "apply only if the plan still has this id", HelpName = "ID" };
    private static readonly Option<bool> InParts = new("--in-parts")
    {
        Description = "if the plan is too large for one transaction, apply it one network at a time",
    };

    private static readonly Option<bool> OtherCluster = new("--allow-other-cluster")
    {
        Description = "accept a file from another cluster, whose node ids may refer to different nodes here",
    };

    private static readonly Argument<string> Output = new("FILE")
    {
        Description = "the file to write; - for stdout (default)",
        DefaultValueFactory = _ => OutputPath.Standard,
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "export", "Exports all networks with their members, roles, tags and policies as JSON, without secrets.", [Output, CommonOptions.Yes], ExportAsync),
        new RegistryCommand(
            "plan", "Shows what 'apply' would change, and which nodes would gain or lose access.", [File, Prune, SkipMissing, OtherCluster], PlanAsync),
        new RegistryCommand(
            "apply", "Updates the registry to match a file, in one transaction. Registry admins only.",
            [File, Prune, SkipMissing, OtherCluster, PlanId, InParts, CommonOptions.Yes, ChangeCommand.Reason], ApplyAsync),
    ];

    private static async Task ExportAsync(CommandContext context, RegistryConnection registry)
    {
        await using var file = await OutputFile.OpenAsync(context, context.Get(Output), isText: true);
        var cluster = (await registry.Client.GetStatusAsync(context.Cancel)).Require().Cluster;
        var networks = await registry.Client.StayAt(cluster).ExportAsync(context.Cancel);
        PlanFileWriter.Write(file.Content, cluster, networks);
        await file.CompleteAsync(context.Cancel);
        context.Show(new() { { "file", file.Path }, { "networks", networks.Count }, { "members", networks.Sum(network => network.Members!.Count) } });
    }

    private static async Task PlanAsync(CommandContext context, RegistryConnection registry)
    {
        var plan = await MakeAsync(context, registry, new(context.Get(File)));
        context.Show(FieldsOf(plan, context.Format));
        if (!plan.IsAtomic) context.Terminal.WriteError($"warning: {TooLarge(plan)}, so 'apply' needs --in-parts");
    }

    private static async Task ApplyAsync(CommandContext context, RegistryConnection registry)
    {
        var file = new PlanFile(context.Get(File));
        var plan = await MakeAsync(context, registry, file);
        if (plan.Steps > 0)
        {
            if (context.Get(PlanId) is { } id && id != plan.Id) throw StalePlan();
            var confirmed = plan;
            if (await ConfirmAsync(context, registry, plan)) plan = await MakeAsync(context, registry, file);
            if (plan.Id != confirmed.Id && !plan.Matches(confirmed)) throw StalePlan();
            await WriteAsync(context, registry, file, plan);
        }

        context.Show(FieldsOf(plan, context.Format));
        RequireListedMembers(file, plan);
    }

    // --skip-missing makes every member optional for the plan, so only the file can say which ones are.
    private static void RequireListedMembers(PlanFile file, Plan plan)
    {
        var optional = from network in file.Networks
                       from member in network.Members ?? []
                       where member.IsOptional
                       select new PlanMember(network.Name, member.Node);
        var missing = plan.KeptOut.Except(optional).GroupBy(member => member.Network, member => member.Node).ToList();
        if (missing.Count == 0) return;
        var members = string.Join("; ", missing.Select(nodes => $"{AccessWarning.ListOf([.. nodes])} of {nodes.Key}"));
        throw new ToolException(
            ExitCode.MembersKeptOut, "members_kept_out",
            $"the rest is applied, but a kick or prune keeps out {members}, readmit each with 'membership member set', or delete it from the file");
    }

    private static async Task WriteAsync(CommandContext context, RegistryConnection registry, PlanFile file, Plan plan)
    {
        var done = 0;
        try
        {
            await (plan.IsAtomic ? plan.ApplyAsync(context.Cancel) : WritePartsAsync());
        }
        catch (Exception e) when (e is PlanException || !plan.IsAtomic)
        {
            var error = e switch
            {
                PlanException fault => file.Explain(fault),
                MembershipRequestException failed => RegistryErrors.Of(failed, registry.EndPoints),
                _ => CommandLine.ToError(e, context.Cancel),
            };
            throw plan.IsAtomic ? error : WithProgress(context, error, done, plan.Steps);
        }

        async Task WritePartsAsync()
        {
            await foreach (var part in plan.ApplyPartsAsync(context.Cancel))
            {
                done += part.Steps;
                context.Terminal.WriteError(part.EndsNetwork ? $"applied: {part.Network}" : $"note: {done} of {plan.Steps} steps are applied");
            }
        }
    }

    private static ToolException WithProgress(CommandContext context, ToolException error, int done, int steps)
    {
        var count = error.ExitCode is ExitCode.OutcomeUnknown or ExitCode.Interrupted ? $"at least {done}" : $"{done}";
        var id = context.Has(PlanId) ? " with the id of a new plan" : "";
        return new(error.ExitCode, error.Code, $"{error.Message}; {count} of {steps} steps were applied, run 'apply' again{id} to finish");
    }

    // Returns true when it has asked the user, which can take any time.
    private static async Task<bool> ConfirmAsync(CommandContext context, RegistryConnection registry, Plan plan)
    {
        var needsParts = !plan.IsAtomic && !context.Get(InParts);
        if (context.Get(CommonOptions.Yes) && !needsParts) return false;
        await ShowWithNamesAsync(context, registry, plan);
        if (needsParts && !(context.Terminal.CanAsk && context.Terminal.Ask($"{TooLarge(plan)}. Apply it network by network?", context.Cancel)))
            throw new ToolException(ExitCode.NotConfirmed, "not_confirmed", $"{TooLarge(plan)}, set --in-parts to apply it network by network");
        var deleted = plan.DeletedNetworks == 0 ? "" : $"{plan.DeletedNetworks} networks will be deleted, ";
        var memberships = $"{Count(plan, AccessEffect.Gains)} memberships will begin, and {Count(plan, AccessEffect.Loses)} will end";
        context.Confirm($"in cluster {plan.Cluster}, {deleted}{memberships}; {plan.Peers.Gained} pairs of peers will be gained, and {plan.Peers.Lost} lost");
        return true;
    }

    private static async Task ShowWithNamesAsync(CommandContext context, RegistryConnection registry, Plan plan)
    {
        var reads = new OptionalReads(registry.Client, context.Cancel);
        var changed = plan.Changes.OrderBy(change => change.Effect == AccessEffect.None).Select(change => change.Node).OfType<NodeId>().Distinct();
        Dictionary<NodeId, NodeInfo> nodes = [];
        foreach (var some in changed.Take(context.Terminal.CanAsk ? NamesMax : 0).Chunk(HeldNetwork.ParallelReads))
        {
            foreach (var node in (await Task.WhenAll(some.Select(reads.NodeAsync))).OfType<NodeInfo>()) nodes[node.Node] = node;
        }

        foreach (var change in plan.Changes) context.Terminal.WriteError($"{change with { Text = WithName(change.Node, change.Text) }}");
        foreach (var remark in plan.Remarks) context.Terminal.WriteError($"{remark with { Text = WithName(remark.Node, remark.Text) }}");

        string WithName(NodeId? node, string text) => AccessWarning.WithName(nodes.GetValueOrDefault(node ?? NodeId.Nobody), text);
    }

    private static async Task<Plan> MakeAsync(CommandContext context, RegistryConnection registry, PlanFile file)
    {
        var cluster = (await registry.Client.GetStatusAsync(context.Cancel)).Require().Cluster;
        if ((file.Cluster ?? cluster) != cluster && !context.Get(OtherCluster))
        {
            var problem = $"{context.Get(File)} is for cluster {file.Cluster}, and this is cluster {cluster}";
            throw new ToolException(ExitCode.Refused, Code.WrongCluster.ToName(), $"{problem}, correct --endpoints or set {OtherCluster.Name}");
        }

        try
        {
            var networks = context.Get(SkipMissing) ? [.. file.Networks.Select(WithOptionalMembers)] : file.Networks;
            return await registry.Client.StayAt(cluster).PlanAsync(networks, context.Get(Prune), context.Cancel);
        }
        catch (PlanException e)
        {
            throw file.Explain(e);
        }
        catch (ArgumentException)
        {
            throw ToolException.WrongArgument($"{context.Get(File)} has a field that is longer than a request of 4 MiB, shorten it");
        }
    }

    private static NetworkDescription WithOptionalMembers(NetworkDescription network) =>
        network with { Members = network.Members?.Select(member => member with { IsOptional = true }).ToList() };

    private static Fields FieldsOf(Plan plan, OutputFormat format) => new()
    {
        { "plan", plan.Id },
        { "steps", plan.Steps },
        { "atomic", plan.IsAtomic },
        { "gain", Count(plan, AccessEffect.Gains) },
        { "lose", Count(plan, AccessEffect.Loses) },
        { "peers_gained", plan.Peers.Gained },
        { "peers_lost", plan.Peers.Lost },
        { "changes", format == OutputFormat.Json ? plan.Changes.Select(FieldsOf) : plan.Changes.Select(change => $"{change}").ToArray() },
        { "remarks", format == OutputFormat.Json ? plan.Remarks.Select(FieldsOf) : plan.Remarks.Select(remark => $"{remark}").ToArray() },
        { "cluster", plan.Cluster },
    };

    private static Fields FieldsOf(PlanRemark remark) => new() { { "network", remark.Network }, { "node_id", remark.Node }, { "remark", remark.Text } };

    private static Fields FieldsOf(PlannedChange change) => new()
    {
        { "network", change.Network },
        { "node_id", change.Node },
        { "access", change.Effect switch { AccessEffect.Gains => "gains", AccessEffect.Loses => "loses", _ => null } },
        { "change", change.Text },
    };

    private static int Count(Plan plan, AccessEffect effect) => plan.Changes.Count(change => change.Effect == effect);

    private static string TooLarge(Plan plan) => $"the plan has {plan.Steps} steps, and is too large for one transaction";

    private static ToolException StalePlan() => new(ExitCode.Refused, Code.ConditionFailed.ToName(), Stale);
}
