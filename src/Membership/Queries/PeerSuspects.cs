using System.Collections.Immutable;
using Membership.Events;
using Membership.State;

namespace Membership.Queries;

/// <summary>Returns the events from a revision on, or null when some are gone. It may omit those that cannot concern the view.</summary>
internal delegate IEnumerable<AppliedEvent>? PeerEvents(ulong from);

/// <summary>A node that may have changed as a peer.</summary>
/// <param name="Node">The node.</param>
/// <param name="IsOfNetwork">True when an event of a selected network names the node. Otherwise the node may be a stranger.</param>
internal readonly record struct Suspect(NodeId Node, bool IsOfNetwork);

/// <summary>Finds the nodes that may have changed as peers. The results are equal for all views with one <see cref="PeerSight"/>, and ordered by id.</summary>
internal static class PeerSuspects
{
    /// <summary>Returns false when an event with these subjects cannot change a peer, or the node as a peer of others.</summary>
    public static bool MayConcern(this PeerView view, in EventSubjects subjects) => subjects.Network is { } network
        ? view.Networks.BinarySearch(network) >= 0
        : subjects.Node.IsNobody || subjects.Node == view.Selection.Node || view.NetworksWith(subjects.Node).Any();

    /// <summary>Returns the nodes that the events from a revision on name; null when any peer may have changed.</summary>
    public static Suspect[]? OfEvents(PeerView view, ulong from, PeerEvents readEvents)
    {
        if (from > view.State.Revision) return [];
        if (readEvents(from) is not { } events) return null;
        var found = new List<Suspect>();
        foreach (var (revision, _, _, _, _, happened) in events)
        {
            var subjects = happened.Subjects;
            if (revision > view.State.Revision || !PeerStream.Follows(happened) || !view.MayConcern(subjects)) continue;
            if (happened.PeerEffect == PeerEffect.Reset) return null;
            if (happened is ValueDeclared declared && view.Selection.Includes(declared.Declaration.Name)) return null;
            if (happened is ValueEvent value && !view.Shows(value.Scope, value.Name)) continue;
            foreach (var node in (ReadOnlySpan<NodeId>)[subjects.Node, subjects.Named, subjects.AlsoNamed])
            {
                if (!node.IsNobody && MayHaveSeen(view, node, happened)) found.Add(new(node, IsOfNetwork: subjects.Network is not null));
            }
        }

        return Merge(found);
    }

    /// <summary>Adds the members that have expired since a cursor. An expiry hides a member before an event reports its removal.</summary>
    /// <remarks>The clock of the cursor's replica may have been ahead of this one, so a hidden member can also return.</remarks>
    public static Suspect[] WithExpired(this Suspect[] named, PeerView view, in PeerCursor last)
    {
        var now = view.State.Tables.Ends;
        var (then, until) = (now with { Now = last.Now, FixedNow = last.FixedNow }, Math.Max(now.FixedNow, last.FixedNow) + 1);
        List<Suspect>? found = null;
        foreach (var network in view.Networks)
        {
            foreach (var (key, _) in now.MembersByNetwork.Between(new(network, 0, default), new(network, until, default))) Note(network, key.Node);
            if (last.Now == now.Now) continue;
            foreach (var id in view.State.Tables.FindUnindexed(network, Math.Max(now.Now, last.Now), until - 1)) Note(network, id);
        }

        return found is null ? named : Merge(found);

        void Note(NetworkId network, NodeId id)
        {
            if (then.IsExpired(network, id) == now.IsExpired(network, id) || !view.SeesTagsOf(id)) return;
            (found ??= [.. named]).Add(new(id, IsOfNetwork: false));
        }
    }

    /// <summary>Orders nodes by id, and names each of them once.</summary>
    public static Suspect[] Merge(List<Suspect> found)
    {
        found.Sort(static (one, other) => one.Node != other.Node ? one.Node.CompareTo(other.Node) : other.IsOfNetwork.CompareTo(one.IsOfNetwork));
        return [.. found.Where((suspect, i) => i == 0 || found[i - 1].Node != suspect.Node)];
    }

    // A stream must not name a node that it has never shown. Since the cursor, a member has had only its present tags and those that an event has ended.
    private static bool MayHaveSeen(PeerView view, NodeId node, Event happened)
    {
        if (happened.Subjects.Network is not { } network) return view.SeesTagsOf(node);
        var sight = view.SightIn(network);
        if (sight.IsAll) return true;
        if (sight == TagSight.None) return false;
        return happened switch
        {
            NetworkLeft left => Includes(left.OldTags),
            MemberKicked kicked => Includes(kicked.OldTags),
            MemberTagsChanged changed => Includes(changed.OldTags) || view.SeesTagsOf(node),
            _ => view.SeesTagsOf(node),
        };

        // An event has no tags if the network had no rules at that time.
        bool Includes(ImmutableArray<string>? tags) => tags is not { } known || sight.Includes(known);
    }
}
