using System.Globalization;
using Membership;
using Membership.Audit;

namespace PilotFront.Old;

/// <summary>Keeps the kinds of changes that the front does not copy, for each network and node. A return to the old registry would undo them.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ClusterOnlyChanges(FrontStore store)
{
    private const string Registry = "registry";

    // The front copies these changes, or they mean nothing to the old registry. Each other action counts, so a new one is never missed.
    private static readonly HashSet<string> Unaffected =
    [
        "node.registered", "node.key_rotated", "identity.external_id_set", "task_exec.changed", "network.renamed", "network.enterprise_changed",
        "network.joined", "network.left", "network.owner_changed", "network.ownership_transferred", "member.kicked", "member.promoted", "member.demoted",
        "signing_key.rotated", "cluster.time_corrected",
    ];

    /// <summary>One line for each subject, with the actions of its changes.</summary>
    public IReadOnlyList<string> All => store.Read(state => state.ClusterOnly.Select(changes => $"{changes.Key}: {string.Join(", ", changes.Value)}").ToList());

    /// <summary>Returns the ids of the subjects of one kind, <c>network</c> or <c>node</c>, that have had one of these actions.</summary>
    public List<uint> Find(string kind, string[] actions) => store.Read(state => state.ClusterOnly
        .Where(changes => changes.Key.StartsWith(kind, StringComparison.Ordinal) && changes.Value.Intersect(actions).Any())
        .Select(changes => uint.Parse(changes.Key.AsSpan(kind.Length + 1), CultureInfo.InvariantCulture)).ToList());

    /// <summary>Records a change of the cluster, unless the front copies it.</summary>
    public void Add(AuditEntry change)
    {
        if (Unaffected.Contains(change.Action)) return;
        var subject = change.Attributes.TryGetValue("network_id", out var network) ? $"network {network}"
            : change.Attributes.TryGetValue("node_id", out var node) ? $"node {node}"
            : Registry;
        if (change.Action is not ("network.deleted" or "node.deregistered")) Add(subject, change.Action);
        else if (store.Read(state => state.ClusterOnly.ContainsKey(subject))) store.Change(state => state.ClusterOnly.Remove(subject));
    }

    /// <summary>Records that the front has missed changes.</summary>
    public void AddGap() => Add(Registry, "changes that the audit trail no longer has");

    /// <summary>Records that the old registry knows a former key beside the present one. Only the front refuses the former key.</summary>
    public void AddFormerKey(NodeId node) => Add($"node {node.Value}", "a former key would be accepted again");

    private void Add(string subject, string change)
    {
        if (store.Read(state => state.ClusterOnly.GetValueOrDefault(subject)?.Contains(change)) is true) return;
        store.Change(state => state.ClusterOnly[subject] = [.. state.ClusterOnly.GetValueOrDefault(subject) ?? [], change]);
    }
}
