using System.Net;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.Registry.Tests.Web;
using Membership.Replication.Offline;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Machines;

/// <summary>A registry with a host and one network. A test moves its time, and can restore it from a backup.</summary>
internal sealed class MachineWorld : IAsyncDisposable
{
    public const string Address = "at";

    /// <summary>The path under which <c>MapMembershipMachines</c> serves.</summary>
    public const string AllRoutes = "all";

    /// <summary>The value that the host's enrolment step sets there.</summary>
    public const string Zone = "zone";

    private const string Id = "r1";

    private readonly ClusterSecret _secret = new(new byte[ClusterSecret.Bytes]);
    private readonly TestFolder _folder = new();
    private ReplicaGroup _group = null!;
    private int _steps;
    private int _restores;

    /// <summary>The registry's clock.</summary>
    public ShiftedTime Clock { get; } = new();

    /// <summary>Drives the machines' timers.</summary>
    public FakeTimeProvider Timers { get; } = new();

    public SignedService Service { get; private set; } = null!;

    public IMembership Admin => Service.Services.GetRequiredService<IMembership>();

    public NodeId Owner { get; private set; }

    public NetworkId Network { get; private set; }

    public static async Task StoreAddressAsync([FromBody] string address, ClaimsPrincipal user, IMembership membership) =>
        (await membership.SetValueAsync(user.GetNode(), Address, address)).Require();

    public async Task StartAsync()
    {
        await ServeAsync("first", backup: null);
        using var key = Handlers.TestNode.NewKey();
        Owner = (await Admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
        Network = (await Admin.CreateNetworkAsync(new() { Creator = Owner, Name = "fleet", Enterprise = true })).Require().Network;
        (await Admin.DeclareValueAsync(new(Address) { Readers = ValueAccess.Peers })).Require();
    }

    /// <summary>Adds members whose addresses fill three pages of a list.</summary>
    public Task LengthenListAsync() => Task.WhenAll(Enumerable.Range(0, 160).Select(async _ =>
    {
        using var key = Handlers.TestNode.NewKey();
        var node = (await Admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
        (await Admin.SetMemberAsync(Network, node, Role.Member)).Require();
        (await Admin.SetValueAsync(node, Address, new string('x', 700))).Require();
    }));

    /// <summary>Lets time pass. The write tells the registry that it has been running, and gives every stream a page.</summary>
    public async Task PassAsync(TimeSpan time)
    {
        Clock.Advance(time);
        (await Admin.SetValueAsync(Owner, Address, $"{++_steps}")).Require();
        Timers.Advance(time);
    }

    public async Task<Backup> BackUpAsync() => Backup.Write(await _group[Id].ReadAsync(), _folder[$"backup-{Guid.NewGuid()}"]);

    public async Task RestoreAsync(Backup backup)
    {
        await StopAsync();
        await ServeAsync($"restored-{++_restores}", backup);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
        _secret.Dispose();
    }

    private async Task StopAsync()
    {
        await Service.DisposeAsync();
        await _group.DisposeAsync();
    }

    private async Task ServeAsync(string cluster, Backup? backup)
    {
        _group = new(null, 1, clusterId: cluster) { PeerKey = null };
        _group.Clocks[Id] = Clock;

        // The replica has no secret of its own here. The registry keeps the one that the join keys need.
        if (backup is not null) await Restore.IntoAsync(backup, _group.FolderOf(Id), new(cluster, Id, _group.Addresses, null), new() { IsSecretNew = true });
        var replica = await _group.StartAsync(Id, bootstrap: backup is null);
        Service = await SignedService.StartAsync(
            services =>
            {
                services.AddSingleton(replica).AddSingleton<TimeProvider>(Clock).AddAuthorization().AddAuthentication().AddNodeSignatures();
                services.AddMembershipRegistry(new() { EndPoint = new(IPAddress.Loopback, 0) }, _secret);
            },
            web =>
            {
                web.MapMembershipEnrolment("/enrol", async machine => TypedResults.Ok((await machine.EnrolAsync()).Node));
                web.MapMembershipRenewal("/me/renewal");
                web.MapMembershipPeers("/networks/{network}/peers", [Address], Render);
                web.MapPut("/me/address", StoreAddressAsync).RequireAuthorization().WithMembershipProblems();
                web.MapGroup(AllRoutes).MapMembershipMachines(new() { AddEnrolmentSteps = (change, node, _) => change.SetValue(node, Zone, "eu") });
            });
    }

    public static JsonNode Render(Peer peer) => new JsonObject { ["node"] = peer.Node.Value, [Address] = $"{peer.ValueOf(Address)}" };
}
