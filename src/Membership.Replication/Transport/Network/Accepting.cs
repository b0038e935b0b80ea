using System.Net.Sockets;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>Accepts connections without throwing.</summary>
internal static class Accepting
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the next connection. Errors such as a lack of file descriptors are temporary, so the method logs them and tries again.</summary>
    /// <returns>The connection; null after the token was cancelled or the listener was disposed.</returns>
    public static async Task<INetworkConnection?> NextAsync(this INetworkListener listener, TimeProvider time, ILogger logger, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                return await listener.AcceptAsync(stop).ConfigureAwait(false);
            }
            catch (SocketException e) when (!stop.IsCancellationRequested)
            {
                // The pause limits the number of log lines.
                logger.CannotAcceptPeers(e, listener.EndPoint);
                await time.PauseAsync(Pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException or SocketException)
            {
                return null;
            }
        }

        return null;
    }
}
