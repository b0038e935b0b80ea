using Microsoft.Extensions.Configuration;

namespace Membership.BadDay.Embedded;

/// <summary>The size of a soak test. Each property is also a flag, such as <c>--Nodes=1000</c>.</summary>
internal sealed record SoakSettings
{
    /// <summary>The machines in the fleet; 0 runs only the storms.</summary>
    public int Nodes { get; set; } = 100_000;

    /// <summary>The path of the hosts' executable, such as a Native AOT build.</summary>
    public string Host { get; set; } = ChildProcess.Built("Membership.FleetHost");

    public long ContainerMiB { get; set; } = 512;

    public int LeaseSeconds { get; set; } = 300;

    /// <summary>Whether agents renew with signed HTTP requests, instead of the host calling <c>RenewNodeAsync</c> for them.</summary>
    public bool Signed { get; set; }

    /// <summary>False runs only the rollout, the steady load and the write rate.</summary>
    public bool Disturb { get; set; } = true;

    /// <summary>A lower state size limit, which puts a small fleet under the same pressure as a large one; null for the container's default.</summary>
    public long? StateBytes { get; set; }

    /// <summary>The machines in each storm; 0 skips the storms.</summary>
    public int StormNodes { get; set; } = 9_000;

    /// <summary>The multiples of the capacity that warm hosts are offered.</summary>
    public string Factors { get; set; } = "3,10";

    /// <summary>Whether a storm's machines use <c>MembershipClient</c> on the TCP port, instead of the host's routes.</summary>
    public bool Tcp { get; set; }

    /// <summary>Whether a storm's machines share one address, as behind NAT.</summary>
    public bool OneAddress { get; set; }

    /// <summary>The minimum election timeout. The maximum is twice as long. The Kubernetes manifest has 1000, and the library's default is 300.</summary>
    public int ElectionMs { get; set; } = 1000;

    /// <summary>The number of CPUs that the hosts share in the storms. The generator needs the others to outrun them.</summary>
    public int StormCpus { get; set; } = 1;

    /// <summary>The names of the faults that a running fleet must survive, in order. If set, only the combined fleet test runs.</summary>
    public string? Faults { get; set; }

    /// <summary>The running machines in the combined fleet test.</summary>
    public int FaultNodes { get; set; } = 4_000;

    /// <summary>The proxy in the combined fleet test: <c>nginx</c>, <c>caddy</c>, or null for none.</summary>
    public string? Proxy { get; set; }

    /// <summary>Whether the machines in the combined fleet test keep their connections, behind a TCP load balancer.</summary>
    public bool KeepAlive { get; set; }

    /// <summary>Whether the hosts in the combined fleet test see two CPUs and use the server GC, instead of one CPU and the workstation GC.</summary>
    public bool ServerGc { get; set; }

    /// <summary>Runs <see cref="FaultNodes"/> machine clients instead, on the hosts of the combined fleet test.</summary>
    public bool Clients { get; set; }

    public bool HasFaults => Faults is not null || Clients;

    public TimeSpan Lease => TimeSpan.FromSeconds(LeaseSeconds);

    /// <summary>The time between two renewals of a node.</summary>
    public TimeSpan Period => Lease / 3;

    public static SoakSettings Parse(string[] flags) =>
        new ConfigurationBuilder().AddCommandLine(flags).Build().Get<SoakSettings>(binder => binder.ErrorOnUnknownConfiguration = true) ?? new();
}
