using Membership.Benchmarks.Cluster;
using Membership.Benchmarks.Connected;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Real;
using Membership.Benchmarks.Recovery;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.State;
using Membership.Benchmarks.Watch;

var (name, rest) = args is [var first, .. var others] ? (first, others) : ("", []);
try
{
    return name switch
    {
        "fleet" => await FleetBenchmark.RunAsync(Options.Parse(rest)),
        "connected" => await ConnectedBenchmark.RunAsync(Options.Parse(rest)),
        "warmup" => await WarmUpBenchmark.RunAsync(Options.Parse(rest)),
        "builds" => await BuildsBenchmark.RunAsync(Options.Parse(rest)),
        "distant" => await DistantBenchmark.RunAsync(Options.Parse(rest)),
        "servers" => await ServersBenchmark.RunAsync(Options.Parse(rest)),
        "neighbour" => await NeighbourBenchmark.RunAsync(Options.Parse(rest)),
        "scale" => ScaleBenchmark.Run(Options.Parse(rest).IsQuick),
        "apply" => ApplyBenchmark.Run(Options.Parse(rest)),
        "bytes" => await BytesBenchmark.RunAsync(),
        "pause" => PauseBenchmark.Run(Options.Parse(rest)),
        "restart" => await RestartBenchmark.RunAsync(Options.Parse(rest)),
        "watch" => await WatchBenchmark.RunAsync(Options.Parse(rest)),
        "streams" => await PeerStreamsBenchmark.RunAsync(Options.Parse(rest)),
        "failover" => await FailoverBenchmark.RunAsync(Options.Parse(rest)),

        // The modes of the processes that benchmarks start.
        ReplicaProcess.Mode => await ReplicaProcess.RunAsync(rest[0]),
        LoadProcess.Mode => await LoadProcess.RunAsync(),
        RealLoad.Mode => await RealLoad.RunAsync(rest[0]),
        ClientsProcess.Mode => await ClientsProcess.RunAsync(rest[0]),
        WatchProcess.Mode => await WatchProcess.RunAsync(),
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

          fleet     hosts and servers beside etcd and PostgreSQL, with 100 000 nodes and a million memberships
          connected  12 000 machines with their own connections beside etcd: at rest, during removals and after faults
          warmup    the first enrolments of a restarted web host, in its default, precompiled and native builds
          builds    the hosts of this build in turns with those of another one
          distant   the latency beside etcd, with a round trip of 20 ms between the members
          servers   the native and the published server beside etcd, at rest and under load
          neighbour  the latency of one network while another one sends the costliest requests
          scale     the time of a mutation by size of the state
          apply     mutations per second on one core, with a million memberships
          bytes     memory per membership and per value
          pause     the delay of mutations during a snapshot, the deletion of a large network and a mass expiry
          restart   the time until a killed replica with a million memberships serves again, compared with etcd
          failover  the time without acknowledgements after the loss of the leader
          watch     mutations per second with 5 000 watchers, and the recovery of a watcher that fell behind
          streams   the cost, the latency and the memory of 5 000 streams of peers

        {Options.Usage}
        """);
    return 2;
}
