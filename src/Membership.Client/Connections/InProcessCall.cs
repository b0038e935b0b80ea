using Membership.Protocol.Answers;
using Membership.Protocol.Frames;

namespace Membership.Client;

/// <summary>Answers the content of a request at a replica in the same process.</summary>
/// <param name="content">The request.</param>
/// <param name="caller">The caller that the application has authenticated; null when the request shows its own credential, or none.</param>
/// <param name="token">Ends the wait.</param>
internal delegate ValueTask<ReadOnlyMemory<byte>> InProcessCall(ReadOnlyMemory<byte> content, Actor? caller, CancellationToken token);

/// <summary>Sends requests without a connection.</summary>
internal static class InProcessCalls
{
    /// <summary>Sends a request once.</summary>
    public static async Task<Attempt> SendAsync(this InProcessCall call, SealedRequest request, RequestDeadline deadline)
    {
        try
        {
            var content = await call(request.Frame[Frame.HeaderBytes..], request.Caller, deadline.Token).ConfigureAwait(false);
            return Answer.TryParse(content, out var answer) ? new(WasSent: true, answer) : throw new InvalidDataException("The answer is unreadable.");
        }
        catch (OperationCanceledException)
        {
            return new(WasSent: true, Answer: null);
        }
    }
}
