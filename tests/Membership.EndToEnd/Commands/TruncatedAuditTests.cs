using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Trait("Category", "Extended")]
public sealed class TruncatedAuditTests
{
    private const int Steps = 1_000;

    [Fact]
    public async Task A_query_with_a_start_fails_if_later_records_are_gone()
    {
        await using var replicas = HostedReplica.Cluster("a");
        replicas.StartAll("ops", "--bootstrap");
        await replicas.AgreeAsync();
        await using var client = replicas.Connect("ops");
        var node = await Replica.SecretTests.RegisterAsync(client);
        for (var records = 0; records <= Limits.Production.AuditRecordsMax; records += Steps)
        {
            var changes = new Transaction();
            for (var step = 0; step < Steps; step++) changes.SetTaskExec(node, step % 2 == 0);
            (await client.RunTransactionAsync(changes)).Require();
        }

        string[] query = ["audit", "--action", "node.registered", "-o", "json"];
        var export = replicas.DataOf("export");
        foreach (var start in new string[][] { ["--since", "1h"], ["--from-revision", "1"], ["--since", "1h", "--to", export] })
            (await replicas.RunAsync([.. query, .. start])).Failed(ExitCode.Refused, "audit_truncated");
        Assert.False(File.Exists(export));
        Assert.Equal(ExitCode.Ok, (await replicas.RunAsync(query)).ExitCode);
        Assert.Empty((await replicas.RunAsync([.. query, "--since", "2999-01-01"])).Lines());
    }
}
