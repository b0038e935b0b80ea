using System.Globalization;
using System.Text.Json;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication;

/// <summary>
/// Prevents the replica from serving a state that may be wrong. While states are compared, entries are still applied, because a correct state must be up to
/// date. Once the state is known to be wrong, entries are skipped.
/// </summary>
/// <remarks>Thread-safe. The log and the repair hold the <see cref="StateLock"/> while they change the state.</remarks>
internal sealed class StateQuarantine(QuarantineFile file, ILogger logger) : IDisposable
{
    private readonly SemaphoreSlim _stateLock = new(1, 1);
    private readonly Lock _sync = new();

    // Keeps the changes of the file in the order of the reasons. It is a separate lock, so that Suspect never waits for the disk.
    private readonly Lock _writing = new();
    private volatile ReplicaDivergence? _current = file.Read();

    /// <summary>Raised when the quarantine begins. Handlers must be quick and must not throw.</summary>
    public event Action? Activated;

    /// <summary>The reason for the quarantine; null when there is none.</summary>
    public ReplicaDivergence? Current => _current;

    /// <summary>True while nothing may be served, written as a snapshot or acknowledged.</summary>
    public bool IsActive => _current is not null;

    /// <summary>True while entries are skipped, because there is no correct state to apply them to.</summary>
    public bool SkipsEntries => _current is { Stage: DivergenceStage.Diverged or DivergenceStage.Split };

    /// <summary>The index of the last skipped entry. The state that replaces this one must contain that entry.</summary>
    public long LastSkipped { get; private set; }

    /// <summary>Waits for the exclusive right to change the state.</summary>
    public async ValueTask<StateLock> LockStateAsync(CancellationToken token)
    {
        await _stateLock.WaitAsync(token).ConfigureAwait(false);
        return new(_stateLock);
    }

    /// <summary>Records an entry that was not applied. The caller holds the state lock.</summary>
    public void NoteSkipped(long index) => LastSkipped = index;

    /// <summary>
    /// Begins a quarantine because states differ and the correct one is not known. Does nothing when this state is already known to be wrong.
    /// </summary>
    public void Suspect(ReplicaDivergence divergence)
    {
        lock (_sync)
        {
            if (_current is not null and not { Stage: DivergenceStage.Comparing }) return;
            _current = divergence;
        }

        Activated?.Invoke();
        logger.StateInDoubt(divergence.Message);
    }

    /// <summary>Records that this state is wrong. The record is on the disk when the method returns.</summary>
    public void Confirm(ReplicaDivergence divergence)
    {
        using var turn = _writing.EnterScope();
        lock (_sync) _current = divergence;
        Activated?.Invoke();
        logger.StateDiverged(divergence.Message);
        file.Write(divergence);
    }

    /// <summary>Adds details to the present reason.</summary>
    public void Update(ReplicaDivergence divergence)
    {
        using var turn = _writing.EnterScope();
        lock (_sync) _current = divergence;
        if (divergence.Evidence is not null && SkipsEntries) file.Write(divergence);
    }

    /// <summary>Records that the state was replaced. Entries are applied again, but nothing is served yet. The caller holds the state lock.</summary>
    public void NoteReplaced(long index)
    {
        lock (_sync) _current = _current! with { Stage = DivergenceStage.Rebuilt, Obstacle = null };
        logger.StateReplaced(index);
    }

    /// <summary>Ends the quarantine, because the state is correct. The quarantine continues if there is a newer reason for it.</summary>
    public void Lift(ReplicaDivergence former)
    {
        using var turn = _writing.EnterScope();
        if (former.Stage != DivergenceStage.Comparing) file.Clear();
        lock (_sync)
        {
            if (_current != former) return;
            _current = null;
        }

        logger.ServesAgain();
    }

    /// <inheritdoc/>
    public void Dispose() => _stateLock.Dispose();

    /// <summary>The exclusive right to change the state. Dispose it to release the right.</summary>
    public readonly struct StateLock(SemaphoreSlim held) : IDisposable
    {
        /// <inheritdoc/>
        public void Dispose() => held.Release();
    }
}
