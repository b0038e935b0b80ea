using Membership.Client;
using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>Selects a page of the member table. <paramref name="PeersOf"/> restricts the table to one member's peers.</summary>
internal sealed record MemberQuery(string? Search, string? Tag, string? Status, string? Sort, bool? Descending, int? Offset, uint? PeersOf)
{
    /// <summary>Selects the members that have not been seen since this time, in Unix ms.</summary>
    public long? UnseenSince { get; init; }

    /// <summary>In a live update, the <see cref="MemberRow.Position"/> of the first visible row, which the page then follows.</summary>
    public string? Anchor { get; init; }

    /// <summary>The index of that row on its page.</summary>
    public int AnchorIndex { get; init; }
}

/// <summary>Applies the search and the filters of the member table, through an index where there is one.</summary>
internal sealed class MemberFilter(MembershipState state, Viewer viewer, NetworkAnswer network, MemberQuery query)
{
    // In a larger network, a whole name finds only its member. The names that contain it would take a scan.
    private const int ScannedForNameMax = 20_000;

    private readonly MemberScan _scan = new(state, network.Id);
    private readonly AllocatedNumbers _numbers = new(state, network.Id);
    private readonly NodeSearch _search = new(query.Search);

    public bool HasSearch => !_search.IsEmpty;

    public bool SelectsAll => !HasSearch && query is { Tag: null or "", Status: null or "", UnseenSince: null };

    public bool IsIndexed => LookUp() is not null || _scan.CandidatesFor(query.Status) is not null;

    public IEnumerable<ScannedMember> Select()
    {
        var members = LookUp() ?? Search(_scan.CandidatesFor(query.Status) ?? _scan.All());
        if (query.Tag is { Length: > 0 } tag) members = members.Where(member => member.Tags.Contains(tag));
        if (query.Status is { Length: > 0 } status) members = members.Where(member => member.HasStatus(status));
        if (query.UnseenSince is { } since) members = members.Where(member => state.IsUnseenSince(member.Node, since));
        return members;
    }

    private IEnumerable<ScannedMember>? LookUp()
    {
        if (_search.IsExact) return _scan.FindAll(_search.LookUp(viewer, network.Id));
        if (!HasSearch || network.Members <= ScannedForNameMax) return null;
        return _search.LookUp(viewer, network.Id).ToList() is [_, ..] named ? _scan.FindAll(named) : null;
    }

    private IEnumerable<ScannedMember> Search(IEnumerable<ScannedMember> members) => HasSearch ? members.Where(Matches) : members;

    private bool Matches(ScannedMember member)
    {
        if (HasName(member.Node) || _search.MatchesExternalId(state.Tables.Nodes.Get(member.Node).ExternalId)) return true;
        if (member.Status == MemberStatus.Waiting && _search.IsPartOf(state.Tables.Machines.Claims.GetValueOrDefault(member.Node))) return true;
        foreach (var tag in member.Tags)
        {
            if (_search.IsPartOf(tag)) return true;
        }

        return _search.Number is { } number && HasNumber(member.Node, number.Name, number.Value);
    }

    private bool HasName(NodeId node)
    {
        if (!network.Id.IsBackbone) return _search.IsPartOf(Names.Find(state.Tables, network.Id, node)?.Name);
        var (from, to) = Ranges.OfNode(node);
        foreach (var (member, name) in state.Tables.Machines.Names.Between(from, to))
        {
            if (_search.IsPartOf(name) && state.Tables.IsLive(member)) return true;
        }

        return false;
    }

    private bool HasNumber(NodeId node, string name, uint number) => _numbers.Of(node).Exists(held => held.Name == name && held.Number == number);
}
