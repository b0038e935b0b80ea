using Membership.Replication.Transport;

namespace Membership.Replication.Maintenance;

/// <summary>Names the replicas that keep a change of the cluster from happening, each with its reason.</summary>
internal static class Obstacles
{
    /// <param name="replicas">The replicas that are in the way.</param>
    /// <param name="statuses">The answers of the replicas that have answered.</param>
    public static string Describe(IEnumerable<string> replicas, IReadOnlyList<PeerStatus> statuses) =>
        string.Join("; ", replicas.Order(StringComparer.Ordinal).Select(id => $"'{id}' {Reason(statuses.FirstOrDefault(status => status.ReplicaId == id))}"));

    private static string Reason(PeerStatus? status) => status switch
    {
        null => "does not respond to this replica, so check the link between them, start it, or remove it first",
        { IsClosed: true } => "is starting or stopping",
        { Fault: { } fault } => $"has stopped with {fault}, so repair it or remove it first",
        { IsVoter: false } => "has no vote, so remove it first and add it again",
        { HasDiverged: true } => "doubts its state",
        { HasClockSkew: true } => "has a wrong clock",
        { IsDiskPaused: true } => "waits for its disk",
        _ => "has not applied the last change of the cluster yet",
    };
}
