using System.Net;
using Membership.Client;
using Membership.Protocol.Answers;

namespace ThreeNodeCluster;

/// <summary>Creates clients that know all replicas. Also has one client for each replica, which uses only this replica.</summary>
internal sealed class DemoClients(string clusterId, IReadOnlyDictionary<string, ReplicaPorts> ports) : IAsyncDisposable
{
    // At least the number of requests in the scenario, because all of them are repeated at the end.
    private const int OutcomesKept = 500;

    // The longest limit that a client accepts for a change. The system closes the connections of a killed replica, so no short limit is needed to notice it.
    private static readonly TimeSpan Limit = MembershipClientOptions.RepeatLimit;

    private readonly Dictionary<string, MembershipClient> _single = ports.ToDictionary(
        replica => replica.Key, replica => new MembershipClient(Options(clusterId, [replica.Value]), ClientIdentity.Anonymous));

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Creates a client of all replicas with its own session.</summary>
    public MembershipClient Make(ClientIdentity identity, int connectionsPerReplica = 1) =>
        new(Options(clusterId, ports.Values) with { ConnectionsPerReplica = connectionsPerReplica }, identity);

    /// <summary>Returns a replica's status, or null when it does not answer.</summary>
    public async Task<StatusAnswer?> StatusOfAsync(string id) =>
        await _single[id].GetStatusAsync() is Done<StatusAnswer> { Answer: var status } ? status : null;

    /// <summary>Returns the one of these replicas that reports itself as the leader.</summary>
    public async Task<string?> FindLeaderAsync(IEnumerable<string> ids)
    {
        var statuses = await Task.WhenAll(ids.Select(StatusOfAsync));
        return statuses.FirstOrDefault(status => status is not null && status.Leader == status.Replica)?.Replica;
    }

    /// <summary>Calls one of a host's own routes. Returns null if the host is not ready yet.</summary>
    public async Task<HostResponse?> CallHostAsync(string id, HttpMethod method, string path, string adminToken)
    {
        try
        {
            using var request = new HttpRequestMessage(method, $"http://{ports[id].Http}{path}");
            request.Headers.Authorization = new("Bearer", adminToken);
            using var response = await _http.SendAsync(request);
            if (response.StatusCode == HttpStatusCode.ServiceUnavailable) return null;
            return new(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConnectionError)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        foreach (var client in _single.Values) await client.DisposeAsync();
    }

    private static MembershipClientOptions Options(string clusterId, IEnumerable<ReplicaPorts> replicas) => new()
    {
        Cluster = clusterId,
        Replicas = [.. replicas.Select(replica => new ReplicaEndPoint($"{replica.Wire.Address}", replica.Wire.Port))],
        OutcomesKept = OutcomesKept,
        RequestLimit = Limit,
        AnswerLimit = Limit,
        ConnectLimit = Limit,
    };
}

/// <summary>The response of a host's route.</summary>
internal sealed record HostResponse(bool IsOk, string Body);
