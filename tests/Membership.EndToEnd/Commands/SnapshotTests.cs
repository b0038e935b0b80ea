using System.Security.Cryptography;
using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Membership.Queries;
using Membership.Snapshots;
using Xunit;

namespace Membership.EndToEnd.Commands;

[Collection(RunningCluster.Name)]
public sealed class SnapshotTests(RunningCluster cluster)
{
    [Fact]
    [RunsCommand("snapshot save")]
    public async Task Save()
    {
        var (network, _) = await cluster.CreateAsync();
        var file = cluster.NewPath();
        var saved = await cluster.RunAsync($"snapshot save {file}");
        var bytes = await File.ReadAllBytesAsync(file);
        Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(bytes)), saved.Value("sha256"));
        var state = SnapshotReader.Read(new MemoryStream(bytes));
        Assert.Equal((RunningCluster.ClusterId, saved.Value("digest")), (state.ClusterId, $"{state.Digest}"));
        Assert.Contains(new Viewer(state, requester: Actor.Admin()).ListNetworks().Items, item => item.Id == network);

        (await cluster.RunAsync($"snapshot save {file}")).Failed(ExitCode.NotConfirmed, "not_confirmed");
        var document = (await cluster.RunAsync($"snapshot save {file} --yes -o json")).Document();
        Assert.Equal(new FileInfo(file).Length, document.GetProperty("size").GetInt64());
        Assert.Empty(Directory.GetFiles(cluster.Folder, "*.tmp"));
    }

    [Fact]
    public async Task Backup_uses_the_next_replica_if_one_is_down()
    {
        using var closed = new ClosedPort();
        var saved = await Tool.RunUntilLimitAsync(
            ["snapshot", "save", cluster.NewPath(), "--yes", "--token-file", cluster.TokenFile, "--endpoints", $"{closed},{cluster.EndPoints}"],
            run => run.ExitCode == ExitCode.Ok && run.Value("endpoint") == $"{cluster.Replicas.PortsOf("a").Wire}");
        saved.Succeeded();
    }

    [Fact]
    public async Task Failed_backup_leaves_no_files()
    {
        (await cluster.RunAsync($"snapshot save {Path.Combine(cluster.Folder, "nowhere", "file")}")).Failed(ExitCode.FileFailed, "file_failed");
        var path = cluster.NewPath();
        (await Tool.RunAsync("snapshot", "save", path, "--endpoints", cluster.EndPoints)).Failed(ExitCode.Refused, "admin_required");
        Assert.Empty(Directory.GetFiles(cluster.Folder, Path.GetFileName(path) + "*"));
    }
}
