using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Cli.Commands;

/// <summary><c>membership status</c>, <c>health</c>, <c>peers</c> and <c>cluster status</c>.</summary>
internal static class StatusCommands
{
    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand("status", "Shows the status that each replica reports.", [], StatusAsync),
        new RegistryCommand("health", "Checks the cluster for problems. Without a token, checks only the replicas in --endpoints.", [], HealthAsync),
        new RegistryCommand("peers", "Lists the cluster's replicas. Registry admins only.", [], PeersAsync),
        new RegistryCommand(
            "cluster status", "Shows the leader, voters and readers, and how many more failures the cluster can tolerate. Registry admins only.",
            [], SumUpAsync),
    ];

    private static async Task StatusAsync(CommandContext context, RegistryConnection registry)
    {
        var reports = await EndPointStatus.ReadAllAsync(registry, context.Cancel);
        string[] columns = ["endpoint", "replica", "leader", "term", "commit", "applied", "revision", "lag_ms", "problem", "cause"];
        await context.ShowAsync(new("replicas", columns, reports.Select(report => new Fields
        {
            { "endpoint", report.EndPoint },
            { "cluster", report.Status?.Cluster },
            { "replica", report.Status?.Replica },
            { "leader", report.Status?.Leader },
            { "term", report.Status?.Term },
            { "commit", report.Status?.CommitIndex },
            { "applied", report.Status?.AppliedIndex },
            { "revision", report.Status?.Revision },
            { "digest", report.Status?.Digest },
            { "lag_ms", report.Status?.LagMs },
            { "version", report.Status?.Version },
            { "problem", report.Problem },
            { "cause", report.Failure?.Text },
        })));
        EndPointStatus.RequireAny(registry, reports);
    }

    private static async Task HealthAsync(CommandContext context, RegistryConnection registry)
    {
        var reports = await EndPointStatus.ReadAllAsync(registry, context.Cancel);
        List<HealthCheck> checks = [.. HealthCheck.OfReports(reports), .. HealthCheck.OfClocks(reports, DateTimeOffset.UtcNow)];
        var (ofCluster, tolerance) = registry.HasToken && reports.Any(report => report.Status is not null)
            ? await CheckClusterAsync(context, registry)
            : ([], null);
        checks.AddRange(ofCluster);
        var rows = checks.Select(check => new Fields
        {
            { "check", check.Name },
            { "subject", check.Subject },
            { "ok", check.IsOk },
            { "problem", check.Problem },
        });
        await context.ShowAsync(new("checks", ["check", "subject", "ok", "problem"], rows)
        {
            Header = new Fields { { "healthy", checks.TrueForAll(check => check.IsOk) } }.With(ToFields(tolerance)),
        });
        EndPointStatus.RequireAny(registry, reports);
        if (checks.Find(check => !check.IsOk) is { } bad)
            throw new ToolException(ExitCode.Unhealthy, "unhealthy", $"{bad.Name} of {bad.Subject}: {bad.Problem}, see its log and 'membership peers'");
    }

    private static async Task<(IEnumerable<HealthCheck>, FaultTolerance?)> CheckClusterAsync(CommandContext context, RegistryConnection registry)
    {
        try
        {
            var replicas = (await registry.Client.GetClusterStatusAsync(context.Cancel)).Require();
            var audit = await registry.Client.GetAuditAsync(filter: null, new() { Limit = 1, Consistency = Consistency.Stale }, context.Cancel);
            var window = HealthCheck.OfAudit((audit as Done<AuditPage>)?.Answer, DateTimeOffset.UtcNow);
            var range = await registry.Client.GetAddressRangeAsync(new() { Consistency = Consistency.Stale }, context.Cancel);
            var addresses = HealthCheck.OfAddresses((range as Done<AddressRangeInfo>)?.Answer, replicas);
            return ([.. HealthCheck.OfCluster(replicas), .. addresses, .. window], ReplicaAnswer.ToleranceOf(replicas));
        }
        catch (MembershipRequestException e) when (e.MayRetry)
        {
            return ([new("is_served", "cluster", e.CodeName)], null);
        }
    }

    private static async Task PeersAsync(CommandContext context, RegistryConnection registry)
    {
        var done = await registry.Client.GetClusterStatusAsync(context.Cancel).DoneAsync();
        string[] columns =
            ["replica", "role", "raft_address", "peer_address", "term", "commit", "applied", "lag", "snapshot", "revision", "health", "client_address"];
        await context.ShowAsync(new("replicas", columns, done.Answer.Select(ToFields))
        {
            Header = new Fields { { "revision", done.Revision } }.With(ToFields(ReplicaAnswer.ToleranceOf(done.Answer))),
        });
    }

    private static async Task SumUpAsync(CommandContext context, RegistryConnection registry)
    {
        var done = await registry.Client.GetClusterStatusAsync(context.Cancel).DoneAsync();
        var leader = done.Answer.Where(replica => replica.Role == "leader").MaxBy(replica => replica.Progress?.Term);
        var summary = new Fields { { "leader", leader?.Replica }, { "revision", done.Revision } }.With(ToFields(ReplicaAnswer.ToleranceOf(done.Answer)));
        var readers = done.Answer.Where(replica => replica.IsReader).Select(ToFields).ToList();

        // The table of a list leaves its header out.
        if (readers.Count == 0 || context.Format == OutputFormat.Table) context.Show(summary);
        if (readers.Count > 0) await context.ShowAsync(new("readers", ["replica", "role", "source", "lag", "age_ms", "health"], readers) { Header = summary });
    }

    private static Fields ToFields(FaultTolerance? tolerance) => new()
    {
        { "voters", tolerance?.Voters },
        { "healthy_voters", tolerance?.HealthyVoters },
        { "failures_tolerated", tolerance?.Failures },
    };

    private static Fields ToFields(ReplicaAnswer replica) => new()
    {
        { "replica", replica.Replica },
        { "role", replica.Role },
        { "voter", replica.IsVoter },
        { "reader", replica.IsReader },
        { "source", replica.Source },
        { "age_ms", replica.AgeMs },
        { "raft_address", replica.RaftAddress },
        { "peer_address", replica.PeerAddress },
        { "client_address", replica.ClientAddress },
        { "term", replica.Progress?.Term },
        { "commit", replica.Progress?.CommitIndex },
        { "applied", replica.Progress?.AppliedIndex },
        { "lag", replica.Progress?.Lag },
        { "revision", replica.Progress?.Revision },
        { "digest", replica.Progress?.Digest },
        { "snapshot", replica.Progress?.SnapshotIndex },
        { "version", replica.Progress?.Version },
        { "held_version", replica.HeldVersion },
        { "founding_id", replica.FoundingId },
        { "state_bytes", replica.StateBytes },
        { "state_bytes_max", replica.StateBytesMax },
        { "own_state_bytes_max", replica.OwnStateBytesMax },
        { "secret_id", replica.SecretId },
        { "other_secret_id", replica.OtherSecretId },
        { "admin_tokens", replica.AdminTokens },
        { "weak_tokens", replica.WeakTokens },
        { "certificate_until", replica.CertificateUntil },
        { "renewal", replica.Renewal },
        { "health", replica.Health },
    };
}
