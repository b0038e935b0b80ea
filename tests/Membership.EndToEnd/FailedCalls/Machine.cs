using System.Collections.Concurrent;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>Runs programs one after the other on a <see cref="Disk"/>, records their calls, and lets one of them fail.</summary>
/// <param name="folder">The folder of the disk. Only the programs of this machine may change it after the first one has started.</param>
/// <param name="fault">The fault; null for a run that only records.</param>
internal sealed class Machine(string folder, Fault? fault) : IDisposable
{
    private readonly ConcurrentQueue<RecordedCall> _calls = [];
    private readonly ConcurrentQueue<ChildProcess> _processes = [];
    private readonly Lazy<Disk> _disk = new(() => new(folder));
    private readonly Lock _sync = new();
    private volatile ChildProcess? _victim;

    /// <summary>Called before each flush of a folder, when the most names are unflushed. The program waits meanwhile.</summary>
    public Action<Disk>? BeforeFolderFlush { get; set; }

    public IReadOnlyCollection<RecordedCall> Calls => _calls;

    /// <summary>The process whose call has failed; null while there is none.</summary>
    public ChildProcess? Victim => _victim;

    public string Logs => string.Join("\n== next process\n", _processes.Select(process => process.Log));

    /// <summary>Runs a <see cref="TracedProgram"/> until it ends or is stopped.</summary>
    public Task<ChildProcess> RunAsync(string[] command, CancellationToken stop)
    {
        var disk = _disk.Value;
        var pending = _victim is null ? fault : null;
        return TracedProgram.RunAsync(command, call => Answer(call, disk, pending), _processes.Enqueue, stop);
    }

    /// <inheritdoc cref="Disk.WriteImage(string, bool)"/>
    public void WriteImage(string image, bool hasAllNames)
    {
        lock (_sync) _disk.Value.WriteImage(image, hasAllNames);
    }

    public void Dispose()
    {
        if (_disk.IsValueCreated) _disk.Value.Dispose();
    }

    private int Answer(SystemCall call, Disk disk, Fault? pending)
    {
        if (!$"{call.Path}/".StartsWith($"{folder}/", StringComparison.Ordinal)) return 0;
        var recorded = RecordedCall.After(_calls, call.Kind, Path.GetRelativePath(folder, call.Path));
        _calls.Enqueue(recorded);
        var fails = pending is not null && pending.Hits(recorded);
        lock (_sync)
        {
            if (call.Kind is CallKind.Fsync && Directory.Exists(call.Path)) BeforeFolderFlush?.Invoke(disk);
            disk.Follow(call, fails);
        }

        if (!fails) return 0;
        _victim = _processes.Last();
        return pending!.Error;
    }
}
