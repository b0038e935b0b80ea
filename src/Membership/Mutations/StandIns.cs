namespace Membership;

/// <summary>The highest node ids stand for the nodes that steps of a transaction register.</summary>
/// <remarks>
/// The lowest ten bits are the index of the step. The bits above them are the tag of a client's transaction, by which the client recognizes a stand-in of
/// another transaction. Mutations contain only stand-ins with the tag 0.
/// </remarks>
internal static class StandIns
{
    /// <summary>The highest tag.</summary>
    public const int TagMax = (1 << 14) - 1;

    private const int StepBits = 10;
    private const uint FirstUntagged = uint.MaxValue << StepBits;

    public static NodeId Of(int step, int tag) => new(FirstUntagged - ((uint)tag << StepBits) + (uint)step);

    /// <summary>Returns the step and the tag of a stand-in; null for the id of a node.</summary>
    public static (int Step, int Tag)? Read(NodeId node)
    {
        var (step, tag) = ((int)(node.Number & ~FirstUntagged), (int)(~node.Number >> StepBits));
        return tag <= TagMax && step < Limits.Production.TransactionStepsMax ? (step, tag) : null;
    }

    /// <summary>
    /// Returns a fault for a stand-in that would be taken for a missing node with success: in a condition, or in a deregistration that no earlier step
    /// explains. Every other mutation rejects a missing node. Logs of earlier releases hold such mutations, so the state machine still applies them.
    /// </summary>
    public static ShapeFault? FindMisuse(Mutation mutation)
    {
        var fault = new ShapeFault(Code.InvalidArgument, "node_id");
        if (mutation is not RunTransaction { Steps: var steps, Conditions: var conditions }) return IsMisused(mutation, []) ? fault : null;
        for (var i = 0; i < conditions.Length; i++)
        {
            if (conditions[i].Scope.Node is { } node && Read(node) is not null) return fault with { Condition = i };
        }

        for (var i = 0; i < steps.Length; i++)
        {
            if (IsMisused(steps[i].Mutation, steps.AsSpan(0, i))) return fault with { Step = i };
        }

        return null;
    }

    private static bool IsMisused(Mutation mutation, ReadOnlySpan<TransactionStep> earlier) =>
        mutation is DeregisterNode removal && Read(removal.Node) is var (step, tag)
        && (tag != 0 || step >= earlier.Length || earlier[step].Mutation.RegisteredKey is null);
}
