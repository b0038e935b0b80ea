using Membership.Protocol.Commands;

namespace Membership.Client;

/// <summary>Selects the events of a watch.</summary>
public sealed record WatchFilter
{
    /// <summary>Only events of this network; null for all networks.</summary>
    /// <remarks>
    /// This also selects <c>node.suspension_set</c> for a node that was a member at the time, and <c>cluster.time_corrected</c>. Both are delivered with this
    /// network's id, like all other events.
    /// </remarks>
    public NetworkId? Network { get; init; }

    /// <summary>Only events that name this node; null for all nodes.</summary>
    public NodeId? Node { get; init; }

    /// <summary>
    /// Only events with one of these actions, such as <c>network.joined</c>; empty for all actions except <c>request.recorded</c>.
    /// A <see cref="PresentState"/> ignores this filter.
    /// </summary>
    public IReadOnlyList<string> Actions { get; init => field = value ?? []; } = [];

    /// <summary>
    /// Whether a <see cref="PresentState"/> contains values: those of <see cref="Network"/> and its members, those of <see cref="Node"/>, or else all values,
    /// which only admins may list. Default false. The events of values do not depend on this setting.
    /// </summary>
    public bool WithValues { get; init; }

    /// <summary>The maximum number of events on a page, 1 to 1000; default 1000.</summary>
    public int Max { get; init; } = 1000;

    /// <summary>The time that a replica waits for an event before it sends an empty page, up to 30 s; default 30 s.</summary>
    public TimeSpan Wait { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The cluster that the first revision comes from: <see cref="WatchItem.Cluster"/> of the last item of an earlier watch. If it is not the current cluster,
    /// the watch begins with the <see cref="PresentState"/>. An ordinary restore is detected without it. Null (default) for the current cluster.
    /// </summary>
    public string? HistoryOf { get; init; }

    internal Call<WatchPage> ToCall(ulong fromRevision, bool isFollowed = false) => HistoryCommands.Watch.With(
        new(fromRevision, Network, Node, [.. Actions], Max, int.CreateSaturating(Wait.TotalMilliseconds)) { HistoryOf = HistoryOf, IsFollowed = isFollowed });
}
