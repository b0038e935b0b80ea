using System.Net;
using Membership;
using Membership.Protocol.Frames;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Hosting;
using PilotFront.Cluster;
using PilotFront.Old;

namespace PilotFront.Clients;

/// <summary>Serves the connections of clients, one request after another.</summary>
internal sealed class ClientConnections(
    FrontSettings settings, ReplicaRelay relay, Registrations registrations, Repetition repetition, JoinProofs proofs, Differences differences, FrontStore store,
    IHostApplicationLifetime lifetime)
    : ConnectionHandler
{
    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan DiscardLimit = TimeSpan.FromSeconds(1);

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        var frames = new FrameLink(connection.Transport.Input, connection.Transport.Output, Frame.AnonymousBytesMax);
        await using var session = new ClientSession(settings, relay, registrations, repetition, proofs, differences, store, (IPEndPoint)connection.RemoteEndPoint!);
        try
        {
            while (true)
            {
                // A stop waits for the answer to the current request, and only then closes the connection.
                using var idle = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed, lifetime.ApplicationStopping);
                idle.CancelAfter(IdleLimit);
                if (await frames.ReadAsync(idle.Token) is not { } request) return;
                await frames.WriteAsync(await session.AnswerAsync(request, connection.ConnectionClosed), connection.ConnectionClosed);
            }
        }
        catch (InvalidDataException)
        {
            await frames.WriteAsync(ErrorFrame.Write(Code.InvalidFrame), connection.ConnectionClosed);

            // Closing a socket with unread bytes resets the connection, and the client could lose the answer.
            using var limit = new CancellationTokenSource(DiscardLimit);
            await connection.Transport.Input.CopyToAsync(Stream.Null, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // The client has closed the connection, or was idle for too long.
        }
    }
}
