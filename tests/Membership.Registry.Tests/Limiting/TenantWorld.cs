using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Membership.Registry.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Limiting;

/// <summary>A replica with small limits, a tenant that floods it through one entrance, and an admin and a neighbour that use the same entrance.</summary>
internal sealed class TenantWorld(string entrance, ReplicaHost host, ServedApplication web, BudgetClock clock, Tenant tenant, TestNode neighbour)
    : IAsyncDisposable
{
    public const string Tcp = "TCP";
    public const string Http = "HTTP";
    public const string SignedRoute = "signed route";
    public const string Enrolment = "enrolment";
    public const string Own = "own endpoint";

    private const int StateBytes = 1 << 20;
    private const int AuditRecords = 1_024;
    private const int Wave = 8;
    private const int WavesMax = 80;
    private const int FormsTried = 24;
    private const int FloodsPerNeighbour = 3;

    private readonly RegistryClient _admin = host.Client();
    private readonly OwnEndpoint _own = new(web.Services.GetRequiredService<RegistryHandlers>());
    private readonly List<EntranceClient> _open = [];
    private readonly HashSet<string> _writers = [];
    private readonly HashSet<string> _harms = [];
    private int _floods;
    private ulong _lastId = 1;
    private ulong _exported = host.Replica.State.LastAuditNumber;

    private bool IsHttp => entrance is Http or SignedRoute;

    private IPEndPoint EndPoint => entrance switch
    {
        Http or SignedRoute => new(IPAddress.Loopback, web.Http.BaseAddress!.Port),
        Own => _own.EndPoint,
        _ => web.Services.GetRequiredService<RegistryServer>().EndPoint,
    };

    private ulong Revision => host.Replica.Read(0, static (state, _) => state.Revision);

    private long Bytes => host.Replica.Engine.Store.Summary is var state ? state.Bytes + state.OutcomeBytes : 0;

    private long Held => Bytes + (long)host.Replica.Read(0, static (state, _) => state.LastAuditNumber);

    public static async Task<TenantWorld> StartAsync(string entrance)
    {
        var limits = new Limits { AuditRecordsMax = AuditRecords, AuditBytesKept = AuditRecords * 192, InvitesByInviterMax = 50 };
        var host = await ReplicaHost.StartAsync(limits: limits, configure: options => options.StateBytesMax = StateBytes);
        await Wait.UntilAsync(() => host.Replica.Engine.Store.Summary.Limit.BytesMax > 0, "the limit of the state");
        var (clock, admin) = (new BudgetClock(host.Time), host.Client());
        var wire = new WireOptions
        {
            EndPoint = new(IPAddress.Loopback, 0), ConnectionsMax = 64, ConnectionsPerSourceMax = 32, CallerWorkPerSecond = 1, CallerWorkBurst = 1_000,
            IdleTimeout = TimeSpan.MaxValue,
        };
        var web = await ServedApplication.StartAsync(host, Map, wire: wire, add: services =>
        {
            services.AddSingleton<TimeProvider>(clock).AddAuthentication().AddNodeSignatures();
            services.Configure<KestrelServerOptions>(kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.UseMembershipLimits()));
        });

        TestNode[] nodes = [await admin.RegisterAsync(), await admin.RegisterAsync(), await admin.RegisterAsync(), await admin.RegisterAsync()];
        int[] networks = [await CreateAsync(nodes[0], Flood.Token), await CreateAsync(nodes[0], Flood.Token), await CreateAsync(nodes[3], "another token")];
        var crowd = Enumerable.Range(0, 80).Select(i => new NodeId(nodes[3].Id.Value + 1 + (uint)i)).ToList();
        Ok(await admin.AdminAsync("run_transaction", ("steps", (JsonObject[])
        [
            .. crowd.Select(_ => Fields("register_node", ("public_key", TestNode.NewKey().PublicKey.ToString()))),
            .. crowd.Append(nodes[2].Id).Select(node => Fields("set_member", ("network_id", networks[0]), ("target_node_id", node), ("role", "member"))),
            Fields("set_member", ("network_id", networks[0]), ("target_node_id", nodes[1].Id), ("role", "admin")),
            .. Enumerable.Range(0, Tenant.ValueNames).Select(Tenant.ValueName).Append("note")
                .Select(name => Fields("declare_value", ("name", name), ("readers", "holder"), ("writers", "holder"))),
            Fields("set_node_ephemeral", ("node_id", nodes[3].Id), ("lifetime_s", 3_600)),
        ])));
        var key = Ok(await admin.AdminAsync("create_join_key", ("network_id", networks[0]), ("enrols", true), ("uses", 100))).Text("key")!;
        return new(entrance, host, web, clock, new(nodes[..3], networks[..2], key, crowd, nodes[3].Id, networks[2]), nodes[3]);

        Task<int> CreateAsync(TestNode owner, string token) =>
            admin.CreateAsync(owner, ("enterprise", true), ("join_rule", "invite"), ("network_admin_token", token));

        static void Map(WebApplication web)
        {
            web.MapMembershipApi();
            web.MapGet("/route", () => "ok").RequireAuthorization();
        }
    }

    /// <summary>Lets the tenant send a flood. Returns what it has sent, and the harm to others.</summary>
    public async Task<(string Sent, IReadOnlyCollection<string> Harms)> SufferAsync(Flood flood)
    {
        _harms.Clear();
        if (_floods > 0 && _floods % FloodsPerNeighbour == 0) await ReplaceNeighbourAsync();
        _floods++;
        if (entrance == Enrolment && flood.Pick("enrols", true, false)) flood = flood with { Command = "enrol_node" };

        // Most random requests are rejected. So the tenant usually looks for a form that the replica accepts.
        var tries = flood.IsLoop ? 4 * FormsTried : flood.Pick("searches", 0, FormsTried, FormsTried, FormsTried);
        while (tries-- > 0 && !(await SendWaveAsync(flood, first: 0, count: 1, isProbe: true)).Contains(Code.Ok)) flood = flood with { Seed = flood.Seed + 1 };

        // The flood ends when it no longer makes the replica hold more.
        var (waves, idle, answers) = (0, 0, new List<Code?>());
        while (waves < WavesMax && idle < 10)
        {
            var (before, held) = (Revision, Held);
            var codes = await SendWaveAsync(flood, 1 + (Wave * waves++), Wave, isProbe: false);
            answers.AddRange(codes);
            if (Held <= held) idle++;
            if (Revision == before) Ok(await _admin.AdminAsync("renew_node", ("node_id", neighbour.Id)));
            if (codes.Contains(Code.RateLimited) && flood.IsLoop) break;
            if (codes.Contains(Code.RateLimited) && !flood.HoldsConnections) await EndBurstAsync();
        }

        await ServeOthersAsync();
        await EndBurstAsync();
        await CloseAllAsync();
        if (flood.Pick("sessions end", true, false)) await PassMinutesAsync();
        var summary = string.Join(", ", answers.CountBy(code => $"{code}").Select(pair => $"{pair.Value} {pair.Key}"));
        return ($"{flood} as {flood.Type} by {string.Join(" and ", CallersOf(flood))}, {flood.Ids}, holding {flood.HoldsConnections}: {summary}", [.. _harms]);
    }

    public async ValueTask DisposeAsync()
    {
        _own.Dispose();
        await web.DisposeAsync();
        await host.DisposeAsync();
    }

    private static string[] CallersOf(Flood flood) => flood.Command == "enrol_node"
        ? flood.Pick<string[]>("callers", ["machine"], ["machine"], ["enrolled"])
        : flood.Pick<string[]>("callers", ["0"], ["1"], ["2"], ["token"], ["token"], ["token", "0"], ["0", "1", "2"], ["stranger"], ["forger"]);

    private async Task<List<Code?>> SendWaveAsync(Flood flood, int first, int count, bool isProbe)
    {
        List<Code?> codes = [];
        foreach (var caller in CallersOf(flood))
        {
            var requests = await Task.WhenAll(Enumerable.Range(first, count).Select(number => ComposeAsync(flood, number, caller, isProbe)));
            foreach (var batch in requests.Chunk(flood.HoldsConnections ? 1 : count))
            {
                // The tenant has two addresses.
                _open.Add(await ConnectAsync(2 + (_open.Count % 2)));
                await _open[^1].SendAsync(batch.SelectMany(bytes => bytes).ToArray());
                foreach (var _ in batch) codes.Add(await _open[^1].ReceiveAsync());
                if (isProbe || !flood.HoldsConnections) await CloseAllAsync();
            }

            var writer = caller == "token" ? $"token of {flood.NetworkIn(tenant)}" : caller;
            if (flood.Command == "set_value" && codes.Contains(Code.Ok)) _writers.Add(writer);
        }

        return codes;
    }

    private async Task<byte[]> ComposeAsync(Flood flood, int number, string caller, bool isProbe)
    {
        var signer = caller switch
        {
            "token" or "stranger" => null,
            "machine" => new(NodeId.Nobody, TestNode.NewKey()),
            "enrolled" => tenant.Nodes[2] with { Id = NodeId.Nobody },
            "forger" => neighbour with { Key = tenant.Nodes[0].Key },
            _ => tenant.Nodes[caller[0] - '0'],
        };
        if (entrance == SignedRoute && signer is not null && flood.Pick("route", true, true, false)) return await SignRouteAsync(signer);
        var (request, id) = (flood.Request(number, tenant, signer, Revision), ++_lastId);
        var ids = isProbe ? "settled" : flood.Ids;
        if (ids == "keys") request["idempotency_key"] = $"{id}";
        else request["request_id"] = new RequestId(ids == "new clients" ? id : 1, id).ToString();
        if (ids == "settled") request["settled"] = $"{id - 1:x16}";
        return Encode(request, signer, caller == "token" ? Flood.Token : null);
    }

    private byte[] Encode(JsonObject request, TestNode? signer, string? token)
    {
        var type = (string)request["type"]!;
        if (signer is null) return Entrance.Command(IsHttp, type, request.ToJsonString(), token);
        (request["signer"], request["cluster"], request["issued_at"]) = (signer.Id.Value, ReplicaHost.ClusterId, host.Time.UnixSeconds);
        return Entrance.Command(IsHttp, type, Sign(signer, request), null);
    }

    private async Task<byte[]> SignRouteAsync(TestNode node)
    {
        var signed = await SignedService.SignAsync(node.Key, host.Time, "/route", host: "localhost");
        return Encoding.UTF8.GetBytes($"GET /route HTTP/1.1\r\n{string.Concat(signed.Headers.Select(header => $"{header.Key}: {header.Value}\r\n"))}\r\n");
    }

    private Task<EntranceClient> ConnectAsync(int address) => EntranceClient.ConnectAsync(EndPoint, IsHttp, new([127, 0, 0, (byte)address]));

    private async Task CloseAllAsync()
    {
        var wereHeld = _open.Count > 1;
        _open.ForEach(client => client.Dispose());
        _open.Clear();
        if (wereHeld) await Wait.UntilAsync(() => web.Services.GetRequiredService<RegistryServer>().ConnectionCount == 0, "the end of the connections");
    }

    // While the clock stands still, the neighbour's sessions pile up until they fill its own share of this small state.
    // Moving the clock would also release the tenant's sessions, so another node takes over instead.
    private async Task ReplaceNeighbourAsync()
    {
        neighbour = await _admin.RegisterAsync();
        tenant = tenant with { ForeignNode = neighbour.Id };
        Ok(await _admin.AdminAsync("set_node_ephemeral", ("node_id", neighbour.Id), ("lifetime_s", 3_600)));
        Ok(await _admin.AdminAsync("set_member", ("network_id", tenant.ForeignNetwork), ("target_node_id", neighbour.Id), ("role", "member")));
        Ok(await _admin.AdminAsync("transfer_ownership", ("network_id", tenant.ForeignNetwork), ("new_owner_id", neighbour.Id)));
    }

    // Each request has a new client, as each call of the command line has.
    private async Task ServeOthersAsync()
    {
        var (own, guest) = (("network_id", (object?)tenant.ForeignNetwork), ("target_node_id", (object?)tenant.Crowd[0]));
        using (var admin = await ConnectAsync(4))
        {
            await ExpectAsync(admin, null, "register_node", ("public_key", TestNode.NewKey().PublicKey.ToString()));
            await ExpectAsync(admin, null, "set_node_expiry", ("node_id", neighbour.Id), ("expires_in_s", 86_400));
            await ExpectAsync(admin, null, "list_networks", ("at_revision", 0), ("min_revision", Revision));
        }

        using var other = await ConnectAsync(5);
        await ExpectAsync(other, neighbour, "renew_node", ("node_id", neighbour.Id));
        await ExpectAsync(other, neighbour, "invite_to_network", own, guest, ("inviter_id", neighbour.Id));
        await ExpectAsync(other, neighbour, "set_value", own, ("name", "note"), ("text", new string('x', 1_000)));
        await ExpectAsync(other, neighbour, "list_nodes", own, ("at_revision", 0), ("min_revision", Revision));
        await ExpectAsync(other, neighbour, "watch_peers", ("node_id", neighbour.Id), ("wait_ms", 0));
        if (entrance == SignedRoute && await other.AskAsync(await SignRouteAsync(neighbour)) is var code and not Code.Ok)
            _harms.Add($"the neighbour's route: {code}");
        await _admin.AdminAsync("run_transaction", ("steps", new[] { Fields("remove_value", own, ("name", "note")), Fields("revoke_invite", own, guest) }));

        var (bytes, values) = (Bytes, host.Replica.Engine.Store.Counts.ValueBytes);
        if (bytes > StateBytes) _harms.Add($"the state has {bytes} bytes");
        if (values > 2_000 + (_writers.Count * StateBytes / 16)) _harms.Add($"{_writers.Count} callers hold {values} bytes of values");
    }

    private async Task ExpectAsync(EntranceClient client, TestNode? node, string type, params (string, object?)[] fields)
    {
        var request = Fields(type, fields);
        if (node is not null) request["request_id"] = new RequestId(++_lastId, 1).ToString();
        var code = await client.AskAsync(Encode(request, node, AdminToken));
        if (code != Code.Ok) _harms.Add($"{(node is null ? "the admin" : "the neighbour")}'s {type}: {code?.ToName() ?? "disconnected"}");
    }

    // Exports the audit trail as the manual describes, and then refills all budgets.
    private async Task EndBurstAsync()
    {
        var last = host.Replica.Read(0, static (state, _) => state.LastAuditNumber);
        if (last - _exported > AuditRecords / 2) _harms.Add($"one burst has added {last - _exported} audit records");
        if (await _admin.AdminAsync("get_audit", ("after", _exported), ("limit", 1)) is { IsError: true } lost) _harms.Add($"the export: {lost.CodeName}");
        _exported = last;
        clock.Advance(TimeSpan.FromHours(1));
    }

    // One entry ages the sessions by at most ten seconds.
    private async Task PassMinutesAsync()
    {
        for (var i = 0; i < 26; i++)
        {
            host.Time.Advance(TimeSpan.FromSeconds(10));
            await _admin.AdminAsync("renew_node", ("node_id", neighbour.Id));
        }
    }
}

/// <summary>A clock by which no budget recovers until the test moves it, and whose waits of up to a second end almost at once.</summary>
internal sealed class BudgetClock(TimeProvider wall) : TimeProvider
{
    private long _now;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public void Advance(TimeSpan time) => Interlocked.Add(ref _now, time.Ticks);

    public override long GetTimestamp() => Interlocked.Read(ref _now);

    public override DateTimeOffset GetUtcNow() => wall.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        base.CreateTimer(callback, state, dueTime > TimeSpan.Zero && dueTime <= TimeSpan.FromSeconds(1) ? dueTime / 50 : dueTime, period);
}
