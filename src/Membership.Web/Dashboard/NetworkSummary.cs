using System.Runtime.InteropServices;
using Membership.Client;
using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A tag, or <c>*</c> for every member.</summary>
/// <param name="Tag">The tag.</param>
/// <param name="Members">The number of members that have it.</param>
/// <param name="Active">The number of those that the status filter counts as active.</param>
/// <param name="Connected">The number of those that can have peers. Unlike <paramref name="Active"/>, it includes members with an overdue lease.</param>
/// <param name="Sees">The tags of the members that this tag makes peers, or only <c>*</c> for all members.</param>
internal sealed record TagView(string Tag, int Members, int Active, int Connected, IReadOnlyList<string> Sees);

/// <summary>The counts behind the header, the filters and the rule matrix of a network.</summary>
internal sealed record NetworkSummary(
    NetworkView Network, IReadOnlyDictionary<string, int> Statuses, IReadOnlyList<TagView> Tags, int JoinKeys, int Requests, int Removals)
{
    // Every member can have a tag of its own. Beyond this many, the summary lists only the tags that the rules name.
    private const int CommonTagsMax = 200;

    public static NetworkSummary Of(MembershipState state, Viewer viewer, NetworkAnswer network)
    {
        var statuses = new int[ScannedMember.Statuses.Length];
        var counts = new Dictionary<string, (int Members, int Active, int Connected)>();
        foreach (var member in new MemberScan(state, network.Id).All())
        {
            Count(TagPair.Any, member);
            foreach (var tag in member.Tags) Count(tag, member);
            for (var at = 0; at < statuses.Length; at++)
            {
                if (member.HasStatus(ScannedMember.Statuses[at])) statuses[at]++;
            }
        }

        var common = counts.OrderByDescending(tag => tag.Value.Members).Take(CommonTagsMax).Select(tag => tag.Key);
        var inRules = network.PeerRules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second });
        var tags =
            from tag in common.Union(inRules).Order(StringComparer.Ordinal)
            let count = counts.GetValueOrDefault(tag)
            select new TagView(tag, count.Members, count.Active, count.Connected, network.PeerRules.SightOf([tag]).Tags);
        return new(
            NetworkView.Of(network, state.Limits),
            ScannedMember.Statuses.Zip(statuses).ToDictionary(),
            [.. tags],
            viewer.ListJoinKeys(network.Id).Answer?.Count ?? 0,
            viewer.ListJoinRequests(network.Id).Answer?.Count ?? 0,
            RemovalTable.Count(state, network.Id));

        void Count(string tag, ScannedMember member)
        {
            ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(counts, tag, out _);
            count.Members++;
            if (member.IsActive) count.Active++;
            if (member.Status == MemberStatus.Active) count.Connected++;
        }
    }
}
