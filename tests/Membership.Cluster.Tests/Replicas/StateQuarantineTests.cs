using Membership.Replication;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Membership.Cluster.Tests.Replicas;

public sealed class StateQuarantineTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-");

    [Fact]
    public async Task Details_that_arrive_while_the_reason_is_stored_reach_the_file()
    {
        var file = new QuarantineFile(Path.Combine(_folder.FullName, "diverged"));
        using var quarantine = new StateQuarantine(file, NullLogger.Instance);
        var reason = new ReplicaDivergence(DivergenceStage.Diverged, 25, default, default);
        var update = new Task(() => quarantine.Update(reason with { Evidence = "evidence" }), TaskCreationOptions.LongRunning);

        // The event comes before the write. The update gets time to overtake that write.
        quarantine.Activated += () =>
        {
            update.Start(TaskScheduler.Default);
            SpinWait.SpinUntil(() => update.IsCompleted, TimeSpan.FromMilliseconds(200));
        };
        quarantine.Confirm(reason);
        await update;

        Assert.Equal("evidence", file.Read()?.Evidence);
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
