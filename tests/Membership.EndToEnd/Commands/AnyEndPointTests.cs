using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>The client finds the other replicas from any endpoint.</summary>
[Trait("Category", "Extended")]
public sealed class AnyEndPointTests
{
    private static readonly string[] Voters = ["a", "b", "c"];

    [Fact]
    public async Task One_endpoint_is_enough_even_if_it_is_new_or_dies()
    {
        await using var replicas = HostedReplica.Cluster("a", "b", "c", "d");
        foreach (var id in Voters) replicas.Start(id, "any", Voters, "--bootstrap");
        replicas.Start("d", "any", ["a", "d"]);
        await Wait.ForAsync(
            () => replicas.RunAsync("peers", "-o", "json"),
            run => run.ExitCode == ExitCode.Ok
                && Voters.All(id => run.Output.Contains($"\"client_address\": \"{replicas.PortsOf(id).Wire}\"", StringComparison.Ordinal)),
            "all voters to report their client addresses");

        await Tool.RunUntilOkAsync(() => replicas.RunAsync("cluster", "correct-time", "--yes"));
        string[] through = ["--token-file", replicas.TokenFile, "--endpoints", $"{replicas.PortsOf("d").Wire}"];
        await Tool.RunUntilOkAsync(() => Tool.RunAsync(["network", "list", .. through]));
        (await Tool.RunAsync(["node", "register", "--public-key", Convert.ToBase64String(new byte[32].Select((_, i) => (byte)i).ToArray()), .. through]))
            .Succeeded();
        (await Tool.RunUntilDecidedAsync(() => Tool.RunAsync(["cluster", "correct-time", "--yes", .. through]))).Succeeded();
        await Tool.RunUntilOkAsync(() => Tool.RunAsync(["cluster", "transfer-leader", .. through]));
        await Tool.RunUntilOkAsync(() => Tool.RunAsync(["cluster", "remove", "c", "--yes", .. through]));
        await Tool.RunUntilOkAsync(() => Tool.RunAsync(["cluster", "add", "d", $"{replicas.PortsOf("d").Raft}", $"{replicas.PortsOf("d").Peer}", .. through]));

        await replicas.StopAsync("c");
        await replicas.AgreeAsync();
        await using var client = replicas.Connect("any", "a");
        (await client.ListNetworksAsync()).Require();
        await replicas.StopAsync("a");
        (await client.ListNetworksAsync()).Require();
    }
}
