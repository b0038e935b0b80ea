using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Protocol.Signing;
using PilotFront;

namespace Membership.EndToEnd.Front;

/// <summary>
/// Stands in for the old registry. It keeps nodes, keys and memberships like the old one, as far as the front uses them, and has the same peculiarities: it
/// gives ids in order, forgets the last changes in a crash, and regards silent nodes as unknown until they register again.
/// </summary>
internal sealed class OldRegistryStandIn(IPEndPoint endPoint) : IAsyncDisposable
{
    public const string AdminToken = "the admins of the old one";

    private readonly List<Socket> _connections = [];
    private readonly SemaphoreSlim _turn = new(1);
    private Data _data = new();
    private string _written = JsonSerializer.Serialize(new Data());
    private Socket? _listener;

    /// <summary>Returns the members of each network with their roles, such as <c>ops: 1 owner, 2 member</c>.</summary>
    public IReadOnlyList<string> Memberships => Read(data => data.Networks.Values
        .Select(network => $"{network.Name}: {string.Join(", ", network.Members.OrderBy(member => member.Key).Select(member => $"{member.Key} {member.Value}"))}")
        .Order(StringComparer.Ordinal).ToList());

    /// <summary>Commands that the old registry refuses.</summary>
    public IReadOnlyList<string> Refused { get; set; } = [];

    /// <summary>True to treat registrations as releases from July 2026 on do.</summary>
    public bool IsLater { get; set; }

    /// <summary>True for the mode <c>StrictDirectoryAuth</c>, which hides private nodes from admins.</summary>
    public bool IsStrict { get; set; }

    /// <summary>Returns the id of a network.</summary>
    public ushort IdOf(string name) => Read(data => data.Networks.Single(network => network.Value.Name == name).Key);

    public void Start()
    {
        _listener = new(SocketType.Stream, ProtocolType.Tcp);
        _listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        _listener.Bind(endPoint);
        _listener.Listen();
        _ = AcceptAsync(_listener);
    }

    /// <summary>Writes the present state, as the old registry does every 5 s.</summary>
    public void Write() => _written = Read(data => JsonSerializer.Serialize(data));

    /// <summary>Ends all connections, and loses everything since the last <see cref="Write"/>.</summary>
    public void Crash()
    {
        _listener!.Dispose();
        lock (_connections)
        {
            foreach (var connection in _connections) connection.Dispose();
            _connections.Clear();
        }

        _data = JsonSerializer.Deserialize<Data>(_written)!;
    }

    /// <summary>Stops answering, until the returned object is disposed.</summary>
    public async Task<IDisposable> PauseAsync()
    {
        await _turn.WaitAsync();
        return new Pause(_turn);
    }

    /// <summary>Treats a node as silent for too long.</summary>
    public void Reap(uint node) => Read(data => data.Nodes.Remove(node));

    /// <summary>Gives all networks a join token that the front does not know, like networks from before the front.</summary>
    public void Lock() => Read(data => data.Networks.Values.Select(network => network.Token = "older").Count());

    public ValueTask DisposeAsync()
    {
        Crash();
        return ValueTask.CompletedTask;
    }

    private T Read<T>(Func<Data, T> read)
    {
        _turn.Wait();
        try
        {
            return read(_data);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task AcceptAsync(Socket listener)
    {
        try
        {
            while (true)
            {
                var connection = await listener.AcceptAsync();
                lock (_connections) _connections.Add(connection);
                _ = ServeAsync(connection);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The stand-in has crashed.
        }
    }

    private async Task ServeAsync(Socket connection)
    {
        try
        {
            await using var stream = new NetworkStream(connection, ownsSocket: true);
            var frames = new FrameLink(System.IO.Pipelines.PipeReader.Create(stream), System.IO.Pipelines.PipeWriter.Create(stream), 64 * 1024);
            while (await frames.ReadAsync(default) is { } request)
            {
                var fields = (JsonObject)JsonNode.Parse(request)!;
                var type = fields["type"]!.GetValue<string>();
                await _turn.WaitAsync();
                JsonObject answer;
                try
                {
                    answer = Answer(type, fields);
                    answer["type"] = $"{type}_ok";
                }
                catch (InvalidOperationException e)
                {
                    answer = new() { ["type"] = "error", ["error"] = e.Message };
                }
                finally
                {
                    _turn.Release();
                }

                await frames.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(answer), default);
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The connection has ended.
        }
    }

    private JsonObject Answer(string type, JsonObject fields)
    {
        var node = fields["node_id"]?.GetValue<uint>() ?? 0;
        var target = fields["target_node_id"]?.GetValue<uint>() ?? 0;
        if ((type.EndsWith("_network", StringComparison.Ordinal) || type == "list_nodes") && $"{fields["admin_token"]}" != AdminToken)
            throw new InvalidOperationException("invalid admin token");
        if (Refused.Contains(type)) throw new InvalidOperationException("unknown message type");
        switch (type)
        {
            case "register":
                // A new key takes over the node that has the same owner.
                var (key, owner) = ($"{fields["public_key"]}", $"{fields["owner"]}");
                var isReclaimed = false;
                if (!_data.Keys.ContainsKey(key) && _data.Owners.FirstOrDefault(known => known.Value == owner).Key is var owned and not 0)
                {
                    if (IsLater && _data.Nodes.ContainsKey(owned)) throw new InvalidOperationException("the owner has a node with another key");
                    isReclaimed = !_data.Nodes.Remove(owned, out var former);
                    if (former is not null) _data.Keys.Remove(former.Key);
                    _data.Keys[key] = owned;
                }

                if (!_data.Keys.TryGetValue(key, out var id)) _data.Keys[key] = id = _data.NextNode++;
                var before = _data.Nodes.GetValueOrDefault(id);
                if (IsLater && before is { HasSigned: true } && fields["signature"] is null) throw new InvalidOperationException("the node must sign");
                if (before is null) _data.Owners.Remove(id);
                if (owner.Length > 0) _data.Owners.TryAdd(id, owner);
                _data.Nodes[id] = new(key, [.. (fields["lan_addrs"] as JsonArray ?? []).Select(lan => $"{lan}")], $"127.0.0.1:{$"{fields["listen_addr"]}".Split(':')[^1]}")
                {
                    HasSigned = fields["signature"] is not null,
                    LacksNetworks = before?.LacksNetworks ?? isReclaimed,
                };
                return new() { ["node_id"] = id, ["network_id"] = 0, ["address"] = $"{new NodeAddress(default, new(id))}", ["public_key"] = key };
            case "get_identity":
                Live(node);
                return new() { ["owner"] = _data.Owners.GetValueOrDefault(node, "") };
            case "rotate_key":
                if (fields["signature"] is null) throw new InvalidOperationException("signature required");
                _data.Keys.Remove(Live(node).Key);
                _data.Nodes[node] = Live(node) with { Key = $"{fields["new_public_key"]}" };
                _data.Keys[Live(node).Key] = node;
                return [];
            case "deregister":
                _data.Nodes.Remove(node);
                foreach (var left in _data.Networks.Values) left.Members.Remove(node);
                return [];
            case "lookup" when IsStrict:
                throw new InvalidOperationException($"node {node}: not found");
            case "lookup":
                var networks = new JsonArray([0, .. NetworksOf(node).Where(_ => !Live(node).LacksNetworks).Select(network => (JsonNode)network)]);
                return new() { ["node_id"] = node, ["public_key"] = Live(node).Key, ["networks"] = networks };
            case "resolve":
                if (!IsTrusted(node, fields["requester_id"]!.GetValue<uint>())) throw new InvalidOperationException($"resolve denied: node {node} is private");
                return new() { ["node_id"] = node, ["real_addr"] = Live(node).Address, ["lan_addrs"] = new JsonArray([.. Live(node).Lan.Select(lan => (JsonNode)lan)]) };
            case "check_trust":
                return new() { ["trusted"] = IsTrusted(node, fields["peer_id"]?.GetValue<uint>() ?? 0) };
            case "heartbeat":
                Live(node);
                return [];
            case "list_networks":
                return new() { ["networks"] = new JsonArray([.. _data.Networks.Select(network => new JsonObject { ["id"] = network.Key, ["name"] = network.Value.Name })]) };
            case "provision_network":
                var name = $"{fields["blueprint"]!["name"]}";
                var existing = _data.Networks.FirstOrDefault(network => network.Value.Name == name).Key;
                if (existing == 0) _data.Networks[existing = _data.NextNetwork++] = new() { Name = name, Token = $"{fields["blueprint"]!["join_token"]}" };
                return new() { ["network_id"] = existing };
            case "list_nodes" when fields["network_id"]!.GetValue<ushort>() == 0:
                return new() { ["nodes"] = new JsonArray([.. _data.Nodes.Keys.Select(live => new JsonObject { ["node_id"] = live })]) };
        }

        var number = fields["network_id"]?.GetValue<ushort>() ?? throw new InvalidOperationException("unknown message type");
        var changed = _data.Networks.GetValueOrDefault(number) ?? throw new InvalidOperationException("network not found");
        switch (type)
        {
            case "rename_network":
                changed.Name = $"{fields["name"]}";
                break;
            case "delete_network":
                _data.Networks.Remove(number);
                break;
            case "list_nodes":
                var members = changed.Members.Select(member => new JsonObject { ["node_id"] = member.Key, ["role"] = member.Value, ["hostname"] = $"host-{member.Key}" });
                return new() { ["nodes"] = new JsonArray([.. members]) };
            case "join_network":
                Live(node);
                if (changed.Token != $"{fields["token"]}") throw new InvalidOperationException("invalid token");
                changed.Members[node] = "member";
                break;
            case "leave_network":
                changed.Members.Remove(node);
                break;
            case "invite_to_network":
                changed.Invited.Add(target);
                break;
            case "respond_invite":
                var text = $"respond_invite:{node}:{number}";
                if (!PublicKey.TryParse(Live(node).Key, out var signer) || !SignedText.Verify(signer, text, $"{fields["signature"]}")) throw new InvalidOperationException("invalid signature");
                if (!changed.Invited.Remove(node)) throw new InvalidOperationException("no pending invite");
                changed.Members[node] = "member";
                break;
            case "kick_member":
                if (changed.Members.GetValueOrDefault(target) == "owner") throw new InvalidOperationException("cannot kick the network owner");
                changed.Members.Remove(target);
                break;
            case "promote_member" or "demote_member":
                changed.Members[target] = type == "promote_member" ? "admin" : "member";
                break;
            case "transfer_ownership":
                changed.Members[changed.Members.Single(member => member.Value == "owner").Key] = "admin";
                changed.Members[fields["new_owner_id"]!.GetValue<uint>()] = "owner";
                break;
            case "set_network_enterprise":
                // Roles are lost without the flag. With it, the first member owns a network without an owner.
                var hasFlag = fields["enterprise"]!.GetValue<bool>();
                foreach (var member in changed.Members.Keys.ToList())
                {
                    if (!hasFlag) changed.Members[member] = "";
                    else if (changed.Members[member].Length == 0) changed.Members[member] = changed.Members.ContainsValue("owner") ? "member" : "owner";
                }

                break;
            default:
                throw new InvalidOperationException("unknown message type");
        }

        return [];
    }

    private Node Live(uint node) => _data.Nodes.GetValueOrDefault(node) ?? throw new InvalidOperationException($"node {node}: not found");

    private IEnumerable<ushort> NetworksOf(uint node) => _data.Networks.Where(network => network.Value.Members.ContainsKey(node)).Select(network => network.Key);

    private bool IsTrusted(uint a, uint b) => _data.Nodes.ContainsKey(a) && _data.Nodes.ContainsKey(b) && NetworksOf(a).Intersect(NetworksOf(b)).Any();

    private sealed record Node(string Key, List<string> Lan, string Address)
    {
        public bool HasSigned { get; init; }

        public bool LacksNetworks { get; init; }
    }

    private sealed class Network
    {
        public required string Name { get; set; }

        public required string Token { get; set; }

        public Dictionary<uint, string> Members { get; init; } = [];

        public HashSet<uint> Invited { get; init; } = [];
    }

    private sealed class Data
    {
        public uint NextNode { get; set; } = 1;

        public ushort NextNetwork { get; set; } = 1;

        public Dictionary<string, uint> Keys { get; init; } = [];

        public Dictionary<uint, string> Owners { get; init; } = [];

        public Dictionary<uint, Node> Nodes { get; init; } = [];

        public SortedDictionary<ushort, Network> Networks { get; init; } = [];
    }

    private sealed class Pause(SemaphoreSlim turn) : IDisposable
    {
        public void Dispose() => turn.Release();
    }
}
