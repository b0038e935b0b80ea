using Membership.Queries;

namespace Membership.Replication.Jobs;

/// <summary>Keeps a former leader from beginning a delivery after its successor has begun.</summary>
/// <remarks>
/// A linearizable read that still shows this term proves that no successor had begun when the read started. The proof is used for the length of the lease, and
/// each new leader first waits that long. So the lease depends on the speed of the clocks, and not on their time. Not thread-safe.
/// </remarks>
internal sealed class DeliveryLease(MembershipReplica replica, Leadership leadership)
{
    // On a link that is slower than the lease, each proof is too old when it arrives. Deliveries must not end there, so the last one counts from its arrival.
    private const int AttemptsMax = 3;

    // Each change of leader delays deliveries by the length of the lease.
    private static readonly TimeSpan LengthMax = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly TimeProvider _time = replica.Time;
    private readonly TimeSpan _length = replica.ElectionTimeout < LengthMax ? replica.ElectionTimeout : LengthMax;
    private readonly long _createdAt = replica.Time.GetTimestamp();
    private long? _provenAt;

    private bool IsValid => _provenAt is { } at && _time.GetElapsedTime(at) < _length;

    /// <summary>Waits until the lease of every former leader has ended.</summary>
    public Task OutlastFormerAsync() =>
        replica.Engine.Cluster.Members.Count > 1 && _length - _time.GetElapsedTime(_createdAt) is { Ticks: > 0 } left
            ? _time.PauseAsync(left, leadership.Ended)
            : Task.CompletedTask;

    /// <summary>Returns while the lease is valid. An entry of this leadership must have been applied.</summary>
    /// <exception cref="OperationCanceledException">The leadership has ended.</exception>
    public async ValueTask HoldAsync()
    {
        for (var proofs = 0; !IsValid;)
        {
            var began = _time.GetTimestamp();
            var read = await replica.TryReadAsync(leadership.Term, CheckTerm, leadership.Ended).ConfigureAwait(false);
            if (read.IsOk) _provenAt = ++proofs < AttemptsMax ? began : _time.GetTimestamp();
            else await _time.PauseAsync(RetryPause, leadership.Ended).ConfigureAwait(false);
        }

        leadership.Ended.ThrowIfCancellationRequested();
    }

    private static QueryResult<object> CheckTerm(State.MembershipState state, long term) => new(state.AppliedTerm == term ? Code.Ok : Code.NotLeader, null);
}
