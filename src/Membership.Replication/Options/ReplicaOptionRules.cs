using System.Net;
using Membership.Replication.Transport;
using Membership.State;
using static Membership.Replication.OptionProblem;
using Options = Membership.Replication.MembershipReplicaOptions;

namespace Membership.Replication;

/// <summary>The rules for the options of a replica.</summary>
internal static class ReplicaOptionRules
{
    private const int PeerKeyBytesMin = 32;
    private const string IdForm = "1 to 64 of a-z, 0-9 and '-'";

    /// <summary>Returns a sentence or two for each wrong option, with its value and the allowed values.</summary>
    public static IEnumerable<string> FindProblems(Options options) =>
        [
            .. options.Unread,
            .. IdentityProblems(options).Concat(HasUnread(options, nameof(options.Replicas)) ? [] : ReplicasProblems(options))
                .Concat(ReaderProblems(options)).Concat(TimeProblems(options)).Concat(SizeProblems(options)).OfType<string>(),
        ];

    // Returns whether a part of this option could not be read. In that case the list of replicas is not checked, because it lacks the unreadable replicas.
    private static bool HasUnread(Options o, string option) => o.Unread.Any(problem => problem.Contains($":{option}:", StringComparison.OrdinalIgnoreCase));

    private static IEnumerable<string?> IdentityProblems(Options o)
    {
        yield return Unless(MembershipState.IsClusterId(o.ClusterId), nameof(o.ClusterId), o.ClusterId, IdForm);
        yield return Unless(MembershipState.IsClusterId(o.ReplicaId), nameof(o.ReplicaId), o.ReplicaId, IdForm);
        yield return Unless(o.DataFolder is { Length: > 0 }, nameof(o.DataFolder), o.DataFolder, "the path of a folder of this replica's own");
        yield return Unless(o.PeerKey.Length is 0 or >= PeerKeyBytesMin, nameof(o.PeerKey), $"of {o.PeerKey.Length} bytes",
            "32 bytes or more, or leave it out");
    }

    private static IEnumerable<string?> ReplicasProblems(Options o)
    {
        var ids = string.Join(", ", o.Replicas.Select(replica => replica.Id));
        yield return Unless(o.Replicas.Count is >= 1 and <= 7, nameof(o.Replicas), o.Replicas.Count, "one to seven replicas");
        yield return Unless(
            !o.Bootstrap || VoterCounts.CanFound(o.Replicas.Count), nameof(o.Replicas), o.Replicas.Count,
            $"one, three or five replicas, or {nameof(o.Bootstrap)} to false");
        yield return Unless(o.Replicas.All(r => MembershipState.IsClusterId(r.Id)), nameof(o.Replicas), ids, $"replicas with ids of {IdForm}");
        yield return Unless(o.Replicas.DistinctBy(r => r.Id).Count() == o.Replicas.Count, nameof(o.Replicas), ids, "replicas with different ids");
        var addresses = o.Replicas.SelectMany(r => r.EndPoints).ToArray();
        var all = string.Join(", ", addresses.Select(ReplicaAddress.ToText));
        yield return Unless(addresses.Distinct().Count() == addresses.Length, nameof(o.Replicas), all, "replicas that share no address");
        yield return Unless(addresses.All(a => a is IPEndPoint or DnsEndPoint), nameof(o.Replicas), all, "replicas with IPEndPoint or DnsEndPoint addresses");
        if (o.Replicas.FirstOrDefault(replica => replica.Id == o.ReplicaId) is { } self)
        {
            var hasOne = self.EndPoints.Length == 1;
            yield return ListenProblem(o, nameof(o.RaftListenEndPoint), o.RaftListenEndPoint ?? (hasOne ? o.PeerListenEndPoint : null), self.RaftEndPoint);
            yield return !hasOne
                ? ListenProblem(o, nameof(o.PeerListenEndPoint), o.PeerListenEndPoint, self.PeerEndPoint)
                : Unless(
                    o.PeerListenEndPoint?.Equals(o.RaftListen) is not false, nameof(o.PeerListenEndPoint), o.PeerListenEndPoint,
                    $"the value of {nameof(o.RaftListenEndPoint)}, or leave it out, as this replica has one address");
        }
        else
        {
            yield return Of(nameof(o.Replicas), ids, $"a list with '{o.ReplicaId}' in it, or {nameof(o.ReplicaId)} to one of the list");
        }
    }

    private static IEnumerable<string?> ReaderProblems(Options o)
    {
        var sources = string.Join(", ", o.ReaderSources);
        yield return Unless(!o.Reader || !o.Bootstrap, nameof(o.Bootstrap), o.Bootstrap, "false, as a reader cannot found a cluster");
        yield return Unless(!o.Reader || o.Replicas.Count != 1, nameof(o.Replicas), o.Replicas.Count, "this reader and at least one voter");
        yield return Unless(o.Reader || o.ReaderSources.Count == 0, nameof(o.ReaderSources), sources, $"an empty list, or {nameof(o.Reader)} to true");
        yield return Unless(
            o.ReaderSources.All(id => MembershipState.IsClusterId(id) && id != o.ReplicaId), nameof(o.ReaderSources), sources, "the ids of other replicas");
    }

    private static string? ListenProblem(Options o, string option, IPEndPoint? listen, EndPoint own)
    {
        if ((listen ?? Options.ListenAt(own)) is not { } endPoint) return Of(
            option, null, $"an IP address and a port, as this replica's own address, {ReplicaAddress.ToText(own)}, is a name");
        var isSafe = o.Tls is not null || o.AllowPlaintextBeyondLoopback || IPAddress.IsLoopback(endPoint.Address);
        return Unless(
            isSafe, option, endPoint,
            $"a loopback address, or {nameof(o.Tls)} to a certificate, or {nameof(o.AllowPlaintextBeyondLoopback)} to true where the network is private");
    }

    private static IEnumerable<string?> TimeProblems(Options o)
    {
        yield return Unless(o.ElectionTimeoutMinMs >= 50, nameof(o.ElectionTimeoutMinMs), o.ElectionTimeoutMinMs, "50 or more");
        yield return Unless(
            o.ElectionTimeoutMaxMs > o.ElectionTimeoutMinMs, nameof(o.ElectionTimeoutMaxMs), o.ElectionTimeoutMaxMs,
            $"more than {nameof(o.ElectionTimeoutMinMs)}, {o.ElectionTimeoutMinMs}");
        yield return Unless(o.HeartbeatThreshold is > 0 and < 1, nameof(o.HeartbeatThreshold), o.HeartbeatThreshold, "a number above 0 and below 1");
        yield return Unless(
            o.RequestTimeoutMs is null || (o.RequestTimeoutMs > 0 && o.RequestTimeoutMs <= o.ElectionTimeoutMinMs), nameof(o.RequestTimeoutMs),
            o.RequestTimeoutMs,
            $"1 to {nameof(o.ElectionTimeoutMinMs)}, {o.ElectionTimeoutMinMs}, or leave it out");
        yield return Unless(o.RequestLimitMs is >= 100 and <= 60_000, nameof(o.RequestLimitMs), o.RequestLimitMs, "100 to 60000");
        yield return Unless(o.DiskWaitLimitMs is >= 1_000 and <= 86_400_000, nameof(o.DiskWaitLimitMs), o.DiskWaitLimitMs, "1000 to 86400000");
        yield return Unless(o.HandOverLimitMs is null or (>= 0 and <= 60_000), nameof(o.HandOverLimitMs), o.HandOverLimitMs, "0 to 60000, or leave it out");
        yield return Unless(o.ClockSkewMaxMs >= 1, nameof(o.ClockSkewMaxMs), o.ClockSkewMaxMs, "1 or more; 5000 is the one that the promises rest on");
    }

    private static IEnumerable<string?> SizeProblems(Options o)
    {
        yield return Unless(o.QueueLengthMax >= 1, nameof(o.QueueLengthMax), o.QueueLengthMax, "1 or more");
        yield return Unless(o.SnapshotBytes >= 64 << 10, nameof(o.SnapshotBytes), o.SnapshotBytes, "65536 or more");
        yield return Unless(o.CheckpointEntries >= 1, nameof(o.CheckpointEntries), o.CheckpointEntries, "1 or more");
        yield return Unless(o.WatchEventsMax >= 1, nameof(o.WatchEventsMax), o.WatchEventsMax, "1 or more");
        yield return Unless(o.WatchBytesMax >= 64 << 10, nameof(o.WatchBytesMax), o.WatchBytesMax, "65536 or more");
        yield return Unless(o.ExtraThreadsMax is >= 0 and <= 10_000, nameof(o.ExtraThreadsMax), o.ExtraThreadsMax, "0 to 10000");
        yield return Unless(o.ReadyLagMax >= 1, nameof(o.ReadyLagMax), o.ReadyLagMax, "1 or more");
        yield return Unless(o.StateBytesMax is null or (>= 1 << 20 and <= StateLimit.Highest), nameof(o.StateBytesMax), o.StateBytesMax, "1048576 to 2^50, or leave it out");
        yield return Unless(o.CallerBytesMax is null or (>= 1 and <= StateLimit.Highest), nameof(o.CallerBytesMax), o.CallerBytesMax, "1 to 2^50, or leave it out");
        yield return Unless(
            o.HoldStateVersion is null or (>= ReleaseCheck.OldestStateVersion and <= MembershipState.NewestVersion), nameof(o.HoldStateVersion),
            o.HoldStateVersion, $"{ReleaseCheck.OldestStateVersion} to {MembershipState.NewestVersion}, or leave it out. "
                + $"If the cluster is still below state version {ReleaseCheck.OldestStateVersion}, first run 2.0.0 on every replica without a hold");
    }
}
