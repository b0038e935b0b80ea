using Membership.Cluster.Tests.Replicas;
using Membership.Cluster.Tests.Support;
using Membership.Queries;
using Membership.Replication.Offline;
using Membership.Replication.Watch;
using Membership.State;
using Xunit;

namespace Membership.Cluster.Tests.DataFolders;

/// <summary>One backup is restored twice. Either cluster can have the higher revisions.</summary>
public sealed class SecondRestoreTests(ITestOutputHelper output) : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_cursor_of_the_other_cluster_meets_a_gap()
    {
        await using var old = new ReplicaGroup(output, 1, clusterId: "old");
        var lost = await old.StartAsync("r1", bootstrap: true);
        Assert.True((await lost.RegisterAsync()).IsOk);
        var backup = await Backups.SaveAsync(lost, _folder["backup"]);
        await using var first = await RestoreAsync(backup, "ops-2");
        await using var second = await RestoreAsync(backup, "ops-3");
        var outcomes = await Task.WhenAll(first["r1"].RegisterAsync(), second["r1"].RegisterAsync());
        Assert.NotEqual(outcomes[0].Results.Node, outcomes[1].Results.Node);

        foreach (var (group, own, foreign) in new[] { (first, outcomes[0], outcomes[1]), (second, outcomes[1], outcomes[0]) })
        {
            using var limit = new CancellationTokenSource(Wait.Limit);
            Assert.IsType<EventItem>(await group["r1"].WatchAsync(own.Revision).FirstAsync(limit.Token));
            Assert.IsType<HistoryGone>(await group["r1"].WatchAsync(foreign.Revision).FirstAsync(limit.Token));

            var admin = new Viewer(await group["r1"].ReadAsync(), Actor.Admin());
            var refused = admin.GetAudit(new() { FromRevision = foreign.Revision });
            Assert.Equal(Code.AuditTruncated, refused.Code);
            Assert.Single(admin.GetAudit(new() { FromRevision = refused.Answer!.OldestRevision }).Answer!.Records);
            Assert.Single(admin.GetAudit(new() { FromRevision = backup.Header.Revision + 1 }).Answer!.Records);
            Assert.Empty(admin.GetAudit(new() { FromRevision = own.Revision + 100 }).Answer!.Records);
        }
    }

    // Few restores share an era, so the test searches for two that do.
    [Fact]
    public async Task A_lower_cursor_of_the_same_era_meets_a_gap()
    {
        var ids = Enumerable.Range(0, 100).Select(number => $"ops-{number}").OrderBy(id => RestoreOffsets.RevisionAfter(1, id));
        var pair = ids.GroupBy(id => RestoreOffsets.StartOfEra(RestoreOffsets.RevisionAfter(1, id))).First(era => era.Count() > 1).ToList();
        await using var old = new ReplicaGroup(output, 1, clusterId: "old");
        var lost = await old.StartAsync("r1", bootstrap: true);
        Assert.True((await lost.RegisterAsync()).IsOk);
        await using var higher = await RestoreAsync(await Backups.SaveAsync(lost, _folder["backup"]), pair[1]);
        Assert.True((await higher["r1"].RegisterAsync()).IsOk);

        var (state, cursor) = (await higher["r1"].ReadAsync(), RestoreOffsets.RevisionAfter(1, pair[0]) + 2);

        Assert.True(EventHistory.Of(state, cursor).FromRevision > cursor);
        Assert.Equal(Code.AuditTruncated, new Viewer(state, Actor.Admin()).GetAudit(new() { FromRevision = cursor }).Code);
    }

    private async Task<ReplicaGroup> RestoreAsync(Backup backup, string id)
    {
        var group = new ReplicaGroup(output, 1, clusterId: id);
        await Restore.IntoAsync(backup, group.FolderOf("r1"), new(id, "r1", group.Addresses, null), new());
        await group.StartAsync("r1", bootstrap: false);
        return group;
    }
}
