using System.Buffers.Binary;
using System.Text;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.Etcd;

/// <summary>The calls to an etcd member that the comparison needs.</summary>
/// <remarks>The field numbers come from etcd's <c>rpc.proto</c>.</remarks>
internal sealed class EtcdClient : IDisposable
{
    /// <summary>The user that etcd needs for its administration.</summary>
    public const string Root = "root";

    /// <summary>The greatest number of operations in a transaction of etcd.</summary>
    public const int StepsMax = 128;

    private const int ReadWrite = 2;
    private const int ValueBytes = 100;

    private static readonly byte[] Value = new byte[ValueBytes];

    private readonly GrpcConnection _connection;
    private readonly string _authority;
    private readonly GrpcMethod _put;
    private readonly GrpcMethod _range;
    private readonly GrpcMethod _transact;
    private readonly GrpcMethod _status;

    private EtcdClient(GrpcConnection connection, string authority)
    {
        _connection = connection;
        _authority = authority;
        _put = new("/etcdserverpb.KV/Put", authority);
        _range = new("/etcdserverpb.KV/Range", authority);
        _transact = new("/etcdserverpb.KV/Txn", authority);
        _status = new("/etcdserverpb.Maintenance/Status", authority);
    }

    /// <summary>Opens a connection. With TLS, the certificate of the user authenticates all requests.</summary>
    public static async Task<EtcdClient> ConnectAsync(int port, CertificateFolder? tls = null, string user = Root) =>
        new(await GrpcConnection.OpenAsync(ReplicaPlan.Loopback(port), tls?.ToClientOptions(user)), $"127.0.0.1:{port}");

    public static ulong RevisionOf(byte[] answer) => ProtobufFields.Number(ProtobufFields.Bytes(answer, 1), 3);

    /// <summary>Creates users that may read and write all keys, and turns the check of users on.</summary>
    public async Task RequireUsersAsync(IEnumerable<string> users)
    {
        var permission = new ProtobufWriter().Number(1, ReadWrite).Bytes(2, "a"u8).Bytes(3, "z"u8);
        await RequireAsync("Auth/RoleAdd", new ProtobufWriter().Bytes(1, "root"u8));
        await RequireAsync("Auth/RoleAdd", new ProtobufWriter().Bytes(1, "node"u8));
        await RequireAsync("Auth/RoleGrantPermission", new ProtobufWriter().Bytes(1, "node"u8).Message(2, permission));
        foreach (var user in users.Append(Root))
        {
            // The user has no password.
            var name = Encoding.UTF8.GetBytes(user);
            await RequireAsync("Auth/UserAdd", new ProtobufWriter().Bytes(1, name).Message(3, new ProtobufWriter().Number(1, 1)));
            await RequireAsync("Auth/UserGrantRole", new ProtobufWriter().Bytes(1, name).Bytes(2, user == Root ? "root"u8 : "node"u8));
        }

        await RequireAsync("Auth/AuthEnable", new());
    }

    /// <summary>Writes 100 bytes to each of the first keys, in large transactions.</summary>
    public Task FillAsync(int keys) => Parallel.ForEachAsync(Enumerable.Range(0, keys).Chunk(StepsMax), async (part, _) =>
    {
        var transaction = new ProtobufWriter();
        foreach (var key in part) transaction.Message(2, new ProtobufWriter().Message(2, PutOf(KeyOf('k', (ulong)key), Value)));
        if (await _connection.CallAsync(_transact, transaction.Written) is null) throw new InvalidOperationException("etcd refused a transaction.");
    });

    /// <summary>Watches a key until the connection is closed. Returns when the watch has begun.</summary>
    public Task WatchAsync(int key, Action onChange)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var request = new ProtobufWriter().Message(1, new ProtobufWriter().Bytes(1, KeyOf('k', (ulong)key)));
        _ = _connection.CallAsync(new("/etcdserverpb.Watch/Watch", _authority), request.Written, answer =>
        {
            if (!begun.TrySetResult() && !ProtobufFields.Bytes(answer, 11).IsEmpty) onChange();
        });
        return begun.Task;
    }

    /// <summary>Watches the prefix of all prepared keys, and reports the revision of each answer. The result is a task that ends with the watch.</summary>
    public async Task<Task> WatchAllAsync(Action<ulong> onRevision)
    {
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var request = new ProtobufWriter().Message(1, new ProtobufWriter().Bytes(1, "k"u8).Bytes(2, "l"u8));
        var watching = _connection.CallAsync(new("/etcdserverpb.Watch/Watch", _authority), request.Written, answer =>
        {
            if (!begun.TrySetResult()) onRevision(RevisionOf(answer));
        });
        await await Task.WhenAny(begun.Task, watching);
        return watching;
    }

    /// <summary>Writes a text to one of the prepared keys, and returns the revision; 0 when etcd refuses.</summary>
    public async Task<ulong> PutAsync(int key, string text) =>
        RevisionOf(await _connection.CallAsync(_put, PutOf(KeyOf('k', (ulong)key), Encoding.UTF8.GetBytes(text)).Written) ?? []);

    /// <summary>Writes 100 bytes to one of the prepared keys.</summary>
    public async Task<string?> PutAsync(int key) =>
        await _connection.CallAsync(_put, PutOf(KeyOf('k', (ulong)key), Value).Written) is null ? "put failed" : null;

    /// <summary>Reads one of the prepared keys with linearizable consistency.</summary>
    public async Task<string?> GetAsync(int key)
    {
        var answer = await _connection.CallAsync(_range, new ProtobufWriter().Bytes(1, KeyOf('k', (ulong)key)).Written);
        return answer is not null && ProtobufFields.Number(answer, 4) == 1 ? null : "get failed";
    }

    public Task CreateAsync(string key) => RequireAsync("KV/Put", PutOf(Encoding.UTF8.GetBytes(key), Value));

    public Task DeleteAsync(string key) => RequireAsync("KV/DeleteRange", new ProtobufWriter().Bytes(1, Encoding.UTF8.GetBytes(key)));

    /// <summary>Returns whether this member leads.</summary>
    public async Task<bool> LeadsAsync()
    {
        var answer = await _connection.CallAsync(_status, []);
        if (answer is null) return false;
        var self = ProtobufFields.Number(ProtobufFields.Bytes(answer, 1), 2);
        return self != 0 && ProtobufFields.Number(answer, 4) == self;
    }

    public void Dispose() => _connection.Dispose();

    private async Task RequireAsync(string method, ProtobufWriter request)
    {
        if (await _connection.CallAsync(new($"/etcdserverpb.{method}", _authority), request.Written) is null)
            throw new InvalidOperationException($"etcd refused {method}.");
    }

    private static ProtobufWriter PutOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => new ProtobufWriter().Bytes(1, key).Bytes(2, value);

    private static byte[] KeyOf(char kind, ulong number)
    {
        var key = new byte[16];
        key[0] = (byte)kind;
        BinaryPrimitives.WriteUInt64BigEndian(key.AsSpan(8), number);
        return key;
    }
}
