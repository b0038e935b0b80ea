using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The package waits for bytes that never come when the header of a last, empty entry arrives in two pieces.</summary>
public sealed class SplitHeaderTests
{
    private const int RequestHeaderBytes = 69;
    private const int EntryHeaderBytes = 25;

    [Theory]
    [InlineData(2, true)]
    [InlineData(10, false)]
    public async Task The_first_entry_of_a_leader_is_answered_only_if_the_first_piece_is_short(int firstBytes, bool isAnswered)
    {
        await using var listener = new SplittingListener(RequestHeaderBytes + EntryHeaderBytes, RequestHeaderBytes + firstBytes);
        await using var cluster = await TestCluster.StartAsync(new ClusterSetup(), new ClusterSetup { Listener = listener });

        await cluster.Nodes[0].StandUntilAsync(() => listener.IsAnswered.Task.IsCompleted, "the follower to read the request");

        Assert.Equal(isAnswered, await listener.IsAnswered.Task);
    }

    /// <summary>Gives the server each request of a certain length in two pieces.</summary>
    private sealed class SplittingListener(int length, int at) : IConnectionListenerFactory, IConnectionListener
    {
        private TcpListener listener = null!;

        /// <summary>True when the server answers after the second piece, and false when it reads on.</summary>
        public TaskCompletionSource<bool> IsAnswered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public EndPoint EndPoint => listener.LocalEndpoint;

        public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        {
            listener = new((IPEndPoint)endpoint);
            listener.Start();
            return new(this);
        }

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
            new StreamConnection(new SplittingStream(await listener.AcceptSocketAsync(cancellationToken), length, at, IsAnswered));

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => default;

        public ValueTask DisposeAsync()
        {
            listener.Dispose();
            return default;
        }
    }

    private sealed class SplittingStream(Socket socket, int length, int at, TaskCompletionSource<bool> isAnswered) : NetworkStream(socket, ownsSocket: true)
    {
        private byte[]? second;
        private bool isDelivered;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (second is not null)
            {
                second.CopyTo(buffer);
                (second, isDelivered) = (null, true);
                return length - at;
            }

            if (isDelivered) isAnswered.TrySetResult(false);
            var read = await base.ReadAsync(buffer, cancellationToken);
            if (read != length) return read;
            second = buffer[at..length].ToArray();
            return at;
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (isDelivered) isAnswered.TrySetResult(true);
            return base.WriteAsync(buffer, cancellationToken);
        }
    }
}
