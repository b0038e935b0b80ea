using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>
/// The facts about a node that determine what it sees of its peers. Nodes with equal sights have the same list, except that each lacks itself.
/// </summary>
/// <param name="Networks">The selected networks of the node.</param>
/// <param name="Seen">The members that the node sees in each of them; empty when it sees all.</param>
/// <param name="Managed">Those of them in which the node's role may show it further values.</param>
/// <param name="Values">The selected names of values.</param>
/// <param name="Colliding">The memberships that are left out because of their addresses.</param>
internal readonly record struct PeerSight(
    ImmutableArray<NetworkId> Networks, ImmutableArray<TagSight> Seen, ImmutableArray<NetworkId> Managed, ImmutableArray<string> Values,
    ImmutableArray<NumberKey> Colliding)
{
    public static PeerSight Of(PeerView view) => new(
        view.Networks,
        view.Sights,
        view.Selection.Names.IsEmpty ? [] : view.Networks.RemoveAll(network => view.OwnMember(network).Role < Role.Admin),
        view.Selection.Names,
        view.Colliding);

    public bool Equals(PeerSight other) =>
        Networks.AsSpan().SequenceEqual(other.Networks.AsSpan()) && Managed.AsSpan().SequenceEqual(other.Managed.AsSpan())
        && Seen.AsSpan().SequenceEqual(other.Seen.AsSpan()) && Values.AsSpan().SequenceEqual(other.Values.AsSpan())
        && Colliding.AsSpan().SequenceEqual(other.Colliding.AsSpan());

#pragma warning disable RS0030 // The hash only finds a cache of this process.
    public override int GetHashCode()
    {
        var hash = default(HashCode);
        foreach (var network in Networks) hash.Add(network);
        foreach (var name in Values) hash.Add(name);
        foreach (var sight in Seen)
        {
            foreach (var tag in sight.Tags) hash.Add(tag);
        }

        return HashCode.Combine(hash.ToHashCode(), Managed.Length, Colliding.Length, Colliding.FirstOrDefault());
    }
#pragma warning restore RS0030
}
