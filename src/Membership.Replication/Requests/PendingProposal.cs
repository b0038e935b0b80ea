using System.Collections.Immutable;
using System.Diagnostics;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Requests;

/// <summary>One attempt to propose a change. Each attempt is made under one leadership, and a retry is a new attempt.</summary>
/// <param name="encoded">The bytes of <see cref="Proposal.Encode"/>.</param>
/// <param name="options">Controls where continuations run.</param>
/// <remarks>
/// The object is its own completion source. By default its continuations run in the thread pool, so no caller's code runs while an entry is applied.
/// </remarks>
[DebuggerDisplay("{Encoded.Length} bytes, answered: {IsAnswered}")]
internal class PendingProposal(ReadOnlyMemory<byte> encoded, TaskCreationOptions options = TaskCreationOptions.RunContinuationsAsynchronously)
    : TaskCompletionSource<Outcome>(options), IExpiring
{
    private int _isAnswered;

    /// <summary>The next proposal of the same group, which must be decided after this one; null for the last one.</summary>
    public PendingProposal? Behind { get; set; }

    /// <summary>The network whose share of a crowded <see cref="FairQueue"/> this proposal uses; null when the queue was not crowded.</summary>
    public int? Share { get; set; }

    /// <summary>The bytes, as they appear in a log entry.</summary>
    public ReadOnlyMemory<byte> Encoded => encoded;

    /// <summary>True when the caller can ask another replica. Such a proposal fails at once while this replica knows no leader.</summary>
    public bool CanGoElsewhere { get; init; }

    /// <summary>The caller's activity, for traces; null while no listener collects them.</summary>
    public Activity? Origin { get; init; } = MembershipTelemetry.CurrentActivity;

    /// <summary>True after the first answer. Later answers are ignored.</summary>
    public bool IsAnswered => Volatile.Read(ref _isAnswered) != 0;

    /// <summary>
    /// The outcome after the entry was applied. <see cref="Code.Overloaded"/> and <see cref="Code.NotLeader"/> mean that nothing happened.
    /// <see cref="Code.OutcomeUnknown"/> means that the change may or may not happen, because leadership was lost or the time limit passed while the
    /// proposal was in flight.
    /// </summary>
    public Task<Outcome> Answer => Task;

    bool IExpiring.IsWaiting => !IsAnswered;

    /// <summary>Sets the answer. Only the first one counts.</summary>
    /// <param name="outcome">The answer.</param>
    /// <param name="continuations">Tracks when the caller continues; null when no code waits for that.</param>
    public void TryAnswer(in Outcome outcome, ContinuationTracker? continuations = null)
    {
        if (Interlocked.Exchange(ref _isAnswered, 1) == 0) OnAnswered(outcome, continuations);
    }

    void IExpiring.Expire() => TryAnswer(new(Code.OutcomeUnknown, 0));

    /// <summary>Called with the first answer, on the thread that provides it. The method must be quick and must not throw.</summary>
    protected virtual void OnAnswered(in Outcome outcome, ContinuationTracker? continuations) => SetResult(outcome);
}

/// <summary>The proposals of one log entry. The log keeps the batch as the context of the entry, and returns it when the entry is applied.</summary>
/// <param name="term">The term under which the entry was appended.</param>
/// <param name="proposals">The proposals, in the order of the entry.</param>
internal sealed class Batch(long term, IReadOnlyList<PendingProposal> proposals)
{
    /// <summary>The activity of the entry; null while no listener collects activities.</summary>
    public Activity? Entry { get; init; }

    /// <summary>Receives the traces of the applied proposals.</summary>
    public ChangeTraces? Traces { get; init; }

    /// <summary>Tracks the callers that were answered; null until this batch's own entry is applied.</summary>
    public ContinuationTracker? Continuations { get; private set; }

    /// <summary>
    /// Answers all proposals if the applied entry is this batch's own. The log stores contexts by index, so it also returns this batch for another
    /// leader's entry at the same index. Only index and term together identify an entry.
    /// </summary>
    public void Applied(long appliedTerm, ImmutableArray<Outcome> outcomes)
    {
        if (appliedTerm != term || outcomes.Length != proposals.Count)
        {
            Abandon();
            return;
        }

        Continuations = new();
        for (var i = 0; i < outcomes.Length; i++) proposals[i].TryAnswer(outcomes[i], Continuations);
        Continuations.Close();
    }

    /// <summary>Records the trace of each proposal that has made a revision, if the applied entry is this batch's own.</summary>
    /// <param name="appliedTerm">The term of the applied entry.</param>
    /// <param name="revision">The revision before the entry.</param>
    /// <param name="outcomes">The outcomes of the entry.</param>
    public void RecordTraces(long appliedTerm, ulong revision, ImmutableArray<Outcome> outcomes)
    {
        if (Entry is null || appliedTerm != term || outcomes.Length != proposals.Count) return;
        for (var i = 0; i < outcomes.Length; i++)
        {
            if (outcomes[i].Revision <= revision) continue;
            revision = outcomes[i].Revision;
            if (outcomes[i].IsOk && proposals[i].Origin is { } origin) Traces?.Add(revision, origin.Context);
        }
    }

    /// <summary>Answers the remaining proposals with <see cref="Code.OutcomeUnknown"/>, because the entry may or may not be committed.</summary>
    public void Abandon()
    {
        foreach (var proposal in proposals) proposal.TryAnswer(new(Code.OutcomeUnknown, 0));
    }
}
