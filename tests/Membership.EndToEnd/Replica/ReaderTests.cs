using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Server.Commands;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>A reader and its voters as real processes, with TLS and the cluster's secret.</summary>
[Trait("Category", "Nightly")]
public sealed class ReaderTests
{
    private const string Cluster = "read";
    private static readonly string[] Voters = ["a", "b", "c"];

    [Fact]
    [RunsCommand("cluster add-reader")]
    public async Task A_reader_is_added_outlives_the_voters_and_is_removed()
    {
        await using var replicas = new ProcessCluster([.. Voters, "far"]);
        var tls = Path.Combine(replicas.Folder, "tls");
        Assert.Equal(0, CertificatesCommand.Run([tls, .. replicas.Ids]));
        foreach (var id in Voters) Start(id, Voters, "--bootstrap");
        await replicas.AgreeAsync();
        StartReader();
        await replicas.LoggedAsync("far", "membership cluster add-reader far");
        (await replicas.RunAsync("cluster", "add-reader", "far", "nonsense")).Failed(ExitCode.Refused, "invalid_argument");
        await Tool.RunUntilOkAsync(() => replicas.RunAsync("cluster", "add-reader", "far", $"{replicas.PortsOf("far").Peer}"));
        await replicas.AgreeAsync();

        await using var client = replicas.Connect(Cluster, "far");
        using var key = NodeKey.FromSeed(new byte[NodeKey.SeedBytes]);
        var node = (await client.RegisterNodeAsync(key.PublicKey)).Require().Node;
        (await client.GetNodeAsync(node)).Require();
        await Tool.RunUntilOkAsync(() => replicas.RunAsync("health"));
        await Wait.ForAsync(
            () => replicas.RunAsync("cluster", "status"),
            run => run.ExitCode == ExitCode.Ok && run.Rows().Any(row => row is ["far", "reader", "b", "0", ..]) && run.Value("voters") == "3",
            "the reader in the status");
        var status = (await Tool.RunUntilOkAsync(() => replicas.RunAsync("cluster", "status", "-o", "json"))).Document();
        Assert.Equal((3, "far"), (status.GetProperty("voters").GetInt32(), status.GetProperty("readers")[0].GetProperty("replica").GetString()));

        await replicas.KillAsync(replicas.Ids);
        StartReader();
        await using var alone = replicas.Connect(Cluster, "far");
        var stale = await alone.GetNodeAsync(node, new QueryOptions { Consistency = Consistency.Stale });
        stale.Require();
        Assert.True(stale.Age > TimeSpan.Zero);
        var listed = await Tool.RunAsync("network", "list", "--consistency", "stale", "--endpoints", $"{replicas.PortsOf("far").Wire}");
        Assert.Contains("s old", listed.Error, StringComparison.Ordinal);

        foreach (var id in Voters) Start(id, Voters);
        await replicas.AgreeAsync();

        // The reader forwards its own removal, and may stop before it answers.
        string[] through = ["--token-file", replicas.TokenFile, "--endpoints", $"{replicas.PortsOf("far").Wire},{replicas.PortsOf("a").Wire}"];
        await Tool.RunUntilOkAsync(() => Tool.RunAsync(["cluster", "remove", "far", "--yes", .. through]));
        await replicas.LoggedAsync("far", "The cluster removed this reader");

        void StartReader() => Start("far", ["far", "a"], "--reader", "--reader-sources", "b");

        void Start(string id, string[] list, params string[] more) => replicas.Start(
            id, Cluster, list,
            ["--tls-certificate", Path.Combine(tls, $"{id}.pem"), "--tls-key", Path.Combine(tls, $"{id}.key"), "--tls-authority", Path.Combine(tls, "ca.pem"), .. more]);
    }
}
