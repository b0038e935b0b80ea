using System.Diagnostics;
using System.Security.Cryptography;
using Membership.Client;

namespace Membership.DistantReaders;

/// <summary>An acknowledged change.</summary>
/// <param name="Revision">Its revision.</param>
/// <param name="Sent">The timestamp of the request.</param>
/// <param name="Acknowledged">The timestamp of the answer.</param>
internal readonly record struct Change(ulong Revision, long Sent, long Acknowledged);

/// <summary>Sets values at a fixed rate. It does not wait for answers, so a slow cluster does not lower the load.</summary>
/// <param name="client">The client of the leader.</param>
/// <param name="valueBytes">The size of each value.</param>
internal sealed class SteadyLoad(MembershipClient client, int valueBytes)
{
    public const int PerSecond = 1_000;

    private const int Names = 16;

    public static string NameOf(int change) => $"value{change % Names}";

    /// <summary>Sends changes for the given time, and returns the acknowledged ones.</summary>
    public async Task<Change[]> RunAsync(TimeSpan length)
    {
        var changes = new List<Task<Change?>>();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < length; await Task.Delay(1))
        {
            while (changes.Count < clock.Elapsed.TotalSeconds * PerSecond) changes.Add(ChangeAsync(changes.Count));
        }

        return [.. (await Task.WhenAll(changes)).OfType<Change>()];
    }

    private async Task<Change?> ChangeAsync(int number)
    {
        var sent = Stopwatch.GetTimestamp();
        var outcome = await client.SetValueAsync(Scope.Cluster, NameOf(number), ValueContent.FromBytes(RandomNumberGenerator.GetBytes(valueBytes)));
        return outcome.Code == Code.Ok ? new(outcome.Revision, sent, Stopwatch.GetTimestamp()) : null;
    }
}
