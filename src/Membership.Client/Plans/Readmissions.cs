using Membership.Audit;
using Membership.Events;

namespace Membership.Client;

/// <summary>Explains why and when the nodes that a change admits had to leave the network.</summary>
internal static class Readmissions
{
    /// <summary>Returns a warning for each node that has a removal, or whose last departure in the audit trail was not its own decision.</summary>
    public static async Task<List<AccessWarning>> ReadAsync(
        OptionalReads reads, NetworkId network, IEnumerable<NodeInfo> joining, IReadOnlyDictionary<PublicKey, RemovalInfo> removals)
    {
        List<AccessWarning> warnings = [];
        HashSet<NodeId> others = [];
        foreach (var node in joining)
        {
            if (!removals.TryGetValue(node.PublicKey, out var removal)) others.Add(node.Node);
            else if (removal.Cause != RemovalCause.Suspended) warnings.Add(new(node.Node, $"is readmitted, which clears its removal ({TextOf(removal)})"));
        }

        // A machine that never used a join key has no removal.
        if (others.Count == 0) return warnings;
        var kicks = await reads.AuditAsync(network, "member.kicked", others).ConfigureAwait(false) ?? [];
        var leaves = await reads.AuditAsync(network, "network.left", others).ConfigureAwait(false) ?? [];
        var latest = kicks.Concat(leaves).OrderByDescending(one => one.Record.Number).DistinctBy(one => one.Event.Subjects.Node);
        foreach (var (record, departure) in latest.Reverse())
        {
            if (CauseOf(record, departure) is not { } cause) continue;
            warnings.Add(new(departure.Subjects.Node, $"is readmitted ({cause.ToText()}, {DateTimeOffset.FromUnixTimeMilliseconds(record.Time):u})"));
        }

        return warnings;
    }

    private static string TextOf(RemovalInfo removal) => removal.RemovedAt is { } date ? $"{removal.Cause.ToText()}, {date:u}" : removal.Cause.ToText();

    private static RemovalCause? CauseOf(AuditEntry record, Event departure) => departure switch
    {
        NetworkLeft { Cause: DepartureCause.Expired } => RemovalCause.Expired,
        NetworkLeft left when record.Actor == $"node:{left.Node}" => null,
        _ => RemovalCause.Kicked,
    };
}
