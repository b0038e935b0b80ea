namespace Membership.Cluster.Tests.Faults.Histories;

/// <summary>Compares the replies to clients and the final states of replicas with the registry's guarantees.</summary>
internal static class HistoryCheck
{
    /// <summary>Returns all violations.</summary>
    /// <param name="workload">The objects before the first operation.</param>
    /// <param name="operations">The recorded operations.</param>
    /// <param name="end">The final state of the replicas.</param>
    /// <param name="checker">Checks each network and each key separately.</param>
    public static IReadOnlyList<string> FindViolations(
        Workload workload, IReadOnlyList<Operation> operations, FinalState end, LinearizabilityChecker? checker = null)
    {
        checker ??= new();
        List<string> violations =
        [
            .. operations
                .Where(MatterForOrder)
                .GroupBy(operation => operation.Request.Subject)
                .Select(subject => checker.FindViolation(workload.Initial(subject.Key), subject))
                .OfType<string>(),
            .. TrailCheck.FindViolations(operations, end.Trail),
        ];
        if (end.Digests.Values.Distinct().Count() > 1)
            violations.Add($"The replicas' states differ at the end: {string.Join(", ", end.Digests.Select(one => $"{one.Key} {one.Value}"))}");
        return violations;
    }

    private static bool MatterForOrder(Operation operation) =>
        operation.Answer is not null || (operation.Reply.Kind == ReplyKind.Unknown && !operation.Request.IsRead);
}

/// <summary>The final state of the replicas.</summary>
/// <param name="Digests">The digest of each replica's state.</param>
/// <param name="Trail">The changes in the audit trail.</param>
internal sealed record FinalState(IReadOnlyDictionary<string, string> Digests, IReadOnlyList<AppliedChange> Trail);

/// <summary>
/// Compares the replies to clients with the audit trail, which names the request behind each change. An acknowledged change must appear once, a
/// refused one never, and one with an unknown outcome at most once. All records of a transaction have one revision.
/// </summary>
internal static class TrailCheck
{
    /// <summary>Returns all differences.</summary>
    /// <param name="operations">The recorded operations.</param>
    /// <param name="trail">All changes.</param>
    public static IEnumerable<string> FindViolations(IEnumerable<Operation> operations, IEnumerable<AppliedChange> trail)
    {
        var revisions = trail.ToLookup(change => change.RequestId, change => change.Revision);
        foreach (var operation in operations.Where(operation => operation.Reply.RequestId is not null))
        {
            var applied = revisions[operation.Reply.RequestId!].Distinct().ToArray();
            if (applied.Length > 1) yield return $"Applied at revisions {string.Join(" and ", applied)}: {operation}";
            if (applied.Length > 0 && operation.Reply.Kind is ReplyKind.Refused or ReplyKind.NothingHappened)
                yield return $"Refused, and applied at revision {applied[0]}: {operation}";
            if (applied.Length == 0 && operation.Reply.Kind == ReplyKind.Done && !MayChangeNothing(operation.Request))
                yield return $"Acknowledged, and not applied: {operation}";
            if (applied.Length > 0 && revisions[operation.Reply.RequestId!].Count() < operation.Request.Steps.Count(step => !MayChangeNothing(step)))
                yield return $"Applied in part at revision {applied[0]}: {operation}";
        }
    }

    // Setting a value that is already set succeeds without an audit record.
    private static bool MayChangeNothing(Request request) => request.Command == Command.Transaction
        ? request.Steps.All(MayChangeNothing)
        : request.Command is Command.SetTags or Command.SetDescription or Command.SetMaxMembers;
}

/// <summary>A change in the audit trail.</summary>
/// <param name="RequestId">The request that made the change.</param>
/// <param name="Revision">The revision of the change. One request may make several changes at one revision.</param>
internal readonly record struct AppliedChange(string RequestId, ulong Revision);
