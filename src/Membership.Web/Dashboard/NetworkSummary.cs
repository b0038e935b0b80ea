using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A tag, or <c>*</c> for every member.</summary>
/// <param name="Tag">The tag.</param>
/// <param name="Members">The number of members that have it.</param>
/// <param name="Active">The number of those that are not suspended.</param>
/// <param name="Sees">The tags of the members that this tag makes peers, or only <c>*</c> for all members.</param>
internal sealed record TagView(string Tag, int Members, int Active, IReadOnlyList<string> Sees);

/// <summary>The counts behind the header, the filters and the rule matrix of a network.</summary>
internal sealed record NetworkSummary(
    NetworkView Network, IReadOnlyDictionary<string, int> Statuses, IReadOnlyList<TagView> Tags, int JoinKeys, int Requests, int Removals)
{
    // Every member can have a tag of its own. Beyond this many, the summary lists only the tags that the rules name.
    private const int CommonTagsMax = 200;

    public static NetworkSummary Of(MembershipState state, Viewer viewer, NetworkAnswer network)
    {
        var statuses = ScannedMember.Statuses.ToDictionary(status => status, _ => 0);
        var counts = new Dictionary<string, (int Members, int Active)>();
        foreach (var member in new MemberScan(state, network.Id).All())
        {
            Count(TagPair.Any, member);
            foreach (var tag in member.Tags) Count(tag, member);
            foreach (var status in ScannedMember.Statuses)
            {
                if (member.HasStatus(status)) statuses[status]++;
            }
        }

        var common = counts.OrderByDescending(tag => tag.Value.Members).Take(CommonTagsMax).Select(tag => tag.Key);
        var inRules = network.PeerRules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second });
        var tags =
            from tag in common.Union(inRules).Order(StringComparer.Ordinal)
            let count = counts.GetValueOrDefault(tag)
            select new TagView(tag, count.Members, count.Active, network.PeerRules.SightOf([tag]).Tags);
        return new(
            NetworkView.Of(network, state.Limits),
            statuses,
            [.. tags],
            viewer.ListJoinKeys(network.Id).Answer?.Count ?? 0,
            viewer.ListJoinRequests(network.Id).Answer?.Count ?? 0,
            RemovalTable.Count(state, network.Id));

        void Count(string tag, ScannedMember member)
        {
            var (members, active) = counts.GetValueOrDefault(tag);
            counts[tag] = (members + 1, member.IsSuspended ? active : active + 1);
        }
    }
}
