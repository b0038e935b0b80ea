using System.ComponentModel;
using System.Text.Unicode;
using Membership.Serialization;

namespace Membership;

/// <summary>A fault that makes a request invalid in every state.</summary>
/// <param name="Code"><see cref="Code.InvalidArgument"/> or <see cref="Code.Backbone"/>.</param>
/// <param name="Field">The name of the field in the request.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct ShapeFault(Code Code, string Field)
{
    /// <summary>The index of the step of a transaction that has the fault; null when no step has it.</summary>
    public int? Step { get; init; }

    /// <summary>The index of the condition of a transaction that has the fault; null when no condition has it.</summary>
    public int? Condition { get; init; }

    /// <summary>Returns the outcome of a proposal with this fault.</summary>
    /// <param name="revision">The revision; 0 when nothing was proposed.</param>
    public Outcome ToOutcome(ulong revision = 0) =>
        new(Code, revision) { Transaction = (Step ?? Condition) is null ? null : new() { FailedStep = Step, FailedCondition = Condition } };

    /// <summary>Returns a fault when a required text is missing, or cannot be encoded as UTF-8.</summary>
    internal static ShapeFault? Text(string? text, string field) => text is not null && Utf16.IsValid(text) ? null : new(Code.InvalidArgument, field);

    /// <summary>Returns a fault when a reason or a label is missing or too long, or has a control character.</summary>
    internal static ShapeFault? Note(string? text, string field) =>
        text is not null && NameRules.IsPlain(text) && NameRules.FitsBytes(text, Limits.Production.NoteBytesMax) ? null : new(Code.InvalidArgument, field);

    /// <summary>Returns a fault for a scope with node 0 or the backbone.</summary>
    internal static ShapeFault? Of(Scope scope) => Node(scope.Node, "node_id") ?? (scope.Network is { } network ? Network(network) : null);

    /// <summary>Returns a fault when the field contains node 0.</summary>
    internal static ShapeFault? Node(NodeId? node, string field) =>
        node is { IsNobody: true } ? new(Code.InvalidArgument, field) : null;

    /// <summary>Returns a fault for the backbone, because mutations cannot change it.</summary>
    internal static ShapeFault? Network(NetworkId network) =>
        network.IsBackbone ? new(Code.Backbone, "network_id") : null;
}

/// <summary>The fields of mutations that name a network, a member and, optionally, the sender.</summary>
internal static class TargetFields
{
    public static ShapeFault? CheckShape(NetworkId network, NodeId target, NodeId? node, string field = "target_node_id") =>
        ShapeFault.Node(target, field) ?? ShapeFault.Node(node, "node_id") ?? ShapeFault.Network(network);

    public static void Write(ref FieldWriter w, NetworkId network, NodeId target, NodeId? node)
    {
        w.WriteArrayHeader(3);
        w.Write(network);
        w.Write(target);
        w.Write(node);
    }

    public static (NetworkId Network, NodeId Target, NodeId? Node) Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return (r.ReadNetworkId(), r.ReadNodeId(), r.ReadOptionalNodeId());
    }
}
