using System.Runtime.InteropServices;
using ThreeNodeCluster;

if (Arguments.Parse(args) is not { } arguments) return 2;

using var stop = new CancellationTokenSource();
Console.CancelKeyPress += (_, e) =>
{
    e.Cancel = true;
    stop.Cancel();
};

// Without this handler, the replicas would continue after the sample has ended.
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
{
    signal.Cancel = true;
    stop.Cancel();
});
return await ClusterDemo.RunAsync(arguments, stop.Token);
