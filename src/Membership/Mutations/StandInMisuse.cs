namespace Membership;

/// <summary>Finds <see cref="StandIns"/> in places where they stand for nothing.</summary>
internal static class StandInMisuse
{
    /// <summary>
    /// Returns a fault for a stand-in that would be taken for a missing node with success: in a condition, or in a deregistration that no earlier step
    /// explains. Every other mutation rejects a missing node. Logs of earlier releases hold such mutations, so the state machine still applies them.
    /// </summary>
    public static ShapeFault? Find(Mutation mutation)
    {
        var fault = new ShapeFault(Code.InvalidArgument, "node_id");
        if (mutation is not RunTransaction { Steps: var steps, Conditions: var conditions }) return IsMisused(mutation, []) ? fault : null;
        for (var i = 0; i < conditions.Length; i++)
        {
            if (conditions[i].Scope.Node is { } node && StandIns.Read(node) is not null) return fault with { Condition = i };
        }

        for (var i = 0; i < steps.Length; i++)
        {
            if (IsMisused(steps[i].Mutation, steps.AsSpan(0, i))) return fault with { Step = i };
        }

        return null;
    }

    private static bool IsMisused(Mutation mutation, ReadOnlySpan<TransactionStep> earlier) =>
        mutation is DeregisterNode removal && StandIns.Read(removal.Node) is var (step, tag)
        && (tag != 0 || step >= earlier.Length || earlier[step].Mutation.RegisteredKey is null);
}
