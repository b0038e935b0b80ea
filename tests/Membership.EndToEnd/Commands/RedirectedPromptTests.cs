using System.Text.Json;
using Membership.Cli.Commands;
using Membership.Cli.Infrastructure;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Prompts on a pseudo-terminal, with a redirected stream or with the variables of a CI system.</summary>
public sealed class RedirectedPromptTests
{
    private const string Ci = "CI=true GITHUB_ACTIONS=true TF_BUILD=true CI_SERVER=yes";
    private const string Reported = "{ TOOL; echo \"exit $?\" >/dev/tty; }";

    // A restore asks only about the seed file of a recovery.
    private const string SeedRestore = "snapshot restore SEED --data EMPTY --cluster-id next --replica-id b --replicas REPLICAS";

    // Without a terminal, these proceed.
    private static readonly string[] Unattended = ["member suspend 1 2", "node suspend 2", "network peer-rules 1 --nobody", "member approve 1 3"];

    private static readonly string[] Online =
    [
        "apply PLAN", "audit --to PLAN", "export PLAN", "snapshot save PLAN", "cluster remove b", "cluster correct-time", "cluster confirm-time",
        "member kick 1 2", "member leave 1 2", "member transfer-ownership 1 2", "network delete 1", "node deregister 2", "secret retire SECRET",
        "signing-key rotate --revoke", "value remove name --of 2", "address-range set 10.9.0.0/24", .. Unattended,
    ];

    private static readonly string[] Offline =
        ["recover --force-new-cluster --data DATA --cluster-id next", "import PILOT --out PLAN --secret-file SECRET"];

    [Fact]
    public void The_lists_have_every_command_that_asks() => Assert.All(
        CommandList.All.Where(command => command.Command.Options.Contains(CommonOptions.Yes)),
        command => Assert.Contains(Online.Concat(Offline).Append(SeedRestore), words => words.StartsWith(command.Path, StringComparison.Ordinal)));

    [Trait("Category", "Slow")]
    [FactNeeding(Needs.Linux, "script")]
    public async Task A_confirmed_command_writes_only_its_result_to_a_pipe()
    {
        await using var replicas = HostedReplica.Cluster("a");
        await StartAsync(replicas);
        var file = Path.Combine(replicas.Folder, "result");

        var (_, shown) = await ToolProcess.AnswerInShellAsync(
            $"{Ci} TOOL | cat >'{file}'", "y/n", "y\r", ["member", "suspend", "1", "2", "-o", "json", .. ConnectionOf(replicas)]);

        Assert.DoesNotContain("error", shown, StringComparison.Ordinal);
        Assert.True(JsonElement.Parse(await File.ReadAllTextAsync(file)).GetProperty("suspended").GetBoolean());
    }

    [Trait("Category", "Nightly")]
    [TheoryNeeding(Needs.Linux, "script")]
    [InlineData($"{Reported} | cat", true)]
    [InlineData($"export {Ci}; {Reported}", true)]
    [InlineData($"{Reported} </dev/null", false)]
    [InlineData($"{Reported} 2>/dev/null", false)]
    public async Task Every_command_asks_or_behaves_as_in_a_script(string line, bool asks)
    {
        await using var replicas = HostedReplica.Cluster("a");
        await StartAsync(replicas);
        var paths = await PrepareFilesAsync(replicas);
        foreach (var words in Online) await CheckAsync(words, ConnectionOf(replicas));
        if (asks)
        {
            string[] peers = ["peers", "--endpoints", replicas.EndPoints, "--token-file", "-"];
            var (_, shown) = await ToolProcess.AnswerInShellAsync(line, "network:", $"{RunningCluster.AdminToken}\r", peers);
            Assert.Contains("exit 0", shown, StringComparison.Ordinal);
        }

        await replicas.StopAllAsync();
        foreach (var words in Offline) await CheckAsync(words, []);
        string[] recovery = ["--force-new-cluster", "--data", paths["DATA"], "--cluster-id", "next", "--replicas", paths["REPLICAS"], "--yes"];
        (await Tool.RunAsync(["recover", .. recovery])).Succeeded();
        await CheckAsync(SeedRestore, []);

        async Task CheckAsync(string words, string[] more)
        {
            string[] arguments = [.. words.Split(' ').Select(word => paths.GetValueOrDefault(word, word)), .. more];
            var (_, shown) = await ToolProcess.AnswerInShellAsync(line, "y/n", "n\r", arguments);
            var exitCode = !asks && Unattended.Contains(words) ? 0 : 8;
            Assert.True(shown.Contains($"exit {exitCode}", StringComparison.Ordinal), $"{words}: {shown}");
            Assert.Equal(asks, shown.Contains("y/n", StringComparison.Ordinal));
        }
    }

    private static string[] ConnectionOf(ProcessCluster replicas) => ["--endpoints", replicas.EndPoints, "--token-file", replicas.TokenFile, "--timeout", "1m"];

    private static async Task StartAsync(ProcessCluster replicas)
    {
        replicas.Start("a", "prompts", replicas.Ids, "--bootstrap");
        await replicas.AgreeAsync();
        await using var client = replicas.Connect("prompts");
        for (var i = 0; i < 2; i++)
        {
            using var key = Cli.Connections.KeyFile.Create(Path.Combine(replicas.Folder, $"key-{i}"));
            (await client.RegisterNodeAsync(key.PublicKey)).Require();
        }

        (await replicas.RunAsync("network", "create", "ops", "--owner", "1", "--enterprise")).Succeeded();
        (await replicas.RunAsync("member", "set", "1", "2", "member")).Succeeded();
        (await replicas.RunAsync("address-range", "set", "10.8.0.0/24")).Succeeded();

        using var waiting = Cli.Connections.KeyFile.Create(Path.Combine(replicas.Folder, "key-waiting"));
        var joinKey = (await client.CreateJoinKeyAsync(new(1), new() { Enrols = true, RequiresApproval = true })).Require();
        (await client.EnrolNodeAsync(waiting, joinKey.Key!)).Require();
    }

    private static async Task<Dictionary<string, string>> PrepareFilesAsync(ProcessCluster replicas)
    {
        var paths = "PLAN EMPTY PILOT".Split(' ').ToDictionary(name => name, name => Path.Combine(replicas.Folder, name));
        paths["SECRET"] = replicas.SecretFile;
        paths["DATA"] = replicas.DataOf("a");
        paths["SEED"] = Path.Combine(paths["DATA"], "seed.snapshot");
        paths["REPLICAS"] = $"{replicas.ListOf("a")},{ReplicaPorts.Take().EntryOf("b")},{ReplicaPorts.Take().EntryOf("c")}";
        await File.WriteAllTextAsync(paths["PLAN"], """{"networks":[{"name":"ops","description":"new"}]}""");
        await File.WriteAllTextAsync(paths["PILOT"], """{"version":1,"next_node":1,"next_net":1,"nodes":{},"networks":{}}""");

        // Only the last step of a secret rotation asks.
        (await Tool.RunAsync("secret", "add", replicas.SecretFile)).Succeeded();
        await RestartAsync();
        await Tool.RunUntilOkAsync(() => replicas.RunAsync("secret", "switch", replicas.SecretFile));
        await RestartAsync();
        return paths;

        async Task RestartAsync()
        {
            await replicas.StopAllAsync();
            replicas.Restart("a");
            await replicas.AgreeAsync();
        }
    }
}
