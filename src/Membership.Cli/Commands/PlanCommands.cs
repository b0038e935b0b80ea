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
        new RegistryCommand("plan", "Shows what 'apply' would change, and which nodes would gain or lose access.", [File, Prune, OtherCluster], WithFile(PlanAsync)),
        new RegistryCommand(
            "apply", "Updates the registry to match a file, in one transaction. Registry admins only.",
            [File, Prune, OtherCluster, PlanId, InParts, CommonOptions.Yes, ChangeCommand.Reason], WithFile(ApplyAsync)),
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

    private static async Task PlanAsync(CommandContext context, Func<Task<Plan>> make)
    {
        var plan = await make();
        context.Show(FieldsOf(plan, context.Format));
        if (!plan.IsAtomic) context.Terminal.WriteError($"warning: {TooLarge(plan)}, so 'apply' needs --in-parts");
    }

    private static async Task ApplyAsync(CommandContext context, Func<Task<Plan>> make)
    {
        var plan = await make();
        if (plan.Steps > 0)
        {
            if (context.Get(PlanId) is { } id && id != plan.Id) throw StalePlan();
            if (Confirm(context, plan)) plan = await make() is var again && again.Id == plan.Id ? again : throw StalePlan();
            if (plan.IsAtomic) await plan.ApplyAsync(context.Cancel);
            else await plan.ApplyInPartsAsync(network => context.Terminal.WriteError($"applied: {network}"), context.Cancel);
        }

        context.Show(FieldsOf(plan, context.Format));
    }

    // Returns true when it has asked the user, which can take any time.
    private static bool Confirm(CommandContext context, Plan plan)
    {
        var needsParts = !plan.IsAtomic && !context.Get(InParts);
        if (context.Get(CommonOptions.Yes) && !needsParts) return false;
        foreach (var line in plan.Changes.Concat<object>(plan.Remarks)) context.Terminal.WriteError($"{line}");
        if (needsParts && !(context.Terminal.CanAsk && context.Terminal.Ask($"{TooLarge(plan)}. Apply it network by network?", context.Cancel)))
            throw new ToolException(ExitCode.NotConfirmed, "not_confirmed", $"{TooLarge(plan)}, set --in-parts to apply it network by network");
        var deleted = plan.DeletedNetworks == 0 ? "" : $"{plan.DeletedNetworks} networks will be deleted, ";
        var memberships = $"{Count(plan, AccessEffect.Gains)} memberships will begin, and {Count(plan, AccessEffect.Loses)} will end";
        context.Confirm($"in cluster {plan.Cluster}, {deleted}{memberships}; {plan.Peers.Gained} pairs of peers will be gained, and {plan.Peers.Lost} lost");
        return true;
    }

    private static Func<CommandContext, RegistryConnection, Task> WithFile(Func<CommandContext, Func<Task<Plan>>, Task> run) => async (context, registry) =>
    {
        var file = new PlanFile(context.Get(File));
        var cluster = (await registry.Client.GetStatusAsync(context.Cancel)).Require().Cluster;
        if ((file.Cluster ?? cluster) != cluster && !context.Get(OtherCluster))
        {
            var problem = $"{context.Get(File)} is for cluster {file.Cluster}, and this is cluster {cluster}";
            throw new ToolException(ExitCode.Refused, Code.WrongCluster.ToName(), $"{problem}, correct --endpoints or set {OtherCluster.Name}");
        }

        try
        {
            await run(context, () => registry.Client.StayAt(cluster).PlanAsync(file.Networks, context.Get(Prune), context.Cancel));
        }
        catch (PlanException e)
        {
            throw file.Explain(e);
        }
        catch (ArgumentException)
        {
            throw ToolException.WrongArgument($"{context.Get(File)} has a field that is longer than a request of 4 MiB, shorten it");
        }
    };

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
