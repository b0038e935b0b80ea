namespace Membership.Registry.Throttling;

/// <summary>Limits the memory that requests and answers of all clients use together.</summary>
/// <param name="max">The limit in bytes.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class BufferedBytes(long max)
{
    private long _count;

    /// <summary>The present use in bytes.</summary>
    public long Count => Interlocked.Read(ref _count);

    /// <summary>Counts received bytes. Returns false, and does not count them, if the sum would exceed the limit.</summary>
    /// <param name="bytes">The number of bytes.</param>
    /// <param name="isAuthenticated">True when the connection has shown a valid credential. Other connections may use only half of the limit.</param>
    public bool TryAdd(long bytes, bool isAuthenticated)
    {
        if (Interlocked.Add(ref _count, bytes) <= (isAuthenticated ? max : max / 2)) return true;
        Release(bytes);
        return false;
    }

    /// <summary>Counts an answer, unless the sum is above the limit already. So the sum exceeds the limit by at most one answer.</summary>
    public bool TryAddAnswer(long bytes, bool isAuthenticated)
    {
        if (Interlocked.Add(ref _count, bytes) - bytes <= (isAuthenticated ? max : max / 2)) return true;
        Release(bytes);
        return false;
    }

    /// <summary>Counts bytes that cannot be refused.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _count, bytes);

    /// <summary>Counts bytes as released.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _count, -bytes);
}

/// <summary>Counted bytes, which are released by disposal.</summary>
internal readonly struct HeldBytes(BufferedBytes buffers, long bytes) : IDisposable
{
    public void Dispose() => buffers.Release(bytes);
}
