using Membership.Protocol.Tokens;
using Membership.Replication;

namespace Membership.Registry.Tests.Handlers;

/// <summary>A test cluster of one replica, with handlers for it.</summary>
internal sealed class ReplicaHost : IAsyncDisposable
{
    public const string ClusterId = "alpha";

    private const string Id = "r1";

    private readonly ReplicaGroup _group;

    private ReplicaHost(ShiftedTime time, Action<MembershipReplicaOptions>? configure)
    {
        _group = new(null, 1, clusterId: ClusterId) { PeerKey = null, Loggers = Log, Configure = configure };
        _group.Clocks[Id] = time;
    }

    public MembershipReplica Replica => _group[Id];

    /// <summary>The data folder.</summary>
    public string Folder => _group.FolderOf(Id);

    public ShiftedTime Time => _group.Clocks[Id];

    public LogLines Log { get; } = new();

    public ClusterSecret Secret { get; } = new([.. Enumerable.Range(1, ClusterSecret.Bytes).Select(i => (byte)i)]);

    public static async Task<ReplicaHost> StartAsync(ShiftedTime? time = null, Limits? limits = null, Action<MembershipReplicaOptions>? configure = null)
    {
        var host = new ReplicaHost(time ?? new(), options =>
        {
            options.Limits = limits ?? options.Limits;
            configure?.Invoke(options);
        });
        await (await host._group.StartAsync(Id)).ReadAsync();
        return host;
    }

    /// <summary>Restarts the replica from a copy of its present files, as after a crash.</summary>
    public async Task CrashAsync()
    {
        using var images = new TestFolder();
        var image = images.Image(Folder);
        await _group.StopAsync(Id);

        // On Windows, the image lacks the file that locks the log. Its content does not change while the replica runs.
        if (OperatingSystem.IsWindows()) File.Copy(Path.Combine(Folder, "log", "format"), Path.Combine(image, "log", "format"));
        _group.Wipe(Id);
        Directory.Move(image, Folder);
        await (await _group.StartAsync(Id, bootstrap: false)).ReadAsync();
    }

    /// <summary>Creates handlers with the given options. Without admin tokens they accept <see cref="RegistryClient.AdminToken"/>.</summary>
    public RegistryClient Client(RegistryOptions? options = null, params string[] adminTokens) => ClientAt(Time, options, adminTokens);

    /// <summary>Returns a clock that shows the replica's present time and stands still. With it, no rate recovers and no time limit ends by itself.</summary>
    public FakeTimeProvider StoppedClock() => new(Time.GetUtcNow());

    /// <summary>Creates handlers with a clock of their own.</summary>
    public RegistryClient ClientAt(TimeProvider time, RegistryOptions? options = null, params string[] adminTokens)
    {
        options ??= new();
        foreach (var token in adminTokens is [] ? [RegistryClient.AdminToken] : adminTokens)
        {
            if (token.Length > 0) options.AdminTokens.Add(token);
        }

        return new(this, new(Replica, options, Secret, time, new Logger(Log)));
    }

    public async ValueTask DisposeAsync()
    {
        if (Replica.Fault.IsCompleted) throw new InvalidOperationException($"The replica has stopped: {await Replica.Fault}\n{Log.Text}");
        await _group.DisposeAsync();
        Secret.Dispose();
    }

    private sealed class Logger(LogLines lines) : Microsoft.Extensions.Logging.Logger<RegistryHandlers>(lines);
}
