using System.Diagnostics;

namespace Membership.DistantReaders;

/// <summary>The processor time and the traffic of all replicas up to one moment.</summary>
internal sealed class Usage(DistantCluster cluster)
{
    public long Timestamp { get; } = Stopwatch.GetTimestamp();

    public Dictionary<Server, TimeSpan> ProcessorTime { get; } = cluster.All.ToDictionary(server => server, ProcessorTimeOf);

    /// <summary>The bytes from each replica to each reader.</summary>
    public Dictionary<(Server From, Server To), long> Bytes { get; } = cluster.All
        .SelectMany(_ => cluster.Readers, (from, to) => (From: from, To: to))
        .ToDictionary(link => link, link => cluster.Network.BytesOf(link.From.Host, link.To.Host));

    private static TimeSpan ProcessorTimeOf(Server server)
    {
        using var process = Process.GetProcessById(server.Process.Id);
        return process.TotalProcessorTime;
    }
}
