using System.Diagnostics;
using System.Globalization;

namespace Membership.Cluster.Tests.Faults.Histories;

/// <summary>Records all requests of clients and their replies.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class History
{
    private readonly Lock _gate = new();
    private readonly List<Operation> _operations = [];

    /// <summary>The completed operations in the order of their replies.</summary>
    public IReadOnlyList<Operation> Operations
    {
        get
        {
            lock (_gate) return [.. _operations];
        }
    }

    /// <summary>Sends a request and records the reply.</summary>
    public async Task<Reply> AskAsync(IRegistry registry, int client, Request request)
    {
        var start = Stopwatch.GetTimestamp();
        var reply = await registry.AskAsync(request);
        var operation = new Operation(client, request, reply, start, Stopwatch.GetTimestamp());
        lock (_gate) _operations.Add(operation);
        return reply;
    }
}

/// <summary>A request with its reply. The request took effect between the two times.</summary>
/// <param name="Client">The client that sent it.</param>
/// <param name="Request">The request.</param>
/// <param name="Reply">The reply.</param>
/// <param name="Start">The stopwatch timestamp of the request.</param>
/// <param name="Answered">The stopwatch timestamp of the reply.</param>
internal sealed record Operation(int Client, Request Request, Reply Reply, long Start, long Answered)
{
    /// <summary>The registry's answer, or null when it is unknown.</summary>
    public string? Answer => Reply.Kind is ReplyKind.Done or ReplyKind.Refused ? Reply.Text : null;

    /// <summary>The latest time at which the request took effect. A request with an unknown outcome may still take effect at any time.</summary>
    public long End => Reply.Kind == ReplyKind.Unknown ? long.MaxValue : Answered;

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Seconds(Start):F6} {Seconds(Answered):F6} client {Client}: {Request} -> {Reply.Kind} {Reply.Text} {Reply.RequestId}");

    private static double Seconds(long timestamp) => timestamp / (double)Stopwatch.Frequency;
}

/// <summary>The commands that clients of the fault harness send.</summary>
internal enum Command
{
    Join,
    Leave,
    Kick,
    Promote,
    Demote,
    Transfer,
    SetTags,
    SetDescription,
    SetMaxMembers,
    RotateKey,
    Transaction,
    ListMembers,
    GetRole,
    GetPolicy,
    GetKeyVersion,
}

/// <summary>A request in a history.</summary>
/// <param name="Command">The command.</param>
/// <param name="Network">The network; 0, the backbone, for a node's key.</param>
/// <param name="Node">The node that the request is about; 0 for none.</param>
/// <param name="Actor">The node that signs the request; 0 for an admin's token.</param>
/// <param name="Value">The new value: tags, a description or a limit.</param>
internal sealed record Request(Command Command, uint Network, uint Node = 0, uint Actor = 0, string Value = "")
{
    /// <summary>The steps of a transaction. They have its network and its actor.</summary>
    public IReadOnlyList<Request> Steps { get; init; } = [];

    /// <summary>The conditions of a transaction: nodes that must be members, or must not be members.</summary>
    public IReadOnlyList<(uint Node, bool IsMember)> Conditions { get; init; } = [];

    public bool IsRead => Command >= Command.ListMembers;

    /// <summary>The object that the request reads or changes. Requests for different objects do not influence one another.</summary>
    public (uint Network, uint Node) Subject => Network > 0 ? (Network, 0) : (0, Node);

    public override string ToString() =>
        $"{Command} network {Network} node {Node} by {(Actor == 0 ? "admin" : $"node {Actor}")}{(Value.Length > 0 ? $" '{Value}'" : "")}"
        + string.Concat(Conditions.Select(condition => $" if {condition.Node} is {(condition.IsMember ? "in" : "out")}"))
        + string.Concat(Steps.Select(step => $" [{step}]"));
}

/// <summary>The reply that a client received.</summary>
/// <param name="Kind">The result of the request.</param>
/// <param name="Text">The answer, or the reason why there is none.</param>
/// <param name="RequestId">The request id of a change; null for a read.</param>
internal readonly record struct Reply(ReplyKind Kind, string Text, string? RequestId);

/// <summary>The result of a request.</summary>
internal enum ReplyKind
{
    /// <summary>The request succeeded.</summary>
    Done,

    /// <summary>The registry refused the request because of its state.</summary>
    Refused,

    /// <summary>The request was not decided and never will be, so it has no effect.</summary>
    NothingHappened,

    /// <summary>The request may have had an effect, may still have one, or may never have one.</summary>
    Unknown,
}

/// <summary>The registry as a client of the harness uses it: real replicas, or an in-memory registry with a known bug.</summary>
internal interface IRegistry
{
    Task<Reply> AskAsync(Request request);
}
