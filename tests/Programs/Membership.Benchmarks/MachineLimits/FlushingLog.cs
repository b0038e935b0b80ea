using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Benchmarks.Infrastructure;

namespace Membership.Benchmarks.MachineLimits;

/// <summary>
/// The package's own log with the durability of the library's log: an append returns after the flush. It has none of the library's other corrections.
/// </summary>
internal sealed class FlushingLog(string folder, IStateMachine stateMachine) : WriteAheadLog(
    new Options
    {
        Location = folder,
        ChunkSize = ChunkBytes,
        MemoryManagement = MemoryManagementStrategy.PrivateMemory,
        HashAlgorithm = IntegrityHashAlgorithm.XxHash3,
    },
    stateMachine), IAuditTrail<IRaftLogEntry>
{
    private const int ChunkBytes = 16 << 20;

    // The package notifies one waiter when a flush ends, and fails with a second one.
    private readonly SemaphoreSlim _gate = new(1, 1);

    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        var isEmpty = entries.RemainingCount == 0;
        await AppendAsync(entries, startIndex, skipCommitted, token);
        if (isEmpty) return;
        await _gate.WaitAsync(token);
        try
        {
            await FlushAsync(token);
        }
        finally
        {
            _gate.Release();
        }
    }

    async ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken token)
    {
        await _gate.WaitAsync(token);
        try
        {
            return await CommitAsync(endIndex, token);
        }
        finally
        {
            _gate.Release();
        }
    }
}
