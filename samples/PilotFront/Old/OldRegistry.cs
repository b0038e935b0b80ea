using System.Diagnostics;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;

namespace PilotFront.Old;

/// <summary>The old registry refused a request.</summary>
/// <param name="message">The reason, in the words of the old registry.</param>
internal sealed class OldRegistryException(string message) : Exception(message)
{
    /// <summary>True when the reason contains one of the texts.</summary>
    public bool Says(params ReadOnlySpan<string> texts)
    {
        foreach (var text in texts)
        {
            if (Message.Contains(text, StringComparison.Ordinal)) return true;
        }

        return false;
    }
}

/// <summary>A network of the old registry.</summary>
/// <param name="Id">The id.</param>
/// <param name="Name">The name.</param>
/// <param name="IsEnterprise">The enterprise flag.</param>
internal sealed record OldNetwork(ushort Id, string Name, bool IsEnterprise);

/// <summary>A connection to the old registry. It has one request at a time.</summary>
/// <param name="link">The connection.</param>
/// <param name="adminToken">The admin token of the old registry.</param>
internal sealed class OldRegistry(Upstream link, string adminToken) : IAsyncDisposable
{
    // A list of 100 000 members has about 15 MB.
    private const int AnswerBytesMax = 256 << 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(10);

    // The old registry closes a connection after more than 500 requests a second on average, and slows it down after more than 100.
    private const int RequestsPerSecond = 400;

    private readonly long _openedAt = Stopwatch.GetTimestamp();
    private long _requests;

    /// <summary>The address of the front that the old registry sees.</summary>
    public IPAddress FrontAddress => link.LocalAddress;

    /// <summary>True when the old registry has closed the connection.</summary>
    public bool IsStale => link.IsStale;

    /// <exception cref="IOException">The old registry is unreachable.</exception>
    public static async Task<OldRegistry> ConnectAsync(ReplicaEndPoint endPoint, string adminToken, CancellationToken cancel) =>
        new(await Upstream.OpenAsync(endPoint, tls: null, AnswerBytesMax, cancel), adminToken);

    /// <summary>Passes a client's request on.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public Task<byte[]> PassAsync(ReadOnlyMemory<byte> request, CancellationToken cancel) => link.AskAsync(request, AnswerLimit, cancel);

    /// <summary>Sends a request of the front with the admin token, and returns the answer.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    /// <exception cref="OldRegistryException">The old registry refused the request.</exception>
    public async Task<JsonObject> AskAsync(string type, CancellationToken cancel, params IEnumerable<(string Name, JsonNode? Value)> fields)
    {
        if (++_requests > RequestsPerSecond * Math.Max(1, Stopwatch.GetElapsedTime(_openedAt).TotalSeconds)) await Task.Delay(Pause, cancel);
        var request = new JsonObject { ["type"] = type, ["admin_token"] = adminToken };
        foreach (var (name, value) in fields) request[name] = value?.DeepClone();
        var answer = Read(await link.AskAsync(JsonSerializer.SerializeToUtf8Bytes(request), AnswerLimit, cancel));
        return answer["error"] is { } error ? throw new OldRegistryException($"{error}") : answer;
    }

    /// <summary>Sends a request as <see cref="AskAsync"/> does. Returns null after a success, and otherwise a text with the refusal.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    public async Task<string?> TryAsync(string type, CancellationToken cancel, params IEnumerable<(string Name, JsonNode? Value)> fields)
    {
        try
        {
            await AskAsync(type, cancel, fields);
            return null;
        }
        catch (OldRegistryException e)
        {
            return $"{type} is refused ({e.Message})";
        }
    }

    /// <summary>Reads an answer.</summary>
    /// <exception cref="IOException">The answer is not a JSON object.</exception>
    public static JsonObject Read(byte[] answer)
    {
        try
        {
            return JsonNode.Parse(answer) as JsonObject ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            throw new IOException("The old registry sent an answer that is not a JSON object.", e);
        }
    }

    /// <summary>Returns all networks except the backbone.</summary>
    public async Task<IReadOnlyList<OldNetwork>> ListNetworksAsync(CancellationToken cancel) =>
    [
        .. from network in (await AskAsync("list_networks", cancel))["networks"]!.AsArray()
           let id = network!["id"]!.GetValue<ushort>()
           where id != 0
           select new OldNetwork(id, network["name"]!.GetValue<string>(), network["enterprise"]?.GetValue<bool>() ?? false),
    ];

    /// <summary>Returns the members of a network with their roles, or all live nodes for the backbone. A role is empty if the registry has none.</summary>
    public async Task<Dictionary<NodeId, string>> ListNodesAsync(ushort network, CancellationToken cancel) =>
        (await AskAsync("list_nodes", cancel, ("network_id", network)))["nodes"]!.AsArray().DistinctBy(node => node!["node_id"]!.GetValue<uint>())
            .ToDictionary(node => new NodeId(node!["node_id"]!.GetValue<uint>()), node => node!["role"]?.GetValue<string>() ?? "");

    /// <summary>Returns the public data of a node; null when the node is unknown or has been silent for too long.</summary>
    public async Task<JsonObject?> FindNodeAsync(NodeId node, CancellationToken cancel)
    {
        try
        {
            return await AskAsync("lookup", cancel, ("node_id", node.Value));
        }
        catch (OldRegistryException e) when (e.Says("not found"))
        {
            return null;
        }
    }

    public ValueTask DisposeAsync() => link.DisposeAsync();
}
