namespace Membership.Replication.Transport;

/// <summary>The importance of a caller's connections, the lowest first.</summary>
internal enum CallerRank
{
    /// <summary>The caller is neither a member nor a listed reader, or has not identified itself yet.</summary>
    Stranger,

    /// <summary>The cluster lists the caller as a reader.</summary>
    Reader,

    /// <summary>The caller is a voter, or is being added as a voter.</summary>
    Member,
}

/// <summary>
/// Limits a number of connections. Above the limit, a caller of the lowest rank loses its oldest connection. Among these callers, it is the one with the most
/// connections. So no number of connections can keep out a caller of a higher rank.
/// </summary>
/// <remarks>Thread-safe.</remarks>
/// <param name="max">The number of places.</param>
/// <param name="rankOf">Returns the present rank of a caller. A rank can change while a connection is open.</param>
internal sealed class ConnectionPlaces(int max, Func<string, CallerRank> rankOf)
{
    private readonly Lock _sync = new();
    private readonly List<(INetworkConnection Connection, string Caller)> _oldestFirst = [];

    /// <summary>The number of connections that have a place.</summary>
    public int Count
    {
        get
        {
            lock (_sync) return _oldestFirst.Count;
        }
    }

    /// <summary>Gives a place to a connection.</summary>
    /// <returns>The connection that has lost its place, which may be the new one; null when a place was free.</returns>
    public INetworkConnection? Take(INetworkConnection connection, string caller)
    {
        lock (_sync)
        {
            _oldestFirst.Add((connection, caller));
            if (_oldestFirst.Count <= max) return null;
            var lost = _oldestFirst.GroupBy(place => place.Caller).MinBy(places => (rankOf(places.Key), -places.Count()))!.First();
            _oldestFirst.Remove(lost);
            return lost.Connection;
        }
    }

    /// <summary>Frees the place of a connection. Returns false when the connection has no place.</summary>
    public bool Release(INetworkConnection connection)
    {
        lock (_sync) return _oldestFirst.RemoveAll(place => place.Connection == connection) > 0;
    }
}
