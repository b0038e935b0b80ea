using Membership.Replication;
using Membership.Replication.Peers;
using Membership.Simulator.Cluster;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>The actions of an operator in a schedule. A change of the cluster is repeated until it is done.</summary>
internal static class Operations
{
    public static Task AddAsync(this Stage stage, Machine at, Machine added) =>
        stage.RepeatAsync(() => TryAsync(at, replica => replica.AddReplicaAsync(added.Address)), $"{added} is added");

    public static Task RemoveAsync(this Stage stage, Machine at, Machine removed) =>
        stage.RepeatAsync(() => TryAsync(at, replica => replica.RemoveReplicaAsync(removed.Id)), $"{removed} is removed");

    public static Task TransferAsync(this Stage stage, Machine successor) =>
        stage.RepeatAsync(() => TryAsync(successor, replica => replica.TransferLeadershipAsync(successor.Id)), $"{successor} takes over");

    /// <summary>Gives a certificate to each voter that starts later.</summary>
    public static void UseTls(this Stage stage)
    {
        var folder = Path.Combine(stage.Cluster.Folder, "tls");
        var ids = stage.Cluster.Machines.Select(machine => machine.Id);

        // TLS checks the certificates against the real time, and the replicas check them against the virtual time.
        DevelopmentCertificates.Write(folder, [.. ids], DateTimeOffset.UnixEpoch.AddYears(50), TimeSpan.FromDays(100 * 365));
        stage.Cluster.Configure += options => options.Tls = ReplicaTls.FromPemFiles(
            Path.Combine(folder, DevelopmentCertificates.CertificateFile(options.ReplicaId)),
            Path.Combine(folder, DevelopmentCertificates.KeyFile(options.ReplicaId)),
            Path.Combine(folder, DevelopmentCertificates.AuthorityFile));
    }

    /// <summary>Starts a replica on an empty folder, and waits until it takes calls.</summary>
    public static async Task InstallAsync(this Machine machine, Machine[] list, bool bootstrap = false)
    {
        machine.Install(list, bootstrap);
        await machine.StartAsync();
    }

    /// <summary>Starts a replica unless it runs, and waits until it takes calls.</summary>
    public static async Task StartAsync(this Machine machine)
    {
        machine.Start();
        await machine.Life!.Started;
        await machine.Cluster.WaitAsync(TimeSpan.Zero);
    }

    /// <summary>Returns what one replica reports about another.</summary>
    public static async Task<ReplicaReport> ReportOfAsync(this Machine at, Machine subject) =>
        (await at.Life!.Replica.ClusterStatusAsync()).Single(report => report.Address.Id == subject.Id);

    /// <summary>Requires that a replica that has learned of its removal does not start on its folder again.</summary>
    public static async Task RequireRefusedFolderAsync(this Machine machine)
    {
        machine.Crash();
        machine.Start();
        await machine.Life!.Started.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Require(machine.Life.Started.Exception?.InnerException is DataFolderException { Problem: DataFolderProblem.Removed }, $"{machine} refuses its folder");
    }

    private static async Task<bool> TryAsync(Machine at, Func<MembershipReplica, Task> change)
    {
        try
        {
            await change(at.Life!.Replica);
            return true;
        }
        catch (Exception e) when (e is ClusterChangeException { Code: Code.NotCaughtUp or Code.ReplicaNotReady } or ReplicaUnavailableException)
        {
            at.Cluster.Trace.Write("OPERATOR", e.Message);
            return false;
        }
    }
}
