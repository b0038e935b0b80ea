using Membership.Audit;
using Membership.Events;

namespace Membership.Client;

/// <summary>Explains why and when the nodes that a change admits had to leave the network.</summary>
internal static class Readmissions
{
    /// <summary>Returns the cause and date for each node that has a removal, or whose last departure in the audit trail was not its own decision.</summary>
    /// <remarks>A machine without a join key gets no removal before state version 14.</remarks>
    public static async Task<Dictionary<NodeId, Readmission>> ReadAsync(
        OptionalReads reads, NetworkId network, IEnumerable<NodeInfo> joining, IReadOnlyDictionary<PublicKey, RemovalInfo> removals)
    {
        Dictionary<NodeId, Readmission> found = [];
        Dictionary<PublicKey, NodeId> others = [];
        foreach (var node in joining)
        {
            if (removals.TryGetValue(node.PublicKey, out var removal)) found[node.Node] = new(removal.Cause, removal.RemovedAt, HasRemoval: true);
            else others[node.PublicKey] = node.Node;
        }

        if (others.Count == 0) return found;
        HashSet<NodeId> nodes = [.. others.Values];
        var kicks = await reads.AuditAsync(network, "member.kicked", nodes).ConfigureAwait(false) ?? [];
        var leaves = await reads.AuditAsync(network, "network.left", nodes).ConfigureAwait(false) ?? [];
        var lifts = kicks.Count + leaves.Count == 0 ? [] : await reads.AuditAsync(network, "removal.lifted", nodes: null).ConfigureAwait(false) ?? [];
        foreach (var pair in lifts.Select(one => ((RemovalLifted)one.Event).PublicKey).Where(pair => !others.ContainsKey(pair)))
            others[pair] = (await reads.HolderAsync(pair).ConfigureAwait(false))?.Node ?? NodeId.Nobody;
        var latest = kicks.Concat(leaves).Concat(lifts).OrderByDescending(one => one.Record.Number).DistinctBy(one => NodeOf(one.Event));
        foreach (var (record, last) in latest.Reverse())
        {
            if (CauseOf(record, last) is { } cause) found[NodeOf(last)] = new(cause, DateTimeOffset.FromUnixTimeMilliseconds(record.Time), HasRemoval: false);
        }

        return found;

        NodeId NodeOf(Event one) => one is RemovalLifted lift ? others.GetValueOrDefault(lift.PublicKey) : one.Subjects.Node;
    }

    private static RemovalCause? CauseOf(AuditEntry record, Event departure) => departure switch
    {
        RemovalLifted => null,
        NetworkLeft { Cause: DepartureCause.Expired } => RemovalCause.Expired,
        NetworkLeft left when record.Actor == $"node:{left.Node}" => null,
        _ => RemovalCause.Kicked,
    };
}

/// <summary>The last departure of a node that a change would admit again.</summary>
internal sealed record Readmission(RemovalCause Cause, DateTimeOffset? At, bool HasRemoval)
{
    /// <summary>True when admitting the node would undo a decision. A suspended node returns suspended, and one that has left may return.</summary>
    public bool UndoesDecision => Cause is not (RemovalCause.Left or RemovalCause.Suspended);

    public override string ToString() => At is { } date ? $"{Cause.ToText()}, {date:u}" : Cause.ToText();
}
