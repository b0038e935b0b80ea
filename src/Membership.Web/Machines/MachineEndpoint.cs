using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Protocol.Commands;
using Membership.Protocol.Machines;
using Membership.Queries;
using Membership.Registry;
using Membership.Registry.Handling;
using Membership.Registry.Telemetry;
using Membership.Replication;
using Membership.Replication.Telemetry;
using Membership.State;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Machines;

/// <summary>The handlers of <c>MapMembershipMachines</c>. Apart from an enrolment and its address, every write has only the rights of the signer.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class MachineEndpoint
{
    // A node may lack an address in thousands of networks. Its client renews again at once for the rest.
    private const int AllocationsPerRenewalMax = 256;
    private const int RejectedValuesMax = 256;

    private readonly ConcurrentDictionary<(string Name, Code Code), bool> _rejectedValues = [];
    private readonly Lazy<MembershipReplica> _replica;
    private readonly ILogger _logger;
    private readonly HostOptions _host;
    private readonly SettingsWriter _settings;
    private readonly EnrolmentSteps? _steps;
    private readonly Action<Transaction, NodeId, NetworkId>? _addSteps;

    public MachineEndpoint(IServiceProvider services, MachineRouteOptions options)
    {
        _replica = new(() => services.GetRequiredService<RegistryHandlers>().Replica);
        _logger = GuardedLoggers.Guard(services.GetService<ILogger<RegistryHandlers>>());
        _host = new(options);
        _settings = new(_host, _replica);
        _addSteps = options.AddEnrolmentSteps;
        _steps = _addSteps is null ? null : new(_addSteps, _replica, _logger);
        var addFields = options.AddFields;
        Func<Peer, byte[]> render = peer => Render(peer, addFields);
        var version = $"{_host.OwnPlan?.Range} {options.AddressValue} {addFields?.Method.Module.ModuleVersionId}";
        Rendering = new(render, version) { RenderSelf = render, HostPlan = _host.OwnPlan };

        // Creating the replica here would report its invalid options before the host runs.
        var reporter = services.GetService<MachineHost>() ?? Replica.MachineHost;
        var lifetime = services.GetRequiredService<IHostApplicationLifetime>();
        var background = new MachineBackground(services, _replica, _settings, _steps);
        reporter.Add(_host.Describe);
        lifetime.ApplicationStopped.Register(() => reporter.Remove(_host.Describe));
        lifetime.ApplicationStarted.Register(() => _ = background.RunAsync(lifetime.ApplicationStopping));
    }

    public PeerRendering Rendering { get; }

    private MembershipReplica Replica => _replica.Value;

    public async Task<IResult> EnrolAsync(EnrolmentContext machine)
    {
        try
        {
            // State version 14 stores no host name, and cannot remember that the steps have run. There they run at each enrolment.
            var isUpgraded = await _settings.RequireAsync(machine.HttpContext.RequestAborted);
            machine.SendsHostName = isUpgraded;
            var enrolled = await (isUpgraded && _steps is not null ? _steps.EnrolAsync(machine) : machine.EnrolAsync(_addSteps));
            var allocated = await AllocateAsync(machine.HttpContext, enrolled.Node);
            var address = Report(enrolled.Network, enrolled.Node, isNew: !enrolled.Existing && allocated == 0);

            var response = new JsonObject { [MachineFields.Node] = enrolled.Node.Value, [MachineFields.Network] = enrolled.Network.Value };
            if (address is not null) response[MachineFields.Address] = address;
            if (enrolled.KeyNotApplied) response[MachineFields.KeyNotApplied] = true;
            return TypedResults.Text(response.ToJsonString(), "application/json");
        }
        catch (ReplicaUnavailableException)
        {
            throw new MembershipRequestException(Rejection.From(Code.Unavailable), requestId: null);
        }
    }

    /// <summary>Authenticating the signed request has already renewed the lease.</summary>
    public async Task RenewAsync(HttpContext context)
    {
        await AllocateAsync(context, context.User.GetNode());
        Confirm(context);
    }

    public Task ClaimAsync(HttpContext context) => PayAndChangeAsync(context, async change =>
    {
        var hostName = (await ReadJsonAsync(context)).GetString() ?? "";
        if (ClaimHostName.CheckHostName(hostName) is { } fault)
            throw new MembershipRequestException(Rejection.From(fault.Code) with { Field = fault.Field }, requestId: null);
        change.AddClaim(context.User.GetNode(), hostName);
    });

    public async Task PublishAsync(HttpContext context)
    {
        var name = context.GetRouteValue(MachineRoutes.NameParameter) as string ?? "";
        var code = await PayAndChangeAsync(context, async change =>
        {
            var body = await ReadJsonAsync(context);
            ValueContent content = body.ValueKind is JsonValueKind.String ? body.GetString()! : ValueContent.FromJson(body.GetRawText());
            if (content.Kind is ValueKind.Json && !Protocol.Json.ValueJson.IsValid(content.Bytes.Span))
                throw new JsonException("The value is nested too deeply.");
            change.SetValue(context.User.GetNode(), name, content);
        });

        // The machine chooses the name, so the number of lines is limited too.
        if (code is not { } cause || cause.Row().MayRetry) return;
        var shown = NameRules.IsValueName(name) ? name : "with an invalid name";
        if (_rejectedValues.Count < RejectedValuesMax && _rejectedValues.TryAdd((shown, cause), true))
            _logger.ValueRejected(shown, context.User.GetNode(), cause.ToName());
    }

    public Task RotateAsync(HttpContext context) => ChangeAsync(context, async change =>
    {
        var body = await ReadJsonAsync(context);
        change.AddRotation(context.User.GetNode(), TextOf(body, Field.PublicKey.Name), TextOf(body, Field.NewKeyProof.Name));
    });

    public Task LeaveAsync(HttpContext context) => ChangeAsync(context, change => Task.FromResult(change.DeregisterNode(context.User.GetNode())));

    // Checking the signature has read the whole body, within its limit.
    private static async Task<JsonElement> ReadJsonAsync(HttpContext context)
    {
        using var body = await JsonDocument.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted);
        return body.RootElement.Clone();
    }

    private static string TextOf(JsonElement body, string name) => body.TryGetProperty(name, out var text) && text.ValueKind is JsonValueKind.String
        ? text.GetString()!
        : throw new MembershipRequestException(Rejection.From(Code.InvalidArgument) with { Field = name }, requestId: null);

    private static IMembership RegistryOf(HttpContext context) => context.RequestServices.GetRequiredService<IMembership>();

    // A write in this process is charged to the machine, but only the gate checks its budget. A logout and a rotation must work even in debt.
    private async Task<Code?> PayAndChangeAsync(HttpContext context, Func<Transaction, Task> addStep)
    {
        var (gate, source) = (context.RequestServices.GetRequiredService<RegistryHandlers>().Gate, RequestOrigin.SourceOf(context));
        using var permit = await gate.EnterAsync(context.User.GetActor(), signed: null, source, new() { Works = true }, context.RequestAborted);
        if (permit.Refusal is not { } refusal) return await ChangeAsync(context, addStep);
        await Problem.Of(new(Rejection.From(refusal), requestId: null)).ExecuteAsync(context);
        return refusal.Code;
    }

    // Returns the code of a rejection.
    private async Task<Code?> ChangeAsync(HttpContext context, Func<Transaction, Task> addStep)
    {
        context.Response.Headers[MachineHeaders.Cluster] = Replica.ClusterId;
        try
        {
            var change = new Transaction();
            await ReadStepAsync(change);
            (await RegistryOf(context).As(context.User.GetActor()).RunTransactionAsync(change)).Require();
            Confirm(context);
            return null;
        }
        catch (MembershipRequestException e)
        {
            await Problem.Of(e).ExecuteAsync(context);
            return e.Code;
        }

        async Task ReadStepAsync(Transaction change)
        {
            try
            {
                await addStep(change);
            }
            catch (Exception e) when (e is JsonException or InvalidOperationException)
            {
                // The body is not JSON of the expected kind, or a string in it is not valid Unicode.
                throw new MembershipRequestException(Rejection.From(Code.InvalidJson), requestId: null);
            }
        }
    }

    private void Confirm(HttpContext context)
    {
        context.Response.Headers[MachineHeaders.Cluster] = Replica.ClusterId;
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    // The state machine gives each new member its address. This is for one that has lost it or found none free, and for a range that is not stored.
    private async Task<int> AllocateAsync(HttpContext context, NodeId node)
    {
        var changes = Replica.Read((Host: _host, node), static (state, of) => of.Host.PlanIn(state) is { } plan ? PlanAllocations(state, plan, of.node) : []);

        // A full range must not fail the request, or keep the machine from its addresses in other networks. So each has its own transaction.
        await Task.WhenAll(changes.Select(async change =>
        {
            var outcome = await RegistryOf(context).RunTransactionAsync(change.Steps, context.RequestAborted);
            if (outcome is Done<TransactionResult> { Answer.Steps: [.., AllocatedValue { Existing: false }] }) Report(change.Network, node, isNew: true);
        }));
        return changes.Count;
    }

    private static List<(NetworkId Network, Transaction Steps)> PlanAllocations(MembershipState state, AddressPlan plan, NodeId node)
    {
        ref readonly var t = ref state.Tables;
        List<(NetworkId, Transaction)> changes = [];
        foreach (var network in new PeerView(state, new(node)).Networks)
        {
            if (t.IsIsolated(network, node) || Addresses.NumberOf(t, plan, network, node) is not null) continue;
            if (!CanAllocate(t, plan, network, node)) continue;

            var change = new Transaction();
            if (t.Values.DeclarationOf(plan.ValueName) is null) change.DeclareValue(plan.DefaultDeclaration);
            changes.Add((network, change.AllocateValue(Scope.Of(network, node), plan.ValueName, 1, plan.Last)));
            if (changes.Count == AllocationsPerRenewalMax) break;
        }

        return changes;
    }

    // A machine without an address asks twice a minute, which must not fill the log. Only a stored range replaces an unusable number.
    private static bool CanAllocate(in Tables t, AddressPlan plan, NetworkId network, NodeId node) => plan == t.Machines.Plan
        ? Addresses.Choose(t, plan, network, node, 1, plan.Last) is not null
        : !t.Values.Rows.ContainsKey(new(Scope.Of(network, node), plan.ValueName));

    private static byte[] Render(Peer peer, Action<Peer, JsonObject>? addFields)
    {
        var text = MachineJsonWriter.Write(peer);
        if (addFields is null) return text;
        var json = JsonNode.Parse(text)!.AsObject();
        addFields(peer, json);
        return System.Text.Encoding.UTF8.GetBytes(json.ToJsonString());
    }

    // Returns a member's address, and logs a new or missing one.
    private string? Report(NetworkId network, NodeId node, bool isNew)
    {
        var (plan, number, isShared, isIsolated) = Replica.Read(_host, (state, host) =>
        {
            var served = host.PlanIn(state);
            var found = served is null ? null : Addresses.NumberOf(state.Tables, served, network, node);
            return (served, found, state.Tables.Machines.Shared.ContainsKey(found ?? 0), state.Tables.IsIsolated(network, node));
        });
        if (plan is null || isIsolated) return null;

        var address = number is null ? null : plan.AddressOf(number.Value);
        if (address is null) _logger.AddressInvalid(node, network, plan.Range);
        else if (isNew && isShared) _logger.AddressShared(address, node, network, plan.Range);
        else if (isNew) _logger.AddressAllocated(address, node, network);
        return address;
    }
}
