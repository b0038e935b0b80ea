using Membership.Protocol.Answers;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Commands;

/// <summary>Makes one attempt of a request at a replica in the same process.</summary>
/// <param name="request">The request.</param>
/// <param name="answer">Receives the answer, which stays typed.</param>
/// <param name="token">Ends the wait.</param>
internal delegate ValueTask InProcessCall(LocalRequest request, AnswerWriter answer, CancellationToken token);

/// <summary>A request within the process of a replica. It has passed the same checks as a received one.</summary>
/// <param name="Valid">The request; null when it is invalid.</param>
/// <param name="Fault">The answer to an invalid request; otherwise null.</param>
internal readonly record struct LocalRequest(Request? Valid, ErrorAnswer? Fault);
