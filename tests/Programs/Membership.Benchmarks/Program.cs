using Membership.Benchmarks.Cluster;
using Membership.Benchmarks.Embedded;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.MachineLimits;
using Membership.Benchmarks.Micro;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Recovery;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Benchmarks.Signed;
using Membership.Benchmarks.State;
using Membership.Benchmarks.Watch;

var (name, rest) = args is [var first, .. var others] ? (first, others) : ("", []);
try
{
    return name switch
    {
        "real" => await RealBenchmark.RunAsync(Options.Parse(rest)),
        "embedded" => await EmbeddedBenchmark.RunAsync(Options.Parse(rest)),
        "servers" => await ServersBenchmark.RunAsync(Options.Parse(rest)),
        "postgres" => await PostgresBenchmark.RunAsync(Options.Parse(rest)),
        "cluster" => await ClusterBenchmark.RunAsync(Options.Parse(rest)),
        "signed" => await SignedBenchmark.RunAsync(Options.Parse(rest)),
        "limits" => await LimitsBenchmark.RunAsync(Options.Parse(rest)),
        "peers" => await PeersBenchmark.RunAsync(Options.Parse(rest)),
        "transactions" => await TransactionsBenchmark.RunAsync(Options.Parse(rest)),
        "neighbour" => await NeighbourBenchmark.RunAsync(Options.Parse(rest)),
        "scale" => ScaleBenchmark.Run(Options.Parse(rest).IsQuick),
        "apply" => ApplyBenchmark.Run(Options.Parse(rest)),
        "bytes" => await BytesBenchmark.RunAsync(),
        "pause" => PauseBenchmark.Run(Options.Parse(rest)),
        "micro" => MicroBenchmarks.Run(Options.Parse(rest)),
        "restart" => await RestartBenchmark.RunAsync(Options.Parse(rest)),
        "watch" => await WatchBenchmark.RunAsync(Options.Parse(rest)),
        "streams" => await PeerStreamsBenchmark.RunAsync(Options.Parse(rest)),
        "start" => await StartBenchmark.RunAsync(Options.Parse(rest)),
        "failover" => await FailoverBenchmark.RunAsync(Options.Parse(rest)),
        "picture" => ThroughputChart.Run(rest),

        // The modes of the processes that benchmarks start.
        ReplicaProcess.Mode => await ReplicaProcess.RunAsync(rest[0]),
        LoadProcess.Mode => await LoadProcess.RunAsync(),
        RealLoad.Mode => await RealLoad.RunAsync(rest[0]),
        BareRaftProcess.Mode => await BareRaftProcess.RunAsync(rest[0]),
        WatchProcess.Mode => await WatchProcess.RunAsync(),
        Echo.Mode => await Echo.RunAsync(rest[0]),
        EtcdLoad.Mode => await EtcdLoad.RunAsync(),
        _ => Usage(),
    };
}
catch (FormatException e)
{
    Console.Error.WriteLine(e.Message);
    return Usage();
}

static int Usage()
{
    Console.Error.WriteLine($"""
        usage: dotnet run -c Release --project tests/Programs/Membership.Benchmarks -- <benchmark> [options]

          embedded  IMembership in hosts, compared with MembershipReplica and with etcd
          real      ratios to etcd with TLS, a credential for each client, and clients at all replicas
          servers   the native and the published server beside etcd, at rest and under load
          postgres  embedded callers and remote nodes beside PostgreSQL, whose programs must be on the path
          cluster   throughput and latency of three or five replicas by number of clients, compared with etcd when it is installed
          peers     ratios to etcd, which must be installed
          transactions  joins in transactions compared with single joins, and the delay of other callers
          neighbour  the latency of one network while another one sends the costliest requests
          signed    signed mutations per second, compared with the signature checks alone
          limits    the limits of the disk, the loopback interface and the Raft package
          scale     the time of a mutation by size of the state
          apply     mutations per second on one core, with a million memberships
          bytes     memory per membership and per value
          micro     apply, encode, decode, and write and read a snapshot (BenchmarkDotNet)
          pause     the delay of mutations during a snapshot, the deletion of a large network and a mass expiry
          restart   the time until a killed replica with a million memberships serves again, compared with etcd
          failover  the time without acknowledgements after the loss of the leader
          watch     mutations per second with 5 000 watchers, and the recovery of a watcher that fell behind
          streams   the cost, the latency and the memory of 5 000 streams of peers
          start     the time of one call of the command-line tool, compared with etcdctl
          picture   FILE.json OUT.svg: a chart of the results of `cluster --json FILE.json`

        {Options.Usage}
        """);
    return 2;
}
