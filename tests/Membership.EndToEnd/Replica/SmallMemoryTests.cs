using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>A replica with a small state and a long log runs in a small container.</summary>
[Trait("Category", "Slow")]
public sealed class SmallMemoryTests
{
    private const int Networks = 16;
    private const int Rounds = 120;
    private const int DocumentBytes = 60_000;

    // In a container of 256 MB, .NET uses three quarters for its heap.
    private const long HeapBytes = 192L << 20;

    private static readonly PublicKey owner = new(Convert.FromBase64String("jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4="));

    [Fact]
    public async Task Replica_with_a_long_log_runs_and_restarts_in_256_MB()
    {
        await using var replicas = new ProcessCluster("a")
        {
            Variables = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{HeapBytes:X}" },
        };
        replicas.StartAll("small", "--bootstrap");
        await replicas.AgreeAsync();
        var documents = new Dictionary<NetworkId, string>();
        await using (var client = replicas.Connect("small"))
        {
            var node = (await client.RegisterNodeAsync(owner)).Require().Node;
            for (var i = 0; i < Networks; i++)
                documents[(await client.CreateNetworkAsync(new() { Creator = node, Name = $"n{i}", JoinRule = JoinRule.Open })).Require().Network] = "";
            for (var round = 0; round < Rounds; round++)
            {
                foreach (var network in documents.Keys) documents[network] = DocumentOf(network, round);
                await Task.WhenAll(documents.Select(async document => (await client.SetExprPolicyAsync(document.Key, document.Value)).Require()));
            }
        }

        // One file is only prepared for later use. So more than two files show that the log is long.
        Assert.True(Directory.GetFiles(Path.Combine(replicas.DataOf("a"), "log"), "*.log").Length > 2);
        await replicas.KillAsync("a");
        replicas.StartAll("small");
        await replicas.AgreeAsync();
        await using var reader = replicas.Connect("small");
        foreach (var (network, document) in documents) Assert.Equal(document, (await reader.GetExprPolicyAsync(network)).Require().Document);
    }

    private static string DocumentOf(NetworkId network, int round) =>
        $$"""{"version":1,"rules":["{{network.Value}} {{round}} {{new string((char)('a' + (round % 26)), DocumentBytes)}}"]}""";
}
