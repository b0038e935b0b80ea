using System.Net;
using Membership.Registry.Requests;

namespace Membership.Registry.Admission;

/// <summary>Counts one connection, first against its remote address, and then against the client for which a proxy uses it.</summary>
/// <remarks>Only a connection that carries one request at a time may be moved.</remarks>
internal sealed class ConnectionLease(SourceLimits limits, SourceLease first) : IDisposable
{
    private readonly SourceUse _remote = first.Use;

    /// <summary>The lease; null after a failed move, when the connection must close.</summary>
    public SourceLease? Current { get; private set; } = first;

    /// <summary>Counts the connection against a client instead of its previous source. A connection in the health reserve stays there.</summary>
    public void MoveTo(IPAddress client)
    {
        if (Current is not { IsInReserve: false } previous || previous.Use.Source == Payer.Of(client)) return;
        _remote.IsProxy = true;
        previous.Dispose();
        limits.TryConnect(client, out var next, previous.Evict);
        Current = next;
    }

    public void Dispose() => Current?.Dispose();
}
