using Membership.Benchmarks.Replicas;

// The entry point of the native build, which is only a host.
return await ReplicaProcess.RunAsync(args[1]);
