using System.Text.Json;
using Membership.Benchmarks.Load;

namespace Membership.Benchmarks.Reporting;

/// <summary>The results of a load benchmark, as a file that <c>picture</c> reads.</summary>
/// <param name="Day">The date in UTC.</param>
/// <param name="Machine">The machine.</param>
/// <param name="Rounds">The number of runs for each point.</param>
/// <param name="Seconds">The length of a run in seconds.</param>
/// <param name="Etcd">The version of etcd in the comparison, or null.</param>
/// <param name="Points">One point for each load.</param>
internal sealed record LoadFigures(DateOnly Day, string Machine, int Rounds, double Seconds, string? Etcd, IReadOnlyList<LoadPoint> Points)
{
    private static readonly JsonSerializerOptions Form = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    public void Write(string file) => File.WriteAllText(file, JsonSerializer.Serialize(this, Form) + "\n");

    /// <exception cref="FormatException">The file has another content.</exception>
    public static LoadFigures Read(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<LoadFigures>(File.ReadAllText(file), Form) is { Points.Count: > 0 } figures
                ? figures
                : throw new FormatException($"{file} contains no results.");
        }
        catch (JsonException e)
        {
            throw new FormatException($"{file} is not a file of results: {e.Message}");
        }
    }
}

/// <summary>The median result of one load.</summary>
/// <param name="Path">The path of the requests: <c>leader</c>, <c>wire</c> or <c>etcd</c>.</param>
/// <param name="Operation">The operation of the clients.</param>
/// <param name="Clients">The number of clients.</param>
/// <param name="PerSecondMin">The successes per second in the slowest run.</param>
/// <param name="PerSecond">The median of the successes per second.</param>
/// <param name="PerSecondMax">The successes per second in the fastest run.</param>
/// <param name="P50Ms">The median latency in ms.</param>
/// <param name="P99Ms">The 99th percentile of the latency in ms.</param>
internal sealed record LoadPoint(
    string Path, string Operation, int Clients, double PerSecondMin, double PerSecond, double PerSecondMax, double P50Ms, double P99Ms);
