using Microsoft.AspNetCore.Connections.Features;

namespace Membership.Registry.Admission;

/// <summary>Passes on only every tenth of the web server's heartbeats while a connection carries a stream.</summary>
/// <remarks>
/// Kestrel wakes each HTTP/2 connection once per second, which costs more than an idle stream's own events. The price is that its timeouts fire up to 10 s
/// late. Its data rate limits count at most a second per heartbeat, so they take ten times as long. Thread-safe.
/// </remarks>
internal sealed class StreamHeartbeat(IConnectionHeartbeatFeature server) : IConnectionHeartbeatFeature
{
    private const int BeatsPerWakeUp = 10;

    private int _streams;

    public void BeginStream() => Interlocked.Increment(ref _streams);

    public void EndStream() => Interlocked.Decrement(ref _streams);

    public void OnHeartbeat(Action<object> action, object state)
    {
        var skipped = 0;
        server.OnHeartbeat(
            _ =>
            {
                if (Volatile.Read(ref _streams) > 0 && ++skipped < BeatsPerWakeUp) return;
                skipped = 0;
                action(state);
            },
            state);
    }
}
