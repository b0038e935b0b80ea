using System.Collections.Immutable;
using Membership.Events;
using Membership.State;

namespace Membership.Queries;

/// <summary>Returns the events from a revision on, or null when some are gone. It may omit those that cannot concern the view.</summary>
internal delegate IEnumerable<AppliedEvent>? PeerEvents(ulong from);

/// <summary>A node that may have changed as a peer.</summary>
/// <param name="Node">The node.</param>
/// <param name="IsOfNetwork">True when an event of a selected network names the node. Otherwise the node may be a stranger.</param>
/// <param name="IsLoss">True when it may have lost a membership, its key or its address, even if it is still a peer.</param>
internal readonly record struct Suspect(NodeId Node, bool IsOfNetwork, bool IsLoss = false)
{
    /// <summary>True when only its values may have changed, so that a consumer has it if it is a peer.</summary>
    public bool IsKnown { get; init; }

    public Suspect Merge(Suspect other) => new(Node, IsOfNetwork || other.IsOfNetwork, IsLoss || other.IsLoss) { IsKnown = IsKnown && other.IsKnown };
}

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
        List<ValueRemoved>? hidden = null;
        List<string>? redeclared = null;
        foreach (var (revision, _, _, _, _, happened) in events)
        {
            if (revision > view.State.Revision || !PeerStream.Follows(happened) || !view.MayConcern(happened.Subjects)) continue;
            switch (happened)
            {
                case { PeerEffect: PeerEffect.Reset }:
                    return null;
                case ValueDeclared { Declaration: var rules } declared when ReachOf(view, declared.Former) != ReachOf(view, rules):
                    // No event names a peer that has lost a quiet value since.
                    if (rules.Quiet) return null;
                    (redeclared ??= []).Add(rules.Name);
                    break;
                case ValueEvent value when !view.Shows(value.Scope, value.Name):
                    if (value is ValueRemoved removed) (hidden ??= []).Add(removed);
                    break;
                default:
                    AddNamed(found, view, happened);
                    break;
            }
        }

        if (redeclared is null) return Merge(found);
        foreach (var removed in hidden?.Where(one => redeclared.Contains(one.Name)) ?? []) AddNamed(found, view, removed);
        redeclared.RemoveAll(name => !view.State.Tables.Values.Names.ContainsKey(new(name)));
        if (redeclared is not []) found.AddRange(WithValue(view, key => redeclared.Contains(key.Name)));
        return Merge(found);
    }

    /// <summary>Returns the peers that have a matching value, as a node or as a member of a selected network.</summary>
    public static IEnumerable<Suspect> WithValue(PeerView view, Func<ValueKey, bool> matches)
    {
        List<Suspect> found = [];
        foreach (var network in view.Networks)
        {
            var (from, to) = Ranges.ByJoin(network);
            foreach (var (_, id) in view.State.Tables.MembersByJoin.Between(from, to))
            {
                if (view.Sees(network, id) && (Has(Scope.Of(id)) || Has(Scope.Of(network, id)))) found.Add(new(id, IsOfNetwork: true));
            }
        }

        return found;

        bool Has(Scope scope)
        {
            var (from, to) = ValueKey.RangeOf(scope);
            foreach (var (key, _) in view.State.Tables.Values.Rows.Between(from, to))
            {
                if (matches(key)) return true;
            }

            return false;
        }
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
            (found ??= [.. named]).Add(new(id, IsOfNetwork: false, IsLoss: true));
        }
    }

    /// <summary>Orders nodes by id, and names each of them once.</summary>
    public static Suspect[] Merge(List<Suspect> found)
    {
        found.Sort(static (one, other) => one.Node.CompareTo(other.Node));
        var count = 0;
        for (var i = 0; i < found.Count; i++)
        {
            var next = found[i];
            if (count == 0 || found[count - 1].Node != next.Node) found[count++] = next;
            else found[count - 1] = found[count - 1].Merge(next);
        }

        return [.. found[..count]];
    }

    // Returns the readers that a declaration shows a value to, as far as that matters to the view.
    private static ValueAccess ReachOf(PeerView view, ValueDeclaration? rules) => rules switch
    {
        null or { Quiet: true } => ValueAccess.Admins,
        _ when !view.Selection.Includes(rules.Name) => ValueAccess.Admins,
        { Readers: ValueAccess.Peers or ValueAccess.Viewers } => ValueAccess.Peers,
        _ => view.Networks.Any(network => view.OwnMember(network).Role >= Role.Admin) ? rules.Readers : ValueAccess.Admins,
    };

    private static void AddNamed(List<Suspect> found, PeerView view, Event happened)
    {
        var subjects = happened.Subjects;
        foreach (var node in (ReadOnlySpan<NodeId>)[subjects.Node, subjects.Named, subjects.AlsoNamed])
        {
            if (node.IsNobody || !MayHaveSeen(view, node, happened)) continue;
            found.Add(new(node, IsOfNetwork: subjects.Network is not null, IsLoss(view, happened)) { IsKnown = happened is ValueEvent });
        }
    }

    private static bool IsLoss(PeerView view, Event happened) => happened switch
    {
        NodeKeyRotated or NetworkLeft or MemberKicked or MemberSuspensionSet { Suspended: true } => true,
        MemberTagsChanged changed => !view.Sees(changed.Network, changed.Target),
        ValueEvent value => value.Name == view.Plan?.ValueName,
        _ => false,
    };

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
