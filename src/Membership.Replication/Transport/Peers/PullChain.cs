using Membership.Replication.Storage;

namespace Membership.Replication.Transport;

/// <summary>Tells each pull of a connection where the answer to the previous pull has ended.</summary>
/// <remarks>The calls of a connection start one at a time, in the order of their arrival.</remarks>
internal sealed class PullChain
{
    private Task<EntryId?>? _lastEnd;

    /// <summary>Passes a pull to its handler. A pull that asks for no entries is not part of the chain.</summary>
    public async ValueTask<PullAnswer> AnswerAsync(PullRequest request, PeerHandler<PullRequest, PullAnswer> handler, CancellationToken token)
    {
        if (request.BytesMax == 0) return await handler(request, token).ConfigureAwait(false);
        var end = new TaskCompletionSource<EntryId?>(TaskCreationOptions.RunContinuationsAsynchronously);
        (request, _lastEnd) = (request with { PreviousEnd = _lastEnd }, end.Task);
        PullAnswer? answer = null;
        try
        {
            return answer = await handler(request, token).ConfigureAwait(false);
        }
        finally
        {
            end.SetResult(answer?.End);
        }
    }
}
