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
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Machines;

/// <summary>The handlers of <c>MapMembershipMachines</c>. Apart from an enrolment and its address, every write has only the rights of the signer.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class MachineEndpoint
{
    // A node that owns thousands of networks may lack an address in all of them. One renewal allocates only a few, and later renewals do the rest.
    private const int AllocationsPerRenewalMax = 8;

    private readonly Lazy<RegistryHandlers> _handlers;
    private readonly ILogger _logger;
    private readonly AddressPlan? _addresses;
    private readonly Action<Transaction, NodeId, NetworkId>? _addSteps;

    public MachineEndpoint(IServiceProvider services, MachineRouteOptions options)
    {
        _handlers = new(services.GetRequiredService<RegistryHandlers>);
        _logger = GuardedLoggers.Guard(services.GetService<ILogger<RegistryHandlers>>());
        _addresses = options.AddressRange is { } range ? new(range, options.AddressValue) : null;
        _addSteps = options.AddEnrolmentSteps;
        var addFields = options.AddFields;
        Func<Peer, byte[]> render = peer => Render(peer, addFields);
        var version = $"{options.AddressRange} {options.AddressValue} {addFields?.Method.Module.ModuleVersionId}";
        Rendering = new(render, version) { RenderSelf = render, AddressOf = AddressOf, AddressRange = options.AddressRange?.ToString() };
    }

    public PeerRendering Rendering { get; }

    private MembershipReplica Replica => _handlers.Value.Replica;

    public async Task<IResult> EnrolAsync(EnrolmentContext machine)
    {
        var (enrolled, address) = _addresses is null ? (await machine.EnrolAsync(_addSteps), null) : await EnrolWithAddressAsync(machine, _addresses);
        var response = new JsonObject { [MachineFields.Node] = enrolled.Node.Value, [MachineFields.Network] = enrolled.Network.Value };
        if (address is not null) response[MachineFields.Address] = address;
        if (enrolled.KeyNotApplied) response[MachineFields.KeyNotApplied] = true;
        return TypedResults.Text(response.ToJsonString(), "application/json");
    }

    /// <summary>
    /// Authenticating the signed request has already renewed the lease. A member that has not enrolled with a join key gets its address here.
    /// </summary>
    public async Task RenewAsync(HttpContext context)
    {
        if (_addresses is { } plan)
        {
            var node = context.User.GetNode();
            var networks = Replica.Read((plan, node), static (state, of) => of.plan.FindUnnumbered(state, of.node));
            foreach (var network in networks.Take(AllocationsPerRenewalMax)) await AllocateAsync(context, plan, node, network);
        }

        Confirm(context);
    }

    public async Task PublishAsync(HttpContext context)
    {
        var name = context.GetRouteValue(MachineRoutes.NameParameter) as string ?? "";
        await ChangeAsync(context, async change =>
        {
            var body = await ReadJsonAsync(context);
            ValueContent content = body.ValueKind is JsonValueKind.String ? body.GetString()! : ValueContent.FromJson(body.GetRawText());
            change.SetValue(context.User.GetNode(), name, content);
        });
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

    private async Task ChangeAsync(HttpContext context, Func<Transaction, Task> addStep)
    {
        context.Response.Headers[MachineHeaders.Cluster] = Replica.ClusterId;
        try
        {
            var change = new Transaction();
            await ReadStepAsync(change);
            (await RegistryOf(context).As(context.User.GetActor()).RunTransactionAsync(change)).Require();
            Confirm(context);
        }
        catch (MembershipRequestException e)
        {
            await Problem.Of(e).ExecuteAsync(context);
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

    private async Task<(EnrolledNode Enrolled, string? Address)> EnrolWithAddressAsync(EnrolmentContext machine, AddressPlan plan)
    {
        var isDeclared = IsDeclared(plan);
        var allocation = -1;
        try
        {
            var (enrolled, results) = await machine.EnrolWithAnswersAsync((change, node, network) =>
            {
                plan.Allocate(change, node, network, isDeclared);
                allocation = change.Count - 1;
                _addSteps?.Invoke(change, node, network);
            });
            return (enrolled, Report(plan, enrolled.Node, enrolled.Network, results.OfType<AllocatedValue>().First()));
        }
        catch (MembershipRequestException e) when (e.Code is Code.ValueInvalid && e.Step == allocation)
        {
            // An admin has set the machine's address value to something invalid. That must not cost the machine its membership.
            var enrolled = await machine.EnrolAsync(_addSteps);
            _logger.AddressInvalid(enrolled.Node, enrolled.Network, plan.Name, plan.Last);
            return (enrolled, null);
        }
    }

    // A full range must not fail the renewal. The registry logs it, and the next renewal tries again.
    private async Task AllocateAsync(HttpContext context, AddressPlan plan, NodeId node, NetworkId network)
    {
        var change = new Transaction();
        plan.Allocate(change, node, network, IsDeclared(plan));
        if (await RegistryOf(context).RunTransactionAsync(change, context.RequestAborted) is Done<TransactionResult> done)
            Report(plan, node, network, done.Answer.Steps.OfType<AllocatedValue>().First());
    }

    private bool IsDeclared(AddressPlan plan) => Replica.Read(plan, static (state, plan) => plan.IsDeclaredIn(state));

    private string? Report(AddressPlan plan, NodeId node, NetworkId network, AllocatedValue allocated)
    {
        var address = plan.AddressOf(allocated.Number);
        if (address is null) _logger.AddressInvalid(node, network, plan.Name, plan.Last);
        else if (!allocated.Existing) _logger.AddressAllocated(address, node, network);
        return address;
    }

    private string? AddressOf(Peer peer, NetworkId network) => _addresses?.AddressOf(peer, network);

    private byte[] Render(Peer peer, Action<Peer, JsonObject>? addFields)
    {
        var text = MachineJsonWriter.Write(peer, AddressOf, hidden: _addresses?.Name ?? "");
        if (addFields is null) return text;
        var json = JsonNode.Parse(text)!.AsObject();
        addFields(peer, json);
        return System.Text.Encoding.UTF8.GetBytes(json.ToJsonString());
    }
}
