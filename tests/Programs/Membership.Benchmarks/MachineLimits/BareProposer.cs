using System.Buffers;
using System.Threading.Channels;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Membership.Benchmarks.MachineLimits;

/// <summary>
/// The batching of a replica's proposer without anything else: it puts all waiting commands into one entry and replicates the entry.
/// </summary>
internal sealed class BareProposer(RaftCluster cluster, FlushingLog log)
{
    private const int CommandsMax = 4096;

    private readonly Channel<(ReadOnlyMemory<byte> Command, TaskCompletionSource Waiting)> _queue =
        Channel.CreateBounded<(ReadOnlyMemory<byte>, TaskCompletionSource)>(new BoundedChannelOptions(65_536) { SingleReader = true });

    private readonly ArrayBufferWriter<byte> _entry = new();

    /// <summary>Proposes a command, and returns when it is applied here.</summary>
    public async ValueTask ProposeAsync(ReadOnlyMemory<byte> command)
    {
        var waiting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _queue.Writer.WriteAsync((command, waiting));
        await waiting.Task;
    }

    /// <summary>Proposes entries while this replica leads.</summary>
    public async Task RunAsync()
    {
        while (await _queue.Reader.WaitToReadAsync())
        {
            var batch = Take();
            var entry = new BinaryLogEntry
            {
                Term = await ReadLastTermAsync(),
                CommandId = 1,
                Content = _entry.WrittenMemory,
                Context = batch,
            };
            await cluster.ReplicateAsync(entry, cluster.LeadershipToken);
        }
    }

    private async ValueTask<long> ReadLastTermAsync()
    {
        using var last = await log.ReadAsync(log.LastEntryIndex, log.LastEntryIndex);
        return last[0].Term;
    }

    private BareBatch Take()
    {
        var batch = new BareBatch();
        _entry.ResetWrittenCount();
        while (batch.Count < CommandsMax && _queue.Reader.TryRead(out var next))
        {
            _entry.Write(next.Command.Span);
            batch.Add(next.Waiting);
        }

        return batch;
    }
}

/// <summary>The commands of one entry of the bare package, and their waiting callers.</summary>
internal sealed class BareBatch
{
    private readonly List<TaskCompletionSource> _waiting = [];

    public int Count => _waiting.Count;

    public void Add(TaskCompletionSource waiting) => _waiting.Add(waiting);

    public void Complete()
    {
        foreach (var waiting in _waiting) waiting.TrySetResult();
    }
}

/// <summary>A state machine without a state. It only reports that an entry was applied.</summary>
internal sealed class EmptyStateMachine : IStateMachine
{
    public ISnapshot? Snapshot => null;

    public ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        (entry.Context as BareBatch)?.Complete();
        return new(entry.Index);
    }

    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => default;
}
