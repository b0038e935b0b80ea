using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Offline;
using Xunit;

namespace Membership.EndToEnd.Files;

/// <summary>Commands read and write files through pipes and devices.</summary>
[Collection(RunningCluster.Name)]
public sealed class PipeTests(RunningCluster cluster)
{
    [Trait("Category", "Nightly")]
    [TheoryNeeding("sh")]
    [InlineData("\"$@\" -")]
    [InlineData("\"$@\" /dev/stdout")]
    [InlineData("\"$@\" /dev/fd/9 9>&1 >&2")]
    public async Task Backup_through_a_pipe(string save)
    {
        var file = cluster.NewPath();
        var saved = await RunAsync($"{{ {save}; }} | cat >{file}", "snapshot", "save");
        Assert.True(saved.ExitCode == ExitCode.Ok, $"{saved}");
        var backup = Backup.Read(file);
        Assert.Contains(backup.Sha256, saved.Error, StringComparison.Ordinal);
    }

    [Trait("Category", "Nightly")]
    [FactNeeding("sh")]
    public async Task Backup_from_a_pipe()
    {
        var file = cluster.NewPath();
        (await cluster.RunAsync($"snapshot save {file}")).Succeeded();
        var backup = Backup.Read(file);

        var verified = await RunAsync($"cat {file} | \"$@\" -", "snapshot", "verify");
        Assert.Equal(("-", backup.Sha256), (verified.Value("file"), verified.Value("sha256")));
        Assert.Equal($"{backup.State.Digest}", (await RunAsync($"cat {file} | \"$@\" /dev/stdin", "snapshot", "inspect")).Value("digest"));
        (await RunAsync($"head -c 99 {file} | \"$@\" -", "snapshot", "verify")).Failed(ExitCode.Corrupt, "snapshot_damaged");
    }

    [Trait("Category", "Nightly")]
    [FactNeeding("sh")]
    public async Task Restore_from_a_pipe()
    {
        var (file, data) = (cluster.NewPath(), cluster.NewPath());
        (await cluster.RunAsync($"snapshot save {file}")).Succeeded();
        string[] first = ["--data", data, "--cluster-id", "other", "--replica-id", "a", "--replicas", ReplicaPorts.Take().EntryOf("a")];
        (await RunAsync($"cat {file} | \"$@\"", ["snapshot", "restore", "-", "--secret-file", Path.Combine(cluster.Folder, "secret"), .. first])).Succeeded();
        var replayed = await RunAsync("\"$@\" | cat", "replay", data, "--out", "-");
        Assert.Contains("digest", replayed.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Ok, replayed.ExitCode);
    }

    [Trait("Category", "Nightly")]
    [FactNeeding("sh", "mkfifo")]
    public async Task Named_pipe_is_not_replaced()
    {
        var (pipe, file) = (cluster.NewPath(), cluster.NewPath());
        (await RunAsync($"mkfifo {pipe} && {{ cat {pipe} >{file} & \"$@\" && wait && test -p {pipe}; }}", "snapshot", "save", pipe)).Succeeded();
        Assert.Equal(RunningCluster.ClusterId, Backup.Read(file).State.ClusterId);
    }

    [TheoryNeeding(Needs.FullDevice)]
    [InlineData("snapshot save")]
    [InlineData("audit --to")]
    [InlineData("node keygen")]
    public async Task Device_is_not_replaced(string words)
    {
        var device = cluster.NewPath();
        var environment = new Dictionary<string, string>();
        if (words != "node keygen") (environment["MEMBERSHIP_ENDPOINTS"], environment["MEMBERSHIP_TOKEN_FILE"]) = (cluster.EndPoints, cluster.TokenFile);
        File.CreateSymbolicLink(device, "/dev/null");
        (await Tool.RunAsync(environment, [.. words.Split(' '), device])).Succeeded();
        File.Delete(device);
        File.CreateSymbolicLink(device, "/dev/full");
        (await Tool.RunAsync(environment, [.. words.Split(' '), device])).Failed(ExitCode.FileFailed, "file_failed");
        Assert.Equal("/dev/full", new FileInfo(device).LinkTarget);
    }

    [Fact]
    public async Task Empty_file_is_replaced()
    {
        var file = cluster.Write("");
        (await cluster.RunAsync($"snapshot save {file}")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        Assert.Empty(await File.ReadAllBytesAsync(file));
        (await cluster.RunAsync($"snapshot save {file} --yes")).Succeeded();
        Assert.Equal(RunningCluster.ClusterId, Backup.Read(file).State.ClusterId);
    }

    [Trait("Category", "Nightly")]
    [FactNeeding("sh", "openssl")]
    public async Task Export_and_key_through_a_pipe()
    {
        await cluster.RegisterAsync();
        var exported = await RunAsync("\"$@\" | sort | head -c 2", "audit", "--to", "-");
        Assert.Equal(("{\"", ExitCode.Ok), (exported.Output, exported.ExitCode));
        var key = await RunAsync("\"$@\" | openssl pkey -noout -text", "node", "keygen", "-");
        Assert.StartsWith("ED25519 Private-Key", key.Output, StringComparison.Ordinal);
        Assert.Contains("public_key", key.Error, StringComparison.Ordinal);
    }

    [Trait("Category", "Nightly")]
    [FactNeeding("sh")]
    public async Task Document_from_a_pipe_can_start_with_a_byte_order_mark()
    {
        var (network, _) = await cluster.CreateAsync();
        var file = cluster.Write("\uFEFF{\"version\":1,\"rules\":[{}]}\r\n");
        (await RunAsync($"cat {file} | \"$@\"", "network", "expr-policy", $"{network}", "--set", "-")).Succeeded();
    }

    // Runs a line of a shell. In the line, "$@" stands for the tool with the given words. The line can add more arguments after it.
    private async Task<ToolRun> RunAsync(string line, params string[] words)
    {
        using var process = ToolProcess.StartInShell(
            $"export MEMBERSHIP_ENDPOINTS={cluster.EndPoints} MEMBERSHIP_TOKEN_FILE={cluster.TokenFile}; {line}", words);
        return await ToolProcess.EndAsync(process, words);
    }
}
