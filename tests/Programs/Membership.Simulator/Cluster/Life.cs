using Membership.Replication;
using Membership.Replication.Engine;
using Membership.Replication.Hosting;
using Membership.Replication.Storage;
using Membership.Simulator.World;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Membership.Simulator.Cluster;

/// <summary>A replica from a start until it stops or crashes.</summary>
internal sealed class Life
{
    public Life(Machine machine, MembershipReplicaOptions options)
    {
        var cluster = machine.Cluster;
        (Machine, Options, Folder) = (machine, options, options.DataFolder);
        Process = new(cluster.Time, () => machine.ClockError);
        Disk = new(Process, machine.LogWrites, machine.VoteWrites);
        Network = new(cluster.Network.For(machine.Id, machine.RaftPort), Process, to => new RaftTap(this, cluster.MachineAt(to)));
        options.LogScheduler = Disk;
        options.Peers = options.Peers with { Network = Network };
        options.Joined = engine => Engine = (ReplicaEngine)engine;
        Replica = new(options, cluster.Trace.LoggersOf(machine.Id), Process);
        cluster.OnStarting(this);
        Started = Replica.StartAsync();
    }

    public Machine Machine { get; }

    public MembershipReplicaOptions Options { get; }

    /// <summary>The data folder. A wiped machine gets a new one.</summary>
    public string Folder { get; }

    public SimulatedProcess Process { get; }

    public SimulatedDisk Disk { get; }

    public ProcessNetwork Network { get; }

    public MembershipReplica Replica { get; }

    public Task Started { get; }

    /// <summary>The engine, once it takes part in Raft.</summary>
    public ReplicaEngine? Engine { get; private set; }

    /// <summary>True from the beginning of a regular stop.</summary>
    public bool IsStopping { get; set; }

    /// <summary>True while the replica takes calls.</summary>
    public bool Serves => Started.IsCompletedSuccessfully && !IsStopping && !Process.Killed.IsCompleted && Engine!.Fault.Current is null;

    /// <summary>Returns whether the disk has an entry, or a snapshot that includes its index.</summary>
    public bool HasOnDisk(LogEntry entry) => Engine is { Log: var log }
        && (log.Find(entry.Index) is { } own ? own.Term == entry.Term && own.End <= log.Durable : entry.Index <= log.LastEntryIndex);

    /// <summary>Runs the readiness check.</summary>
    public Task<HealthCheckResult> CheckReadyAsync()
    {
        var check = new ReplicaReadyCheck(Replica);
        return check.CheckHealthAsync(new() { Registration = new("ready", check, HealthStatus.Unhealthy, null) });
    }

    public void Kill()
    {
        Process.Kill();
        Network.CloseAll();
        Replica.Meter.Dispose();
    }
}
