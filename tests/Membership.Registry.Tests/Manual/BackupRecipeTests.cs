using Membership.Snapshots;
using Membership.State;
using Membership.Testing;

namespace Membership.Registry.Tests.Manual;

/// <summary>Tests the manual's backup example, which <c>Examples.targets</c> compiles from the page.</summary>
public sealed class BackupRecipeTests
{
    private static readonly Action<MembershipState?, string> Save = typeof(BackupRecipeTests).Assembly
        .GetType("Examples.Of_back_up.Program+Backup", throwOnError: true)!.GetMethod("Save")!.CreateDelegate<Action<MembershipState?, string>>();

    [Fact]
    public async Task A_failed_backup_leaves_no_file_and_keeps_the_earlier_backup()
    {
        using var folder = new TestFolder();
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var earlier = await cluster.Leader.Replica.ReadAsync();
        await cluster.AddNodeAsync();
        var later = await cluster.Leader.Replica.ReadAsync();
        Save(earlier, folder["good"]);

        // A null state makes the writer fail after the file has been opened.
        Assert.Throws<ArgumentNullException>(() => Save(null, folder["good"]));
        Assert.Throws<ArgumentNullException>(() => Save(null, folder["new"]));
        Assert.Throws<IOException>(() => Save(later, folder["good"]));

        await using var file = File.OpenRead(Assert.Single(Directory.GetFiles(folder.Path)));
        Assert.Equal(earlier.Digest, SnapshotReader.Read(file).Digest);
    }
}
