using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Membership.Protocol.Signing;
using Membership.Queries;
using Membership.State;

namespace Membership.Testing.FsCheck;

/// <summary>
/// Turns commands into mutations and actors. As in a scenario, a name refers to the latest node or network that was created with it, and <c>#7</c> to id 7.
/// </summary>
internal sealed record Names(ImmutableSortedDictionary<string, NodeId> Nodes, ImmutableSortedDictionary<string, NetworkId> Networks)
{
    private static readonly ConcurrentDictionary<string, PublicKey> Keys = new();

    public static Names None { get; } = new(
        ImmutableSortedDictionary.Create<string, NodeId>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, NetworkId>(StringComparer.Ordinal));

    private ImmutableDictionary<NodeId, string> OfNodes { get; init; } = [];

    private ImmutableDictionary<NetworkId, string> OfNetworks { get; init; } = [];

    /// <summary>Returns a point on the curve, because replicas refuse other keys.</summary>
    public static PublicKey Key(string name) => Keys.GetOrAdd(name, static name =>
    {
        using var key = NodeKey.FromSeed(SHA256.HashData(Encoding.UTF8.GetBytes($"key {name}")));
        return key.PublicKey;
    });

    /// <summary>Returns the number in a name such as <c>#7</c> or <c>@2</c>; null when the name has another first character.</summary>
    public static uint? Number(char mark, string name) => name.StartsWith(mark) ? uint.Parse(name.AsSpan(1), CultureInfo.InvariantCulture) : null;

    public NodeId? Node(string name) => Number('#', name) is { } id ? new(id) : Nodes.TryGetValue(name, out var node) ? node : null;

    public NetworkId? Network(string name) => Number('#', name) is { } id ? new((ushort)id) : Networks.TryGetValue(name, out var network) ? network : null;

    public string Of(NodeId id) => OfNodes.TryGetValue(id, out var name) && Nodes[name] == id ? name : $"#{id.Value}";

    public string Of(NetworkId id) => OfNetworks.TryGetValue(id, out var name) && Network(name) == id ? name : $"#{id.Value}";

    /// <summary>Returns the mutations of a command. The list is empty when the command is not a request, or uses a name that nothing has got.</summary>
    /// <param name="command">The command.</param>
    /// <param name="state">The state that has the versions of keys and tokens.</param>
    public ImmutableArray<Call> Resolve(Command command, MembershipState state)
    {
        var calls = ImmutableArray.CreateBuilder<Call>();
        foreach (var request in command.Requests)
        {
            var ids = new Lookup(this, new(state));
            calls.Add(new(request, ids.Sender(request), request.Mutation(ids)));
            if (ids.HasMissed) return [];
        }

        return calls.DrainToImmutable();
    }

    /// <summary>Adds the names of the nodes and networks that a call has created.</summary>
    public Names After(Call call, Outcome outcome) =>
        !outcome.IsOk ? this
        : call.Mutation is not RunTransaction transaction ? With(call.Request.NewName, call.Mutation, outcome.Results)
        : call.Request.Steps!.Zip(transaction.Steps, outcome.Transaction!.Steps)
            .Aggregate(this, (known, step) => known.With(step.First.NewName, step.Second.Mutation, step.Third));

    // When the id of a deleted network is used again, that network loses its name.
    private Names With(string? newName, Mutation mutation, MutationResults results) => (newName, mutation) switch
    {
        ({ } name, RegisterNode or EnrolNode) when !results.Flag =>
            this with { Nodes = Nodes.SetItem(name, results.Node), OfNodes = OfNodes.SetItem(results.Node, name) },
        ({ } name, CreateNetwork) => this with
        {
            Networks = Networks.Remove(Of(results.Network)).SetItem(name, results.Network),
            OfNetworks = OfNetworks.SetItem(results.Network, name),
        },
        _ => this,
    };
}

/// <summary>A request with ids instead of names.</summary>
internal sealed record Call(Request Request, Actor Actor, Mutation Mutation);

/// <summary>Finds the ids and credentials for one request, and notes whether a name was unknown.</summary>
internal sealed class Lookup(Names names, CredentialRecords credentials)
{
    // The nodes and networks that the earlier steps of a transaction create, by name.
    private readonly Dictionary<string, int> _newNodes = [];
    private readonly Dictionary<string, int> _newNetworks = [];
    private readonly HashSet<string> _newTokens = [];
    private string _lastNetwork = "";

    public bool HasMissed { get; private set; }

    public NodeId Node(string name) => StepOf(name, _newNodes) is { } step ? TransactionStep.NodeOf(step) : Found(names.Node(name));

    public NetworkId Network(string name) => StepOf(_lastNetwork = name, _newNetworks) is null ? Found(names.Network(name)) : TransactionStep.NewNetwork;

    /// <summary>In a step, the name of a node or network that an earlier step creates becomes a link to that step.</summary>
    public RunTransaction Transaction(IEnumerable<Check> checks, IEnumerable<Request> steps)
    {
        ImmutableArray<Condition> conditions = [.. checks.Select(check => check.In(this))];
        return new([.. steps.Select(StepOf)]) { Conditions = conditions };
    }

    public Actor Sender(Request request) => request.Sender.Split(' ') switch
    {
        [Request.Admin] => Actor.Admin(),
        [Senders.OtherAdmin] => Actor.Admin(2),
        [Senders.NewKey, var key] => Actor.ForKey(Names.Key(key)),
        [Senders.NetworkAdmin, var network, .. var level] => Actor.NetworkAdmin(
            Network(network), request.Version ?? credentials.AdminToken(Network(network))?.Version ?? 0, level is [] ? Role.Admin : Role.Owner),
        _ => Actor.ForNode(Node(request.Sender), request.Version ?? credentials.PresentKey(Node(request.Sender))?.Version ?? 1),
    };

    public TokenProof? Proof(string network, string token) =>
        _newTokens.Contains(network) ? new(TokenProof.OfEarlierStep, Request.Token(token).Mac)
        : credentials.JoinToken(Network(network)) is { } held ? new(held.Version, Request.Token(token).Mac)
        : null;

    private static int? StepOf(string name, Dictionary<string, int> created) =>
        (int?)Names.Number('@', name) ?? (created.TryGetValue(name, out var step) ? step : null);

    private TransactionStep StepOf(Request request, int index)
    {
        _lastNetwork = "#0";
        var mutation = request.Mutation(this);
        var step = new TransactionStep(mutation) { NetworkFrom = StepOf(_lastNetwork, _newNetworks) };
        if (mutation is RegisterNode or EnrolNode) _newNodes[request.NewName!] = index;
        if (mutation is CreateNetwork) _newNetworks[request.NewName!] = index;
        if (mutation is CreateNetwork { JoinToken: not null } or SetJoinRule { Token: not null }) _newTokens.Add(request.NewName ?? _lastNetwork);
        return step;
    }

    private T Found<T>(T? id)
        where T : struct
    {
        HasMissed |= id is null;
        return id.GetValueOrDefault();
    }
}
