using System.Diagnostics;
using Membership.Protocol.Tokens;
using Membership.Replication;
using ThreeNodeCluster;

namespace Membership.Registry.Tests.Handlers;

/// <summary>A cluster of one replica with its own data folder.</summary>
internal sealed class ReplicaHost : IAsyncDisposable
{
    private const int CopiesMax = 10;

    public const string ClusterId = "alpha";

    private readonly MembershipReplicaOptions _options;

    private ReplicaHost(MembershipReplica replica, MembershipReplicaOptions options, string folder, ShiftedTime time, LogLines log)
    {
        _options = options;
        Replica = replica;
        Folder = folder;
        Time = time;
        Log = log;
    }

    public MembershipReplica Replica { get; }

    public string Folder { get; }

    public ShiftedTime Time { get; }

    public LogLines Log { get; }

    public ClusterSecret Secret { get; } = new([.. Enumerable.Range(1, ClusterSecret.Bytes).Select(i => (byte)i)]);

    public static Task<ReplicaHost> StartAsync(
        ShiftedTime? time = null, Limits? limits = null, Action<MembershipReplicaOptions>? configure = null)
    {
        var folder = Directory.CreateTempSubdirectory("membership-registry-").FullName;
        var ports = LoopbackPorts.Take(2);
        var options = OptionsIn(folder);
        options.Bootstrap = true;
        options.Limits = limits ?? options.Limits;
        options.Replicas.Add(new("r1", ports[0], ports[1]));
        configure?.Invoke(options);
        return StartAsync(options, folder, time ?? new());
    }

    /// <summary>Restarts the cluster from a copy of its present files, as after a crash. This replica is stopped.</summary>
    public async Task<ReplicaHost> CrashAsync()
    {
        var copy = await CopyAsync();
        await DisposeAsync();
        var options = OptionsIn(copy);
        options.Limits = _options.Limits;
        options.Replicas.Add(_options.Replicas[0]);

        // A process that another test starts has copies of all sockets for a moment.
        await Wait.UntilAsync(() => LoopbackPorts.IsFree(options.RaftListen.Port) && LoopbackPorts.IsFree(options.PeerListen.Port), "the replica's ports");
        return await StartAsync(options, copy, Time);
    }

    // The program cp ignores the locks that the replica holds on its files. It fails when a file is renamed during the copy. The copy then has files of
    // different times, so it is made again.
    private async Task<string> CopyAsync()
    {
        var problem = "";
        for (var attempt = 0; attempt < CopiesMax; attempt++)
        {
            var copy = Directory.CreateTempSubdirectory("membership-registry-").FullName;
            using var copying = Process.Start(new ProcessStartInfo("cp", ["-r", Path.Combine(Folder, "data"), copy]) { RedirectStandardError = true })!;
            problem = await copying.StandardError.ReadToEndAsync();
            await copying.WaitForExitAsync();
            if (copying.ExitCode == 0) return copy;
            Directory.Delete(copy, recursive: true);
        }

        throw new InvalidOperationException($"The folder cannot be copied: {problem}");
    }

    /// <summary>Creates handlers with the given options. Without admin tokens they accept <see cref="RegistryClient.AdminToken"/>.</summary>
    public RegistryClient Client(RegistryOptions? options = null, params string[] adminTokens) => ClientAt(Time, options, adminTokens);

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
        await Replica.DisposeAsync();
        Secret.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private static MembershipReplicaOptions OptionsIn(string folder) => new()
    {
        ClusterId = ClusterId,
        ReplicaId = "r1",
        DataFolder = Path.Combine(folder, "data"),

        // Other tests use the same disk, so a slow disk must not count as failed. These long timeouts do not delay the start, because a single voter does
        // not wait for an election.
        ElectionTimeoutMinMs = 1_000,
        ElectionTimeoutMaxMs = 10_000,
        FoundingPauseMs = 0,
        SegmentBytes = 1 << 20,
    };

    private static async Task<ReplicaHost> StartAsync(MembershipReplicaOptions options, string folder, ShiftedTime time)
    {
        var log = new LogLines();
        var replica = new MembershipReplica(options, log, time);
        await replica.StartAsync();
        await replica.ReadAsync();
        return new(replica, options, folder, time, log);
    }

    private sealed class Logger(LogLines lines) : Microsoft.Extensions.Logging.Logger<RegistryHandlers>(lines);
}
