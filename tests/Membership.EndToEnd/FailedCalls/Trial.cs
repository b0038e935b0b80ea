using System.Collections.Concurrent;
using System.Collections.Immutable;
using Membership.Cli.Errors;
using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication;
using Xunit;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>
/// One run of a story. It plays the operator, who repeats a command that has failed and restarts a replica that has ended. Whenever a process on the
/// <see cref="Machine"/> ends, the trial keeps the images that a power cut could leave.
/// </summary>
internal sealed class Trial : IAsyncDisposable
{
    public const string ClusterId = "ops";

    // The exit code of a process that gets SIGTERM before it has a handler.
    private const int TerminatedAtStart = 143;

    private readonly ConcurrentQueue<Image> _images = [];
    private readonly CancellationTokenSource _stop = new();
    private ImmutableList<Change> _acknowledged = [];
    private volatile ImmutableList<Change> _owed = [];
    private Supervisor? _traced;

    public Trial(Fault? fault)
    {
        Cluster.Settings["--election-ms"] = "300-600";
        Cluster.Settings["--snapshot-bytes"] = "65536";
        Machine = new(Directory.CreateDirectory(OnDisk("")).FullName, fault);

        // A failed call changes little about the order of names, and each image costs a start.
        if (fault is null) Machine.BeforeFolderFlush = KeepReorderedImages;
    }

    /// <summary>The replicas. They run within the test process, except the one of <see cref="StartTraced"/>.</summary>
    public ProcessCluster Cluster { get; } = new("a", "b", "c") { Launcher = HostedReplica.Launch };

    public Machine Machine { get; }

    /// <summary>The data folder of the replica <c>a</c>.</summary>
    public string Data => OnDisk(Image.DataName);

    public string OnDisk(string name) => Path.Combine(Cluster.Folder, "disk", name);

    /// <summary>Starts the replica <c>a</c> as a process on the machine.</summary>
    public void StartTraced(IEnumerable<string> list, params string[] more)
    {
        Cluster.Launcher = launch => _traced = new(this, SuperviseAsync(launch.Arguments));
        Cluster.Start("a", ClusterId, list, ["--data", Data, .. more]);
        Cluster.Launcher = HostedReplica.Launch;
    }

    /// <summary>Stops all replicas, and returns the images of all runs of the traced one.</summary>
    public async Task<IReadOnlyList<Image>> StopAsync()
    {
        // An orderly stop could flush what an acknowledgement should have waited for.
        KeepImage("before the stop", hasAllNames: false, isDone: true);
        await Cluster.StopAsync("a");
        await Cluster.StopAllAsync();
        await _traced!.Exit;
        return [.. _images];
    }

    /// <summary>Runs the tool as a process on the machine, and once more if the fault lets it fail. Returns the images of these runs.</summary>
    public async Task<IReadOnlyList<Image>> RunToolAsync(params string[] arguments)
    {
        using var limit = new CancellationTokenSource(2 * Wait.Limit);
        _images.Clear();
        while (true)
        {
            var process = await Machine.RunAsync([TracedProgram.Tool, .. arguments], limit.Token);
            var exitCode = await process.Exit;
            KeepImages(exitCode);
            if (exitCode == 0) return [.. _images];
            Assert.True(process == Machine.Victim, "The tool has failed on a healthy disk.");
            Assert.Equal(ExitCode.FileFailed, (ExitCode)exitCode);
        }
    }

    /// <summary>Makes a change that the disk must keep, with all earlier ones. So no majority may be able to commit without the traced replica.</summary>
    public async Task ChangeAsync(int bytes = 1)
    {
        await ChangeElsewhereAsync(bytes);
        _owed = _acknowledged;
    }

    /// <summary>Makes a change that the disk may lack for now.</summary>
    public async Task ChangeElsewhereAsync(int bytes)
    {
        await using var client = Cluster.Connect(ClusterId, [.. Cluster.Running]);
        var name = $"change-{_acknowledged.Count}";
        var steps = new Transaction().SetValue(Scope.Cluster, "padding", name.PadRight(bytes)).SetValue(Scope.Cluster, name, name);
        var outcome = await client.RunTransactionAsync(steps, _stop.Token);
        outcome.Require();
        _acknowledged = _acknowledged.Add(new(name, outcome.Revision));
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        Machine.Dispose();
        _stop.Dispose();
    }

    private async Task<int> SuperviseAsync(string[] arguments)
    {
        try
        {
            while (true)
            {
                var process = await Machine.RunAsync([TracedProgram.Server, .. arguments], _stop.Token);
                var exitCode = await process.Exit;
                KeepImages(exitCode);
                if (_stop.IsCancellationRequested && exitCode is 0 or TerminatedAtStart) return exitCode;
                Assert.True(process == Machine.Victim, $"The replica has ended with {exitCode} on a healthy disk.");
                Assert.True(exitCode is ReplicaExitCode.TryAgain or ReplicaExitCode.NeedsOperator, $"The replica has ended with {exitCode}.");
                if (_stop.IsCancellationRequested) return exitCode;
            }
        }
        finally
        {
            await _stop.CancelAsync();
        }
    }

    private void KeepImages(int exitCode)
    {
        KeepImage($"after exit code {exitCode}, with the flushed names", hasAllNames: false, isDone: exitCode == 0);
        KeepImage($"after exit code {exitCode}, with all names", hasAllNames: true, isDone: exitCode == 0);
    }

    private void KeepImage(string moment, bool hasAllNames, bool isDone)
    {
        var image = new Image(FolderFor(moment), _owed, isDone);
        Machine.WriteImage(image.Folder, hasAllNames);
        Keep(image);
    }

    private void KeepReorderedImages(Disk disk)
    {
        var owed = _owed;
        foreach (var folder in disk.WriteReorderedImages(name => FolderFor($"without the latest change of {name}"))) Keep(new(folder, owed, IsDone: false));
    }

    private string FolderFor(string moment) => Path.Combine(Cluster.Folder, $"power cut {moment}", Path.GetRandomFileName());

    private void Keep(Image image)
    {
        if (!_images.Any(image.IsSameAs)) _images.Enqueue(image);
    }

    // To the cluster, all runs of the traced replica are one.
    private sealed class Supervisor(Trial trial, Task<int> exit) : IRunningReplica
    {
        public string Log => $"{exit.Exception}";

        public Task<int> Exit => exit;

        public async ValueTask DisposeAsync()
        {
            await trial._stop.CancelAsync();
            await ((Task)exit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
