using System.Net;
using Membership.Replication.Storage;

namespace Membership.Replication.Transport;

/// <summary>
/// Determines how many bytes of entries the leader can send to a follower in one request. A request that times out delivers nothing, closes the connection, and
/// may cost the leader its leadership. So the first requests are small, and their size grows while the follower answers quickly.
/// </summary>
/// <remarks>Thread-safe. Two concurrent measurements may overwrite each other. A later measurement corrects the result.</remarks>
/// <param name="endPoint">The follower's Raft address; null when it is unknown.</param>
/// <param name="requestTimeout">The time limit of a request.</param>
/// <param name="time">The clock.</param>
/// <param name="term">The term of the leadership for which the link is created; null when it is unknown.</param>
internal sealed class FollowerLink(EndPoint? endPoint, TimeSpan requestTimeout, TimeProvider time, long? term = null)
{
    /// <summary>The lowest value of <see cref="RequestBytesMax"/>. Requests of at most half this size are not measured.</summary>
    public const int RequestBytesMin = 64 << 10;

    // The peer channel of a restarted follower reconnects within a second. So a restart is not the cause of a longer silence.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(5);

    private volatile int _requestBytesMax = RequestBytesMin;
    private long _startIndex;
    private long _silentSince;

    /// <summary>The follower's Raft address; null when it is unknown.</summary>
    public EndPoint? EndPoint => endPoint;

    /// <summary>The term of the leadership for which the link was created; null when it is unknown. This replica may have reached a later term.</summary>
    public long? Term => term;

    /// <summary>The number of bytes that a request can transfer within its time limit.</summary>
    public int RequestBytesMax => _requestBytesMax;

    /// <summary>The maximum time for which replication to the follower may pause. After that time, the follower needs a heartbeat.</summary>
    public TimeSpan WaitMax => requestTimeout / 4;

    /// <summary>The time limit for a part of an entry. It leaves time for a new connection before the leader must give way.</summary>
    public TimeSpan PartMax => 6 * requestTimeout;

    /// <summary>True when the follower has answered heartbeats for some seconds, but has not answered any call on the peer channel.</summary>
    public bool IsPeerChannelSilent => Volatile.Read(ref _silentSince) is var since and > 0 && time.GetElapsedTime(since) > SilenceMax;

    /// <summary>Records that a call on the peer channel was not answered.</summary>
    public void RecordSilence() => Interlocked.CompareExchange(ref _silentSince, time.GetTimestamp(), 0);

    /// <summary>Records that the follower answered on the peer channel, or that it does not answer heartbeats either.</summary>
    public void ClearSilence() => Volatile.Write(ref _silentSince, 0);

    /// <summary>True when the follower is known to have all entries before the next one to send.</summary>
    public bool IsLogMatched { get; set; }

    /// <summary>
    /// Called before each request with the index of its first entry. If this index has grown since the last request, the follower has all entries before it.
    /// </summary>
    public void OnRequest(long startIndex)
    {
        if (startIndex != _startIndex) IsLogMatched = _startIndex > 0 && startIndex > _startIndex;
        _startIndex = startIndex;
    }

    /// <summary>Records how long a request of the given size took.</summary>
    public void RecordRequest(long bytes, TimeSpan took)
    {
        var cut = _requestBytesMax;
        if (took > requestTimeout) _requestBytesMax = (int)long.Max(long.Min(cut, bytes) / 2, RequestBytesMin);
        else if (took < requestTimeout / 3 && bytes > cut / 2) _requestBytesMax = (int)long.Min(2L * cut, DurableLog.RequestBytesMax);
    }
}
