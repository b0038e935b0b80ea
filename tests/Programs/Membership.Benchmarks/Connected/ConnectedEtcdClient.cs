using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Membership.Benchmarks.Etcd;
using Membership.Protocol.Requests;

namespace Membership.Benchmarks.Connected;

/// <summary>A client of etcd that keeps a key with a lease, and watches the keys of its group with progress notifications.</summary>
/// <remarks>It has the timeout and the pauses of a machine. It is current once it has renewed its lease and resumed its watch.</remarks>
internal sealed class ConnectedEtcdClient(int index, SslStreamCertificateContext certificate) : ConnectedClient(index, certificate)
{
    private const int Deletion = 1;

    private static readonly TimeSpan AttemptMax = TimeSpan.FromSeconds(20);

    private readonly ulong _lease = (ulong)index + 1;
    private ulong _revision;
    private int _keys;
    private Task _move = WaitForMoveAsync();

    public static string PrefixOf(int group) => $"/networks/{group}/";

    public async Task RunAsync(int[] ports)
    {
        int[] order = [.. ports.Shuffle()];
        var first = new BackOff(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(8), TimeProvider.System);
        var backOff = first;
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                await FollowAsync(order[attempt % order.Length]);
            }
            catch (Exception e) when (e is IOException or SocketException or AuthenticationException or OperationCanceledException)
            {
                if (IsCurrent) backOff = first;
                Report(isCurrent: false, _keys - 1);
            }

            await backOff.PauseAsync(CancellationToken.None);
        }
    }

    private async Task FollowAsync(int port)
    {
        using var timeout = new CancellationTokenSource(AttemptMax);
        using var connection = new GrpcConnection(await ConnectAsync(port, SslApplicationProtocol.Http2, timeout.Token), bufferBytes: 1024);
        var (key, end) = (Encoding.UTF8.GetBytes(PrefixOf(Group)), Encoding.UTF8.GetBytes($"{PrefixOf(Group)}~"));
        if (_revision == 0) await RegisterAsync();
        else await RenewAsync(timeout.Token);

        Port = port;
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var watch = new ProtobufWriter().Message(1, new ProtobufWriter().Bytes(1, key).Bytes(2, end).Number(3, _revision + 1).Number(4, 1));
        var watching = connection.CallAsync(Method("Watch/Watch"), watch.Written, answer =>
        {
            Apply(answer);
            begun.TrySetResult();
        });
        await await Task.WhenAny(begun.Task, watching).WaitAsync(timeout.Token);
        var renewal = Task.Delay(Lease / 3);
        while (await Task.WhenAny(watching, renewal, _move) is var next && next != watching)
        {
            await (next == renewal ? RenewAsync(CancellationToken.None) : PublishAsync(CancellationToken.None));
            if (next == renewal) renewal = Task.Delay(Lease / 3);
            else _move = WaitForMoveAsync();
        }

        await watching;
        throw new IOException("The watch has ended.");

        GrpcMethod Method(string name) => new($"/etcdserverpb.{name}", $"127.0.0.1:{port}");

        async Task<byte[]> CallAsync(string method, ProtobufWriter request, CancellationToken cancel) =>
            await connection.CallAsync(Method(method), request.Written).WaitAsync(cancel) ?? throw new IOException($"etcd refused {method}.");

        Task RenewAsync(CancellationToken cancel) => CallAsync("Lease/LeaseKeepAlive", new ProtobufWriter().Number(1, _lease), cancel);

        Task PublishAsync(CancellationToken cancel)
        {
            var own = Encoding.UTF8.GetBytes($"{PrefixOf(Group)}{_lease}");
            return CallAsync("KV/Put", new ProtobufWriter().Bytes(1, own).Bytes(2, Encoding.UTF8.GetBytes(NewEndpoint())).Number(3, _lease), cancel);
        }

        // The lease may exist from an earlier attempt.
        async Task RegisterAsync()
        {
            var grant = new ProtobufWriter().Number(1, (ulong)Lease.TotalSeconds).Number(2, _lease);
            await connection.CallAsync(Method("Lease/LeaseGrant"), grant.Written).WaitAsync(timeout.Token);
            await PublishAsync(timeout.Token);
            var list = await CallAsync("KV/Range", new ProtobufWriter().Bytes(1, key).Bytes(2, end), timeout.Token);
            (_keys, _revision) = ((int)ProtobufFields.Number(list, 4), EtcdClient.RevisionOf(list));
        }
    }

    // A key's first version is 1. The answer that confirms a watch has the present revision, although earlier events may follow.
    private void Apply(byte[] answer)
    {
        foreach (var change in ProtobufFields.Repeated(answer, 11))
        {
            var entry = ProtobufFields.Bytes(change, 2);
            _revision = ProtobufFields.Number(entry, 3);
            if (ProtobufFields.Number(change, 1) == Deletion) _keys--;
            else if (ProtobufFields.Number(entry, 4) == 1) _keys++;
        }

        var isProgress = ProtobufFields.Number(answer, 3) == 0 && ProtobufFields.Bytes(answer, 11).IsEmpty;
        if (isProgress) _revision = Math.Max(_revision, EtcdClient.RevisionOf(answer));
        Report(isCurrent: true, _keys - 1);
    }
}
