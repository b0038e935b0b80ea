namespace Membership.Replication.Raft;

/// <summary>Records the time of the last request from a leader, and whether it has given that leader up.</summary>
/// <remarks>Thread-safe. Each request of a leader passes through this class, so it takes no lock.</remarks>
internal sealed class LeaderContact(TimeProvider clock)
{
    private const long NoTerm = -1;

    private long _heardAt = clock.GetTimestamp();
    private long _waitsSince = clock.GetTimestamp();
    private long _heardTerm = NoTerm;
    private bool _isLost;

    /// <summary>Raised when <see cref="IsLost"/> has become true.</summary>
    public event Action? Lost;

    /// <summary>Raised when <see cref="IsLost"/> has become false.</summary>
    public event Action? Regained;

    /// <summary>The time since the last request of a leader.</summary>
    public TimeSpan Silence => clock.GetElapsedTime(Volatile.Read(ref _heardAt));

    /// <summary>The time since this replica has received a request of a leader, has led, has granted a vote or has asked for votes.</summary>
    public TimeSpan Waited => clock.GetElapsedTime(Volatile.Read(ref _waitsSince));

    /// <summary>The term of the leader whose request arrived last.</summary>
    public long HeardTerm => Volatile.Read(ref _heardTerm);

    /// <summary>True from the end of an election timeout until this replica has answered a leader or granted a vote.</summary>
    public bool IsLost => Volatile.Read(ref _isLost);

    /// <summary>Sets <see cref="Waited"/> to zero.</summary>
    public void RestartWait() => Volatile.Write(ref _waitsSince, clock.GetTimestamp());

    /// <summary>Called when a request of the present leader arrives.</summary>
    public void OnHeard(long term)
    {
        RestartWait();
        Volatile.Write(ref _heardAt, clock.GetTimestamp());
        Volatile.Write(ref _heardTerm, term);
    }

    /// <summary>Called when the request has ended. The leader waits for the answer before it sends more, so the timeout excludes the write.</summary>
    public void OnAnswered(long term)
    {
        OnHeard(term);
        Regain();
    }

    /// <summary>Called when this replica has granted a vote. The candidate gets a whole election timeout to take over.</summary>
    public void OnVoted()
    {
        RestartWait();
        Regain();
    }

    /// <summary>Gives the leader up.</summary>
    public void Lose()
    {
        if (!Interlocked.Exchange(ref _isLost, true)) Lost?.Invoke();
    }

    /// <summary>Lets this replica vote as if its election timeout had passed, until the next request of a leader.</summary>
    public void EndElectionTimeout() => Volatile.Write(ref _heardTerm, NoTerm);

    private void Regain()
    {
        if (IsLost && Interlocked.Exchange(ref _isLost, false)) Regained?.Invoke();
    }
}
