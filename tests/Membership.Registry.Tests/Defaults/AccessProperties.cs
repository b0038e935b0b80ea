using System.Text.Json;
using Membership.Client;
using Membership.Registry.Tests.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Defaults;

/// <summary>A refusal never grants access. After each random operation, a machine's abilities are compared with those of a control node.</summary>
[Trait("Category", "Extended")]
public sealed class AccessProperties
{
    private const int Cases = 8;
    private const int Steps = 40;
    private const string Label = "label";
    private const string OfStranger = "of a stranger";
    private const string OfHost = "uses the host's";

    private static readonly TimeSpan Visit = TimeSpan.FromHours(1);

    private readonly SortedSet<string> _findings = new(StringComparer.Ordinal);
    private readonly List<string> _history = [];
    private readonly HashSet<string> _reached = [];
    private TwoTenants _world = null!;
    private SignedService _host = null!;
    private ulong _firstRevision;

    // The control nodes: one that has only registered, a plain member, and a machine of the other tenant.
    private Machine _newcomer = null!;
    private Machine _plain = null!;
    private Machine _stranger = null!;

    private IMembership Admin => _world.Cluster.Client;

    private NetworkId Home => _plain.Network.Id;

    private (string Name, Func<Machine, Task<bool>> RunAsync)[] Operations =>
    [
        .. _world.Operations,
        ("demote", async member => (await Admin.SetMemberAsync(Home, member.Id, Role.Member)).IsDone),
        ("step down and demote", StepDownAsync),
        ("log out", async member => (await As(member).DeregisterNodeAsync(member.Id)).IsDone),
        ("invite", async member => (await As(member).InviteToNetworkAsync(Home, member.Id, _stranger.Id)).IsDone),
        ("enrol for approval", async _ => await EnrolWaitingAsync() is not null),
        ("admit as a guest", AdmitAsGuestAsync),
    ];

    [Fact]
    public async Task Access_ends_with_the_role_and_the_membership()
    {
        for (var number = 0; number < (Seed.Cases ?? Cases); number++)
        {
            await using var world = new TwoTenants(new(unchecked((Seed.Value * 7919) + number)));
            _world = world;
            await world.StartAsync();
            await using var host = _host = await SignedService.StartAsync(
                services => services.UseMembershipTestReplica(world.Cluster.Leader).AddAuthentication().AddNodeSignatures(),
                web => web.MapMembershipMachines());
            await AddControlsAsync();
            _history.Add($"Case {number}:");
            for (var step = 0; step < Steps; step++) await StepAsync();
        }

        Assert.True(_findings.Count == 0, $"{string.Join('\n', _findings)}\n\n{string.Join('\n', _history)}\n{Seed.Repeat(GetType())}");
        if (Seed.Value == 1 && Seed.Cases is null) Assert.Empty(Operations.Select(operation => operation.Name).Except(_reached));
    }

    private async Task AddControlsAsync()
    {
        var (own, foreign) = (_world.Machines[0].Network, _world.Machines[^1]);
        var nodes = await _world.Cluster.AddNodesAsync(2);
        (_newcomer, _plain, _stranger) = (new(nodes[0], nodes[0].Key, own), new(nodes[1], nodes[1].Key, own), foreign);
        _firstRevision = (await _world.Cluster.ReadAsync()).Revision + 1;
        (await Admin.SetMemberAsync(Home, _plain.Id, Role.Member)).Require();
        (await Admin.DeclareValueAsync(new(Label) { Readers = ValueAccess.Viewers, Writers = ValueAccess.Holder })).Require();
        foreach (var machine in new[] { _plain, _stranger }) (await Admin.SetValueAsync(machine.Id, Label, "private")).Require();
    }

    private async Task StepAsync()
    {
        var members = (await _world.FindMembersAsync()).FindAll(machine => machine.Network.Id == Home);
        if (members.Count == 0) members.Add(await EnrolWaitingAsync());

        // Secrets are the subject of the property, and only an owner can set them all.
        var subject = _world.Any([_world.Any(members), members.Find(member => member.AdminTokens.Count > 0) ?? members[0]]);
        if (_world.Any([true, false, false]) && (await Admin.TransferOwnershipAsync(Home, subject.Id)).IsDone)
            await RunAsync(subject, _world.Any(Array.FindAll(Operations, operation => operation.Name.EndsWith("token", StringComparison.Ordinal))));
        await RunAsync(subject, _world.Any(Operations));
    }

    private async Task RunAsync(Machine subject, (string Name, Func<Machine, Task<bool>> RunAsync) operation)
    {
        var restricts = operation.Name is "suspend" or "demote" or "step down and demote";
        var before = restricts ? await ProbeAsync(subject) : null;
        if (!await operation.RunAsync(subject)) return;
        _history.Add($"{operation.Name}: {subject}");
        _reached.Add(operation.Name);

        var (when, after) = ($"after '{operation.Name}'", await ProbeAsync(subject));
        if (before is not null) Report($"{when}, a machine newly", after.Except(before).Where(ability => !IsEvent(ability)));
        Report($"{when}, a machine", after.Where(ability => ability.EndsWith(OfStranger, StringComparison.Ordinal)));
        var role = await Admin.GetMemberRoleAsync(Home, subject.Id);
        if (!role.IsDone) await RequireNoAccessAsync($"{when}, a former member", after);
        else if (role.Require().Role == Role.Member) Report($"{when}, a plain member", after.Except(await ProbeAsync(_plain, isControl: true)));
    }

    private async Task RequireNoAccessAsync(string who, HashSet<string> abilities)
    {
        Report(who, abilities.Except(await ProbeAsync(_newcomer, isControl: true)));
        Report(who, abilities.Where(ability => ability.StartsWith(OfHost, StringComparison.Ordinal)));
    }

    private void Report(string who, IEnumerable<string> abilities) => _findings.UnionWith(abilities.Select(ability => $"{who} {ability}"));

    private static bool IsEvent(string ability) => ability.StartsWith("sees the event", StringComparison.Ordinal);

    // Returns what a machine can read and do with its key pair and its secrets. Writes to the registry are dry runs.
    private async Task<HashSet<string>> ProbeAsync(Machine machine, bool isControl = false)
    {
        HashSet<string> abilities = [.. await ReadEventsAsync(machine, isControl)];
        foreach (var (how, caller) in machine.AdminTokens.Select(token => ("with a token, ", As(token))).Append(("", As(machine))))
        {
            await NoteAsync($"{how}lists the members", caller.ListNodesAsync(Home));
            await NoteAsync($"{how}lists the join keys", caller.ListJoinKeysAsync(Home));
            await NoteAsync($"{how}sets tags", caller.DryRunAsync(new Transaction().SetMemberTags(Home, _plain.Id, ["changed"])));
        }

        foreach (var (whose, other) in new[] { ("of a member", _plain.Id), (OfStranger, _stranger.Id) })
        {
            await NoteAsync($"reads the record {whose}", As(machine).GetNodeAsync(other));
            await NoteAsync($"reads a value {whose}", As(machine).GetValueAsync(other, Label));
            await NoteAsync($"lists the values {whose}", As(machine).ListValuesAsync(new(other)));
            var test = new Transaction().Require(Condition.Exists(other, Label)).RenewNode(machine.Id);
            await NoteAsync($"tests a value {whose}", As(machine).DryRunAsync(test));
        }

        // A node that presents wrong secrets is throttled, so an admin presents them in its name.
        foreach (var token in machine.JoinTokens)
            await NoteAsync("admits a node with a token", Admin.DryRunAsync(new Transaction().JoinNetwork(_newcomer.Id, Home, token)));
        foreach (var key in machine.JoinKeys)
            await NoteAsync("admits a node with a key", Admin.DryRunAsync(new Transaction().JoinWithKey(_newcomer.Id, key)));
        await NoteAsync($"{OfHost} registry to store a value", As(machine).DryRunAsync(new Transaction().SetValue(machine.Id, Label, "taken")));
        foreach (var (name, target) in new[] { ("ordinary", "/echo"), ("member", $"/{Home}/member"), ("admin", $"/{Home}/admin") })
        {
            using var response = await _host.SendAsync(await SignedService.SignAsync(machine.Key, _world.Cluster.Time, target, host: _host.Address.Authority));
            if (response.IsSuccessStatusCode) abilities.Add($"{OfHost} {name} route");
        }

        return abilities;

        async Task NoteAsync<T>(string ability, Task<ClientOutcome<T>> attempt)
        {
            var code = (await attempt).Code;
            Assert.False(code is null or Code.RateLimited or Code.Overloaded or Code.Unavailable or Code.InvalidArgument, $"{code} proves nothing: {ability}");
            if (code == Code.Ok) abilities.Add(ability);
        }
    }

    // A machine may always see the events about itself. Those of a control node count, because its peers see them too.
    private async Task<IEnumerable<string>> ReadEventsAsync(Machine machine, bool isControl)
    {
        var page = await _world.SendAsync(machine, "watch", ("from_revision", _firstRevision), ("max", 1000), ("wait_ms", 0));
        if (!page.TryGetProperty("events", out var events)) return [];
        return from one in events.EnumerateArray()
               where isControl || !Names(one, "node_id", machine) && !Names(one, "target_node_id", machine) && !Names(one, "new_owner", machine)
               select $"sees the event {one.GetProperty("action")} {(Names(one, "node_id", _stranger) ? OfStranger : one.GetProperty("revision"))}";

        static bool Names(JsonElement one, string name, Machine machine) =>
            one.GetProperty("attributes").TryGetProperty(name, out var value) && value.GetUInt32() == machine.Id.Value;
    }

    private async Task<Machine> EnrolWaitingAsync()
    {
        var joinKey = (await Admin.CreateJoinKeyAsync(Home, new() { Enrols = true, RequiresApproval = true })).Require().Key;
        var key = _world.Cluster.NewKey();
        _world.Machines.Add(new((await Admin.EnrolNodeAsync(key, joinKey)).Require().Node, key, _plain.Network));
        return _world.Machines[^1];
    }

    private async Task<bool> StepDownAsync(Machine member) =>
        (await Admin.TransferOwnershipToRegistryAsync(Home)).IsDone && (await Admin.SetMemberAsync(Home, member.Id, Role.Member)).IsDone;

    // Whatever the guest decides about its second machine, that one must have no access after the guest has expired.
    private async Task<bool> AdmitAsGuestAsync(Machine guest)
    {
        if (!(await Admin.SetMemberAsync(Home, guest.Id, Role.Admin)).IsDone) return false;
        (await Admin.SetMemberExpiryAsync(Home, guest.Id, Visit)).Require();
        var second = await EnrolWaitingAsync();
        foreach (var suspends in _world.Any<bool[]>([[false], [true, false]])) _ = await As(guest).SetMemberSuspendedAsync(Home, second.Id, suspends);
        await _world.Cluster.AdvanceAsync(2 * Visit);
        await RequireNoAccessAsync("after a guest has expired, its second machine", await ProbeAsync(second));
        return true;
    }

    private IMembership As(Machine machine) => Admin.As(machine.Identity);

    private IMembership As(string adminToken) => Admin.As(ClientIdentity.NetworkAdminToken(adminToken));
}
