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
    /// <param name="caller">The caller of the connection; null until it has shown a valid credential.</param>
    public bool TryAdd(long bytes, Payer? caller)
    {
        if (Interlocked.Add(ref _count, bytes) <= LimitOf(caller)) return true;
        Release(bytes);
        return false;
    }

    /// <summary>Counts an answer, unless the sum is above the limit already. So the sum exceeds the limit by at most one answer.</summary>
    public bool TryAddAnswer(long bytes, Payer? caller)
    {
        if (Interlocked.Add(ref _count, bytes) - bytes <= LimitOf(caller)) return true;
        Release(bytes);
        return false;
    }

    /// <summary>Counts bytes that cannot be refused.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _count, bytes);

    /// <summary>Counts bytes as released.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _count, -bytes);

    // Strangers leave half of the memory to the other callers, and these leave an eighth to admins.
    private long LimitOf(Payer? caller) => caller switch { null => max / 2, { IsAdmin: true } => max, _ => max - (max / 8) };
}

/// <summary>Counted bytes, which are released by disposal.</summary>
internal readonly struct HeldBytes(BufferedBytes buffers, long bytes) : IDisposable
{
    public void Dispose() => buffers.Release(bytes);
}
