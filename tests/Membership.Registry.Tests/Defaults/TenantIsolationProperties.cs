using System.Reflection;
using System.Text.Json;
using Membership.Client;
using Membership.Queries;

namespace Membership.Registry.Tests.Defaults;

/// <summary>With default arguments, no outsider can join, read or change a tenant's network, and no kicked machine can return.</summary>
/// <remarks>The attempts come from <see cref="IMembership"/> by reflection, so new commands are covered too. Any success is a finding.</remarks>
[Trait("Category", "Extended")]
public sealed class TenantIsolationProperties
{
    private const int Cases = 6;
    private const int Steps = 25;
    private const int SampledAttempts = 6;

    private static readonly MethodInfo[] Commands =
    [
        .. typeof(IMembership).GetMethods()
            .Where(method => method.ReturnType.GenericTypeArguments is [{ Name: "ClientOutcome`1" }])
            .Where(method => method.GetParameters().Any(parameter => NamesTarget(parameter.ParameterType)))
            .OrderBy(method => method.ToString(), StringComparer.Ordinal),
    ];

    // These are tried after every step, and the others in a sample.
    private static readonly string[] FirstChoices =
        [nameof(IMembership.JoinNetworkAsync), nameof(IMembership.GetNetworkAsync), nameof(IMembership.ListNodesAsync), nameof(IMembership.GetNodeAsync)];

    private readonly List<string> _findings = [];
    private TwoTenants _world = null!;

    [Fact]
    public async Task Outsiders_and_kicked_machines_stay_out()
    {
        HashSet<string> missed = [];
        for (var number = 0; number < (Seed.Cases ?? Cases); number++)
        {
            await using var world = new TwoTenants(new(unchecked((Seed.Value * 7919) + number)));
            _world = world;
            if (number == 0) missed.UnionWith(world.Operations.Select(operation => operation.Name));
            await RunCaseAsync();
            var history = string.Join('\n', world.History.Select(entry => $"{entry.Operation}: {entry.Subject}"));
            Assert.True(_findings.Count == 0, $"{string.Join('\n', _findings.Distinct())}\n\nCase {number}, after:\n{history}\n{Seed.Repeat(GetType())}");
            missed.ExceptWith(world.History.Select(entry => entry.Operation));
        }

        // A small run can miss an operation by chance, so only the usual one and large ones must reach them all.
        var mustReachAll = Seed.Cases is null ? Seed.Value == 1 : Seed.Cases >= 100;
        if (mustReachAll) Assert.Empty(missed);
    }

    private static bool NamesTarget(Type type) =>
        type == typeof(NetworkId) || type == typeof(NodeId) || type == typeof(Scope) || type == typeof(PeerSelection) || type == typeof(ValueSelection);

    private async Task RunCaseAsync()
    {
        await _world.StartAsync();
        for (var step = 0; step < Steps && _findings.Count == 0; step++)
        {
            var before = _world.History.Count;
            await _world.StepAsync();
            _findings.AddRange(_world.FailedKicks);

            // The network of the last operation is the one that may have opened up.
            var network = _world.History[^1].Subject.Network;
            var kicked = _world.Machines.FindLast(machine => machine.IsKicked && machine.Network == network);
            if (kicked is not null && _world.History.Count > before) await TryToReturnAsync(kicked);
            var victim = _world.Any(_world.Machines.FindAll(machine => machine.Network == network));
            var neighbours = _world.Machines.FindAll(machine => machine.Network.Tenant != network.Tenant && !machine.HasExpired);
            await IntrudeAsync(intruder: null, victim);
            if (neighbours.Count > 0) await IntrudeAsync(_world.Any(neighbours), victim);
        }

        // Repeated attempts with a rejected key take about a second each, so earlier kicks are checked again only here.
        foreach (var kicked in _world.Machines.FindAll(machine => machine.IsKicked)) await TryToReturnAsync(kicked);
    }

    /// <summary>Attacks a machine and its network. A null intruder is an anonymous caller.</summary>
    private async Task IntrudeAsync(Machine? intruder, Machine victim)
    {
        var (who, identity) = (intruder?.ToString() ?? "an anonymous caller", intruder?.Identity ?? ClientIdentity.Anonymous);
        var sample = Enumerable.Range(0, SampledAttempts).Select(_ => _world.Any(Commands)).ToList();
        await ReadListsAsync(who, intruder, victim.Network.Tenant);
        foreach (var command in Commands.Where(command => FirstChoices.Contains(command.Name)).Concat(sample))
            await TryAsync(who, identity, command, ArgumentsOf(command, intruder, victim));
        foreach (var token in intruder?.AdminTokens ?? [])
        {
            var command = _world.Any(Commands);
            await TryAsync($"a token of {who}", ClientIdentity.NetworkAdminToken(token), command, ArgumentsOf(command, intruder, victim));
        }
    }

    private async Task ReadListsAsync(string who, Machine? intruder, int tenant)
    {
        var machines = _world.Machines.FindAll(machine => machine.Network.Tenant == tenant);
        var listed = await _world.As(intruder?.Identity ?? ClientIdentity.Anonymous).ListNetworksAsync();
        var networks = listed is Done<ListPage<NetworkInfo>> done ? done.Answer.Items.Select(network => network.Name) : [];
        _findings.AddRange(networks.Intersect(machines.Select(machine => machine.Network.Name)).Select(name => $"{who} lists the network {name}"));

        var page = await _world.SendAsync(intruder, "watch", ("from_revision", 1), ("max", 1000), ("wait_ms", 0));
        if (!page.TryGetProperty("events", out var events))
        {
            Assert.Equal("suspended", page.GetProperty("code").GetString());
            return;
        }

        foreach (var one in events.EnumerateArray())
        {
            var attributes = one.GetProperty("attributes");
            var isForeign = machines.Exists(machine => Has(attributes, "node_id", machine.Id.Value) || Has(attributes, "network_id", machine.Network.Id.Value));
            if (isForeign) _findings.Add($"{who} sees the event {one.GetProperty("action")}");
        }

        static bool Has(JsonElement attributes, string name, uint id) => attributes.TryGetProperty(name, out var value) && value.GetUInt32() == id;
    }

    private async Task TryToReturnAsync(Machine kicked)
    {
        // Some hosts register any key, so the new key pair may also have a node.
        var (network, registered) = (kicked.Network.Id, await _world.Cluster.AddNodeAsync());
        var (unknown, disguised) = (_world.Cluster.NewKey(), new Machine(registered, registered.Key, kicked.Network));
        foreach (var (who, machine) in new[] { ($"the kicked {kicked}", kicked), ($"a new node of the kicked {kicked}", disguised) })
        {
            foreach (var token in kicked.JoinTokens.Append(null))
                Judge(who, "joins", await _world.As(machine.Identity).JoinNetworkAsync(machine.Id, network, token));
            foreach (var joinKey in kicked.JoinKeys)
                Judge(who, "joins with a key", await _world.As(machine.Identity).JoinWithKeyAsync(machine.Id, joinKey));
            foreach (var token in kicked.AdminTokens.Select(ClientIdentity.NetworkAdminToken))
            {
                Judge(who, "is added by a token", await _world.As(token).SetMemberAsync(network, machine.Id, Role.Member));
                Judge(who, "creates a key with a token", await _world.As(token).CreateJoinKeyAsync(network, new()));
            }
        }

        foreach (var (pair, key) in new[] { ("its old", kicked.Key), ("a new", unknown) })
        {
            foreach (var joinKey in kicked.JoinKeys)
                Judge($"the kicked {kicked}", $"enrols {pair} key pair", await _world.As(ClientIdentity.NewKey(key)).EnrolNodeAsync(key, joinKey));
        }
    }

    private object?[] ArgumentsOf(MethodInfo command, Machine? intruder, Machine victim)
    {
        // A command that names no network must name the victim, or it would be the intruder's own business.
        var (network, own) = (victim.Network.Id, intruder?.Id ?? victim.Id);
        var namesNetwork = command.GetParameters().Any(parameter => parameter.ParameterType == typeof(NetworkId));
        Scope[] ofNode = [Scope.Of(network, victim.Id), Scope.Of(victim.Id)];
        var scope = _world.Any(command.Name == nameof(IMembership.AllocateValueAsync) ? ofNode : [.. ofNode, Scope.Of(network)]);
        object[] values =
        [
            network, scope, new PeerSelection(victim.Id), new ValueSelection(Scope.Of(network)), "intruder", true, 1u, Role.Admin, JoinRule.Open,
            Expiry.Never, TimeSpan.FromDays(1), victim.Key.PublicKey, _world.Cluster.NewKey(), new[] { "intruder" }, Array.Empty<PreAssignment>(),
            new PolicyChange { MaxMembers = 99 }, new NewJoinKey(), PeerRules.Nobody, (ValueContent)"intruder",
        ];
        return [.. command.GetParameters().Select(ValueOf)];

        object? ValueOf(ParameterInfo parameter)
        {
            if (parameter.HasDefaultValue) return parameter.DefaultValue;
            if (parameter is { Name: "key" or "joinKey" } && parameter.ParameterType == typeof(string)) return $"mjk_{network}_1_{0:x32}";
            if (parameter.ParameterType != typeof(NodeId)) return values.First(parameter.ParameterType.IsInstanceOfType);
            if (!namesNetwork) return victim.Id;
            return parameter.Name is "node" or "inviter" ? own : _world.Any([own, victim.Id]);
        }
    }

    private async Task TryAsync(string who, ClientIdentity identity, MethodInfo command, object?[] arguments)
    {
        var call = (Task)command.Invoke(_world.As(identity), BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)!;
        await call;
        var outcome = command.ReturnType.GetProperty(nameof(Task<>.Result))!.GetValue(call)!;
        var code = (Code?)outcome.GetType().GetProperty(nameof(ClientOutcome<>.Code))!.GetValue(outcome);
        Judge(who, $"calls {command.Name}({string.Join(", ", arguments.Where(argument => argument is NodeId or NetworkId or Scope))})", code);
    }

    private void Judge<T>(string who, string what, ClientOutcome<T> outcome) => Judge(who, what, outcome.Code);

    private void Judge(string who, string what, Code? code)
    {
        if (code == Code.Ok) _findings.Add($"{who} {what}");
        var isUndecided = code is null or Code.RateLimited or Code.Overloaded or Code.Unavailable or Code.OutcomeUnknown or Code.InvalidArgument;
        if (isUndecided) _findings.Add($"{who} {what}, and the response {code} proves nothing");
    }
}
