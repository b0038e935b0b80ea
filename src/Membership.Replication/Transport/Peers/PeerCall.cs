namespace Membership.Replication.Transport;

/// <summary>Answers a call. The token is cancelled when the peer cancels the call or disconnects.</summary>
internal delegate ValueTask<TResult> PeerHandler<in TArguments, TResult>(TArguments arguments, CancellationToken cancellationToken);

/// <summary>Decides whether the handler answers a caller, and with which arguments.</summary>
internal delegate ValueTask<TResult> PeerGuard<TArguments, TResult>(
    PeerCallHandler caller, TArguments arguments, PeerHandler<TArguments, TResult> handler, CancellationToken cancellationToken);

/// <summary>The declaration of a call between replicas, which both ends use. <see cref="PeerCalls"/> holds all declarations.</summary>
/// <param name="Name">The name on the wire.</param>
/// <param name="Arguments">The format of the arguments.</param>
/// <param name="Result">The format of the result.</param>
internal sealed record PeerCall<TArguments, TResult>(string Name, PeerValue<TArguments> Arguments, PeerValue<TResult> Result)
{
    /// <summary>True when a replica that is not a member of the cluster may call. Otherwise such a replica receives an error.</summary>
    public bool IsOpen { get; init; }

    /// <summary>True when the caller continues on the thread that reads the answers, which saves a thread switch. Such a caller must be quick.</summary>
    public bool ContinuesInline { get; init; }

    /// <summary>True when a listed reader may call, although it is not a member.</summary>
    public bool IsForReaders { get; init; }

    /// <summary>Throws when the arguments exceed a limit. The answering replica runs this check before the handler.</summary>
    public Action<TArguments>? Check { get; init; }

    /// <summary>Returns the peer's status in a result, for the <see cref="ReleaseCheck"/>; null when the result has none.</summary>
    public Func<TResult, PeerStatus>? StatusIn { get; init; }

    /// <summary>Restricts an open call; null when the handler answers every caller alike.</summary>
    public PeerGuard<TArguments, TResult>? Guard { get; init; }
}
