using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Membership.Benchmarks.Replicas;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Benchmarks.Cluster;

/// <summary>A network whose owner and whose admin token send one kind of costly request, and ignore every refusal.</summary>
internal sealed class BusyNetwork(string kind, NetworkId network, NodeId owner, NodeKey key, int port) : IDisposable
{
    /// <summary>The number of invites of the network. The nodes from 1 to this number must exist.</summary>
    public const int Invites = 10_000;

    /// <summary>The owner and the token.</summary>
    public const int Callers = 2;

    private const int Connections = 4;
    private const int TokenStepsMax = 1_000;
    private const int NodeStepsMax = 600;
    private const string Token = "token-of-the-busy-network";

    private readonly ConcurrentDictionary<bool, byte[]> _steps = [];
    private readonly byte[] _introduction = ToFrame(JsonSerializer.SerializeToUtf8Bytes(new { type = "get_network", network_id = network.Value, admin_token = Token }));

    public static string[] Kinds { get; } = ["deletions", "dry_runs", "steps", "keys", "values"];

    /// <summary>The kinds of a quick run.</summary>
    public static string[] Costliest { get; } = ["deletions", "values"];

    public static async Task<BusyNetwork> CreateAsync(MembershipClient admin, string kind, int port)
    {
        var key = NodeKey.Create(stackalloc byte[NodeKey.SeedBytes]);
        var owner = (await admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
        var wanted = new NewNetwork { Creator = owner, Name = $"busy-{owner}", Enterprise = true, JoinRule = JoinRule.Invite, AdminToken = Token };
        var network = (await admin.CreateNetworkAsync(wanted)).Require().Network;
        (await admin.DeclareValueAsync(new("note") { Writers = ValueAccess.Holder })).Require();
        foreach (var targets in Enumerable.Range(1, Invites).Chunk(TokenStepsMax))
            (await admin.RunTransactionAsync(targets.Aggregate(new Transaction(), (all, target) => all.InviteToNetwork(network, owner, new((uint)target))))).Require();
        return new(kind, network, owner, key, port);
    }

    /// <summary>Sends requests until the measurement has ended. Returns its result, and the codes of the answers with their numbers.</summary>
    public async Task<(double Result, string Answers)> SendWhileAsync(Func<Task<double>> measure)
    {
        // Signing would take the processor from the replicas, so each request is prepared once. Only a request that has run needs a new id.
        var codes = new ConcurrentDictionary<string, int>();
        using var end = new CancellationTokenSource();
        var sending = Task.WhenAll(
            Enumerable.Range(0, Callers * Connections).Select(i => SendAsync(isOwner: i % 2 == 0, Prepare(i % 2 == 0), codes, end.Token)));
        var result = await measure();
        await end.CancelAsync();
        await sending;
        return (result, string.Join(", ", codes.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Value} {pair.Key}")));
    }

    public void Dispose() => key.Dispose();

    private async Task SendAsync(bool isOwner, byte[] frame, ConcurrentDictionary<string, int> codes, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            using var client = new TcpClient { NoDelay = true };
            await client.ConnectAsync(ReplicaPlan.Loopback(port), CancellationToken.None);

            // A large request needs an earlier one with a credential.
            await AskAsync(client.GetStream(), _introduction);

            // The replica closes a connection whose request exceeds the caller's share of the buffers.
            for (var code = ""; code != "overloaded" && !end.IsCancellationRequested;)
            {
                code = await AskAsync(client.GetStream(), frame);
                codes.AddOrUpdate(code, 1, static (_, count) => count + 1);
                if (code is not ("rate_limited" or "overloaded")) frame = Prepare(isOwner);
            }
        }
    }

    private static async Task<string> AskAsync(NetworkStream stream, byte[] frame)
    {
        await stream.WriteAsync(frame);
        var length = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(length);
        var content = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(content);
        using var answer = JsonDocument.Parse(content);
        return answer.RootElement.TryGetProperty("code", out var code) ? code.GetString()! : "ok";
    }

    private static byte[] ToFrame(ReadOnlySpan<byte> content)
    {
        byte[] frame = [0, 0, 0, 0, .. content];
        BinaryPrimitives.WriteInt32BigEndian(frame, content.Length);
        return frame;
    }

    // Serializing the steps takes up to 8 ms, in the process that also measures. So only the few other fields are written for each request.
    private byte[] Prepare(bool isOwner)
    {
        var credential = isOwner
            ? FormattableString.Invariant($"\"signer\":{owner.Value},\"cluster\":\"{ReplicaPlan.ClusterId}\",\"issued_at\":{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}")
            : $"\"admin_token\":\"{Token}\"";
        var fields = $"{{\"type\":\"{(kind == "dry_runs" ? "dry_run" : "run_transaction")}\",\"idempotency_key\":\"{Guid.NewGuid()}\",{credential},\"steps\":";
        var steps = _steps.GetOrAdd(isOwner, _ => JsonSerializer.SerializeToUtf8Bytes(Steps(isOwner).ToArray()));
        byte[] request = [.. Encoding.UTF8.GetBytes(fields), .. steps, (byte)'}'];
        if (!isOwner) return ToFrame(request);

        var envelope = new ArrayBufferWriter<byte>();
        SignedEnvelope.Sign(request, owner, key).WriteTo(envelope);
        return ToFrame(envelope.WrittenSpan);
    }

    // A token cannot delete its network, so it sends the longest transactions beside the owner's deletions.
    private IEnumerable<object> Steps(bool isOwner)
    {
        var (network_id, indexes) = (network.Value, Enumerable.Range(0, isOwner ? NodeStepsMax : TokenStepsMax));
        return kind switch
        {
            "deletions" or "dry_runs" when isOwner => Enumerable.Repeat(new { type = "delete_network", network_id }, 2),
            "keys" => indexes.Select(_ => new { type = "rename_network", network_id, name = "x" }).Take(1).Concat<object>(
                indexes.Skip(1).Select(_ => new { type = "register_node", public_key = key.PublicKey.ToString() })),
            "values" => indexes.Take(44).Select(i => new { type = "set_value", network_id, name = "note", text = new string((char)('a' + (i % 2)), 64 << 10) }),
            _ => indexes.Select(i => new { type = "set_member_tags", network_id, target_node_id = owner.Value, tags = new[] { $"t{i}" } }),
        };
    }
}
