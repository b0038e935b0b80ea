namespace Membership.Client;

/// <summary>The replicas that one request could not use, each with its last failure. Allocates nothing until the first failure.</summary>
internal struct FailedReplicas(TimeProvider time)
{
    /// <summary>A replica of a new cluster usually gets its vote within this time.</summary>
    public static readonly TimeSpan VoteWait = TimeSpan.FromSeconds(3);

    private long _since;

    // The failure is null for a replica that answered but could not serve the request.
    private List<(ReplicaEndPoint Replica, ConnectionFailure? Failure)>? _tried;

    /// <summary>Returns the failures of the given replicas at the end of the request. A replica that was not tried counts as a timeout.</summary>
    public readonly IReadOnlyList<ConnectionFailure> Among(IEnumerable<ReplicaEndPoint> replicas)
    {
        var all = _tried ?? [];
        return
        [
            .. replicas.Select(replica => all.Exists(tried => tried.Replica == replica)
                ? all.Find(tried => tried.Replica == replica).Failure
                : ConnectionFailure.Of(replica, ConnectionFault.Timeout)).OfType<ConnectionFailure>(),
        ];
    }

    /// <summary>True when the given number of replicas failed, each for a reason that a retry cannot remove.</summary>
    public readonly bool AreLasting(int count)
    {
        if (_tried is not { } tried || tried.Count != count) return false;
        var hasWaited = time.GetElapsedTime(_since) >= VoteWait;
        return tried.TrueForAll(one => one.Failure is { } failure && (failure.IsLasting || (hasWaited && failure.Fault == ConnectionFault.NoVote)));
    }

    /// <summary>Adds an attempt without success.</summary>
    /// <param name="replica">The replica.</param>
    /// <param name="attempt">The attempt.</param>
    /// <param name="isOver">
    /// Whether the time of the request is over. If so, the deadline ended the attempt early, and an earlier failure of the replica is kept because it is more
    /// useful.
    /// </param>
    public void Add(ReplicaEndPoint replica, Attempt attempt, bool isOver)
    {
        if (_tried is null)
        {
            _tried = [];
            _since = time.GetTimestamp();
        }

        var index = _tried.FindIndex(tried => tried.Replica == replica);
        if (index >= 0 && isOver) return;
        if (index >= 0) _tried.RemoveAt(index);
        _tried.Add((replica, attempt switch
        {
            { WasSent: true, Answer: null } => ConnectionFailure.Of(replica, ConnectionFault.NoAnswer),
            { Answer.LacksVote: true } => ConnectionFailure.Of(replica, ConnectionFault.NoVote),
            _ => attempt.Failure,
        }));
    }
}
