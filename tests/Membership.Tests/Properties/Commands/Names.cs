using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Membership.Queries;
using Membership.State;

namespace Membership.Tests.Properties;

/// <summary>Turns commands into mutations and actors. As in a scenario, a name refers to the latest node or network that was created with it.</summary>
internal sealed record Names(ImmutableSortedDictionary<string, NodeId> Nodes, ImmutableSortedDictionary<string, NetworkId> Networks)
{
    public static Names None { get; } = new(
        ImmutableSortedDictionary.Create<string, NodeId>(StringComparer.Ordinal),
        ImmutableSortedDictionary.Create<string, NetworkId>(StringComparer.Ordinal));

    public static PublicKey Key(string name) => new(SHA256.HashData(Encoding.UTF8.GetBytes($"key {name}")));

    /// <summary>Returns the mutations of a command. The list is empty when the command is not a request, or uses a name that nothing has got.</summary>
    /// <param name="command">The command.</param>
    /// <param name="state">The state that has the versions of keys and tokens.</param>
    public ImmutableArray<Call> Resolve(Command command, MembershipState state)
    {
        var ids = new Lookup(this, new(state));
        var requests = command switch { Request request => [request], ForClubs clubs => clubs.Requests, _ => [] };
        ImmutableArray<Call> calls = [.. requests.Select(request => new Call(request, ids.Sender(request.Sender), request.Mutation(ids)))];
        return ids.HasMissed ? [] : calls;
    }

    /// <summary>Adds the name of the node or network that a call has created.</summary>
    public Names After(Call call, Outcome outcome) => (call.Request.NewName, call.Mutation) switch
    {
        ({ } name, RegisterNode) when outcome.IsOk => this with { Nodes = Nodes.SetItem(name, outcome.Results.Node) },
        ({ } name, CreateNetwork) when outcome.IsOk => this with { Networks = Networks.SetItem(name, outcome.Results.Network) },
        _ => this,
    };
}

/// <summary>A request with ids instead of names.</summary>
internal sealed record Call(Request Request, Actor Actor, Mutation Mutation);

/// <summary>Finds the ids and credentials for one command, and notes whether a name was unknown.</summary>
internal sealed class Lookup(Names names, CredentialRecords credentials)
{
    public bool HasMissed { get; private set; }

    public NodeId Node(string name) => Find(names.Nodes, name);

    public NetworkId Network(string name) => Find(names.Networks, name);

    public Actor Sender(string name) => name == Request.Admin ? Actor.Admin() : Actor.ForNode(Node(name), credentials.PresentKey(Node(name))?.Version ?? 1);

    public TokenProof? Proof(string network) => credentials.JoinToken(Network(network)) is { } token ? new(token.Version, token.Verifier.Mac) : null;

    private T Find<T>(ImmutableSortedDictionary<string, T> ids, string name)
        where T : struct
    {
        HasMissed |= !ids.TryGetValue(name, out var id);
        return id;
    }
}
