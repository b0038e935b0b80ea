using Membership.Protocol.Answers;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Commands;

/// <summary>Makes one attempt of a request at a replica in the same process.</summary>
/// <param name="request">The request.</param>
/// <param name="answer">Receives the answer, which stays typed.</param>
/// <param name="token">Ends the wait.</param>
internal delegate ValueTask InProcessCall(LocalRequest request, AnswerWriter answer, CancellationToken token);

/// <summary>A request within the process of a replica. It has passed the same checks as a received one.</summary>
/// <param name="valid">The request; null when it is invalid.</param>
/// <param name="fault">The reason when the request is invalid.</param>
internal sealed class LocalRequest(Request? valid, RequestFault fault)
{
    public Request? Valid => valid;

    public RequestFault Fault => fault;

    /// <summary>True when the client must not try again. A cluster for tests sets it, so that a test does not wait for the client's time limit.</summary>
    public bool HasEnded { get; set; }
}
