using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Membership.Events;
using Membership.Queries;
using Membership.State;

namespace Membership.Replication.Watch;

/// <summary>Finds the networks whose members are changed by an event that names no network.</summary>
/// <remarks>
/// A node's suspension affects the networks that the node belonged to at that moment. The list is attached to the event object instead of being part of its
/// content, because everybody may see the event, but not everybody may see those networks. Thread-safe.
/// </remarks>
internal static class AffectedNetworks
{
    private static readonly ConditionalWeakTable<NodeSuspensionSet, NetworkId[]> Attached = [];

    /// <summary>Returns true for an event that can change every network. A correction of cluster time can bring expired members back.</summary>
    public static bool AreAll(Event? happened) => happened is ClusterTimeCorrected;

    /// <summary>Returns the networks of a suspended or resumed node in ascending order; none for any other event.</summary>
    public static ReadOnlySpan<NetworkId> Of(Event? happened) => happened is NodeSuspensionSet set && Attached.TryGetValue(set, out var found) ? found : [];

    /// <summary>Returns true when the event affects this network without naming it.</summary>
    public static bool Include(Event? happened, NetworkId network) => AreAll(happened) || Of(happened).BinarySearch(network) >= 0;

    /// <summary>Returns the event as a watcher of this network receives it: with the network's id. Null stands for a watcher of all networks.</summary>
    public static AppliedEvent Name(AppliedEvent applied, NetworkId? watched) => applied.Event switch
    {
        _ when watched is null => applied,
        NodeSuspensionSet set => applied with { Event = set with { Watched = new(watched) } },
        ClusterTimeCorrected corrected => applied with { Event = corrected with { Watched = new(watched) } },
        _ => applied,
    };

    /// <summary>Attaches the networks to the events of the entry that the store has just applied.</summary>
    public static void Attach(ImmutableArray<AppliedEvent> events, MembershipStore store)
    {
        if (events.Any(static applied => applied.Event is NodeSuspensionSet)) Rewind(events, store.Read(events, FindCurrent));
    }

    /// <summary>Attaches the networks to the events that led to this state.</summary>
    public static void Attach(ImmutableArray<AppliedEvent> events, MembershipState state) => Rewind(events, FindCurrent(state, events));

    // A deleted network keeps its memberships until they are swept. Its watchers need only the deletion.
    private static Dictionary<NodeId, SortedSet<NetworkId>> FindCurrent(MembershipState state, ImmutableArray<AppliedEvent> events)
    {
        var admin = new Viewer(state, Actor.Admin());
        var nodes = events.Select(applied => applied.Event).OfType<NodeSuspensionSet>().Select(set => set.Node).Distinct();
        return nodes.ToDictionary(node => node, node => new SortedSet<NetworkId>(new CredentialRecords(state).NetworksOf(node).Where(admin.MaySee)));
    }

    // Undoes joins and departures, newest first, to get each node's memberships at the time of its event.
    private static void Rewind(ImmutableArray<AppliedEvent> events, Dictionary<NodeId, SortedSet<NetworkId>> networks)
    {
        for (var i = events.Length - 1; i >= 0; i--)
        {
            switch (events[i].Event)
            {
                case NodeSuspensionSet set:
                    Attached.AddOrUpdate(set, [.. networks[set.Node]]);
                    break;
                case NetworkCreated created:
                    networks.GetValueOrDefault(created.Creator)?.Remove(created.Network);
                    break;
                case NetworkJoined joined:
                    networks.GetValueOrDefault(joined.Node)?.Remove(joined.Network);
                    break;
                case NetworkLeft left:
                    networks.GetValueOrDefault(left.Node)?.Add(left.Network);
                    break;
                case MemberKicked kicked:
                    networks.GetValueOrDefault(kicked.Target)?.Add(kicked.Network);
                    break;
            }
        }
    }
}
