using System.Net;
using Membership.Protocol.Frames;
using Membership.Registry.Requests;
using Membership.Registry.Wire;

namespace Membership.Registry.Admission;

/// <summary>Limits the memory that the requests and responses of all clients use together, and gives each caller its <see cref="Share"/> of it.</summary>
/// <param name="max">The limit in bytes.</param>
/// <param name="report">Logs that a client has reached the limit.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class BufferedBytes(long max, LimitReached report)
{
    private readonly Lock _sync = new();
    private readonly LimitReached _report = report;
    private readonly Dictionary<Payer, HashSet<Account>> _accounts = [];

    // The minimum share exceeds the largest frame if memory allows, so that one such frame does not block its caller's next requests.
    private readonly long _shareMin = Math.Min(Frame.BytesMax + (64 << 10), max / 3);
    private long _count;

    /// <summary>The present use in bytes.</summary>
    public long Count => Interlocked.Read(ref _count);

    // Unauthenticated callers are rejected once half of the memory is in use, and the last eighth is reserved for admins.
    private long LimitOf(Payer? caller) => caller switch { null => max / 2, { IsAdmin: true } => max, _ => max - (max / 8) };

    // The accounts are summed only while all callers together hold more than one share.
    private bool HasShare(Payer? caller, long ofThisRequest)
    {
        var all = Count - ofThisRequest;
        if (caller is not { IsAdmin: false } payer || Share.Allows(all, max - all)) return true;
        lock (_sync)
        {
            var held = (_accounts.GetValueOrDefault(payer)?.Sum(account => account.Held) ?? 0) - ofThisRequest;
            return held < _shareMin || Share.Allows(held, max - all);
        }
    }

    private void Move(Account account, Payer? from, Payer? to)
    {
        if (from is { } former && _accounts.TryGetValue(former, out var its) && its.Remove(account) && its.Count == 0) _accounts.Remove(former);
        if (to is not { IsAdmin: false } payer) return;
        if (!_accounts.TryGetValue(payer, out its)) _accounts[payer] = its = [];
        its.Add(account);
    }

    /// <summary>The bytes of one connection, or of one request over HTTP. They count for its latest caller. Thread-safe.</summary>
    internal sealed class Account(BufferedBytes all, IPAddress? address) : IDisposable
    {
        private volatile Tuple<Payer>? _caller;
        private long _held;
        private bool _isDisposed;

        public long Held => Interlocked.Read(ref _held);

        /// <summary>The client's address.</summary>
        public IPAddress? Address => address;

        /// <summary>Logs that a request or a response of the client exceeded the memory budget.</summary>
        public void ReportRefusal() => all._report(nameof(WireOptions.UnansweredBytesMax), address);

        /// <summary>
        /// Counts further bytes. Returns false, and does not count them, if the sum would exceed the limit or the caller has used up its share.
        /// </summary>
        /// <param name="bytes">The number of bytes.</param>
        /// <param name="ofThisRequest">The counted bytes of the same request. They never stop it, so that a request can be larger than a share.</param>
        /// <param name="caller">The caller of the connection; null until it has shown a valid credential.</param>
        public bool TryAdd(long bytes, long ofThisRequest, Payer? caller) => HasShare(caller, ofThisRequest) && TryCount(bytes, all.LimitOf(caller));

        /// <summary>Counts a response, unless the limit or the share is exceeded already. So the sum exceeds the limit by at most one response.</summary>
        public bool TryAddAnswer(long bytes, Payer? caller) => HasShare(caller, ofThisRequest: 0) && TryCount(bytes, all.LimitOf(caller) + bytes);

        /// <summary>Counts bytes that cannot be rejected, and returns the sum of all clients.</summary>
        public long Add(long bytes)
        {
            Interlocked.Add(ref _held, bytes);
            return Interlocked.Add(ref all._count, bytes);
        }

        /// <summary>Counts bytes as released.</summary>
        public void Release(long bytes) => Add(-bytes);

        public void Dispose()
        {
            lock (all._sync)
            {
                all.Move(this, _caller?.Item1, to: null);
                _isDisposed = true;
            }
        }

        private bool TryCount(long bytes, long limit)
        {
            if (Add(bytes) <= limit) return true;
            Release(bytes);
            return false;
        }

        private bool HasShare(Payer? caller, long ofThisRequest)
        {
            if (caller is { } payer && payer != _caller?.Item1)
            {
                lock (all._sync)
                {
                    if (!_isDisposed) all.Move(this, _caller?.Item1, payer);
                    _caller = new(payer);
                }
            }

            return all.HasShare(caller, ofThisRequest);
        }
    }
}

/// <summary>Counted bytes, which are released by disposal.</summary>
internal readonly struct HeldBytes(BufferedBytes.Account account, long bytes) : IDisposable
{
    public void Dispose() => account.Release(bytes);
}
