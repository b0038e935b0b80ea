using System.Net.NetworkInformation;
using Membership.DistantReaders;

// The program changes the devices and routes of its network namespace, so it must have a new one.
if (args is not [var name, var congestionControl, var bytesText, var secondsText] || !Enum.TryParse<Shape>(name, ignoreCase: true, out var shape)
    || !int.TryParse(bytesText, out var valueBytes) || !int.TryParse(secondsText, out var seconds)
    || NetworkInterface.GetAllNetworkInterfaces().Any(device => device.OperationalStatus != OperationalStatus.Down))
{
    Console.Error.WriteLine("usage: tests/Scripts/distant-readers.sh [star] [tree] [chain]");
    return 2;
}

var (warmUp, length) = (TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(seconds));
Console.WriteLine($"== {name}: {SteadyLoad.PerSecond} values of {valueBytes} bytes a second, TCP with {congestionControl}");
await using var cluster = new DistantCluster(shape, congestionControl);
await cluster.StartAsync();

// The load goes on for a second after the measurement, so that the last changes meet the same conditions.
var load = new SteadyLoad(cluster.Leader.Client, valueBytes).RunAsync(warmUp + length + TimeSpan.FromSeconds(1));
var watches = cluster.Readers.ToDictionary(reader => reader, reader => new LagWatch(reader));
var watching = Task.WhenAll(watches.Values.Select(watch => watch.RunAsync(load)));
await Task.Delay(warmUp);
var before = new Usage(cluster);
await Task.Delay(length);
var after = new Usage(cluster);
await watching;
var report = new Report(cluster, before, after, await load);
report.Print(watches);

var statuses = await cluster.AgreeAsync();
var (areEqual, hasFurtherStreams) = (statuses.DistinctBy(status => status.Digest).Count() == 1, shape != Shape.Star && report.StreamsOfVoters != 1);
Console.WriteLine(areEqual ? "All replicas have the same digest." : "FAILED: the digests differ.");
if (hasFurtherStreams) Console.WriteLine("FAILED: the voters must send exactly one stream.");
return areEqual && !hasFurtherStreams ? 0 : 1;
