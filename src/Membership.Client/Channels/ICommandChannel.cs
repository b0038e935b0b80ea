using Membership.Protocol.Answers;

namespace Membership.Client;

/// <summary>Carries calls to a registry, and repeats each one until it has a final answer or its time limit has passed. Thread-safe.</summary>
internal interface ICommandChannel : IDisposable
{
    /// <summary>The number of attempts after the first one, for all requests together.</summary>
    long RetryCount { get; }

    /// <summary>Returns the request that all attempts of a mutation send.</summary>
    /// <exception cref="ArgumentException">The request is too large.</exception>
    PreparedRequest Prepare(in Outgoing mutation, RequestStamp stamp);

    /// <summary>Sends a mutation.</summary>
    /// <param name="mutation">A request from <see cref="Prepare"/>.</param>
    /// <param name="attempts">The attempts of earlier calls.</param>
    /// <param name="limit">The time for all attempts together.</param>
    /// <param name="cancel">Ends the wait with an <see cref="OperationCanceledException"/>.</param>
    ValueTask<SendResult> SendAsync(PreparedRequest mutation, Attempts attempts, TimeSpan limit, CancellationToken cancel);

    /// <summary>Sends a request that has no id: a query, a dry run, or a change of the cluster.</summary>
    ValueTask<SendResult> AskAsync(Outgoing query, TimeSpan limit, CancellationToken cancel);

    /// <summary>Returns a channel for requests that take long, and that would delay others on a shared connection. The caller disposes it.</summary>
    ICommandChannel OpenAnother(TimeSpan answerLimit);

    /// <summary>Lets the next request go to another replica.</summary>
    void MoveOn();
}
