using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication.Requests;

/// <summary>Forwards proposals to the leader when another replica leads.</summary>
/// <remarks>
/// An attempt ends when the leader changes, because the former leader may never answer. A new attempt uses the same request id, so the change happens
/// at most once.
/// </remarks>
internal sealed class LeaderForwarder(PeerSet peers, DurableLog log, Func<string?> leader, LeaderTracker leaderTracker, Func<TimeSpan> deadline)
{
    private static readonly TimeSpan DeadlineMax = TimeSpan.FromMilliseconds(PeerCallHandler.DeadlineMsMax);

    /// <summary>Sends proposals to the leader, which decides them in order. The proposals receive their outcomes when the leader answers.</summary>
    public void Forward(IReadOnlyList<PendingProposal> proposals)
    {
        var leaderChanged = leaderTracker.LeaderChanged;
        if (peers.FindForwarder(leader()) is { } forwarder) _ = ForwardAsync(forwarder, proposals, leaderChanged);
        else AnswerAll(proposals, Code.NotLeader);
    }

    private async Task ForwardAsync(BatchingForwarder forwarder, IReadOnlyList<PendingProposal> proposals, CancellationToken leaderChanged)
    {
        using var trace = ProposalTrace.Forward(proposals, leader());
        var limit = deadline() + TransferTime.Of(proposals.Sum(static proposal => (long)proposal.Encoded.Length));
        if (limit > DeadlineMax) limit = DeadlineMax;
        var result = await forwarder.ForwardAsync([.. proposals.Select(proposal => proposal.Encoded)], limit, leaderChanged).ConfigureAwait(false);
        if (result.Verdict != ForwardVerdict.Decided)
        {
            AnswerAll(proposals, result.Verdict == ForwardVerdict.Unknown ? Code.OutcomeUnknown : Code.NotLeader);
            return;
        }

        log.NoteCommit(result.Committed);
        for (var i = 0; i < proposals.Count; i++) proposals[i].TryAnswer(result.Outcomes[i]);
    }

    private static void AnswerAll(IReadOnlyList<PendingProposal> proposals, Code code)
    {
        foreach (var proposal in proposals) proposal.TryAnswer(new(code, 0));
    }
}
