using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Membership.Audit;
using Membership.Queries;
using Membership.Replication;
using Membership.State;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Membership.Web.Dashboard;

/// <summary>
/// Answers the queries of the dashboard. Lists are paged. The results come from this replica's state, which may be slightly older than the leader's.
/// They contain only data that an admin may see, and never a token or its stored hash.
/// </summary>
internal sealed class DashboardQueries(Lazy<MembershipReplica> replica, TimeProvider time, TokenLabels tokens)
{
    private const int PageDefault = 50;
    private const int PageMax = 200;

    // The largest number of networks that one request reads. The answer contains the position to continue from.
    private const int NetworksReadMax = 4096;

    // Scans of a whole network run one at a time, so any number of open dashboards occupies at most one thread with them.
    private readonly TaskScheduler _scans = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;

    // Pages from an index have a queue of their own, so that they never wait for a scan.
    private readonly TaskScheduler _lookups = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
    private readonly AddressConflicts _conflicts = new(time);

    public void Map(RouteGroupBuilder group)
    {
        group.MapGet("/api/networks", ListNetworks);
        group.MapGet("/api/networks/{id:int}", GetNetwork);
        group.MapGet("/api/networks/{id:int}/members", ListMembers);
        group.MapGet("/api/networks/{id:int}/joins", ListJoins);
        group.MapGet("/api/networks/{id:int}/summary", SummarizeAsync);
        group.MapGet("/api/networks/{id:int}/member-table", ReadMemberTableAsync);
        group.MapGet("/api/networks/{id:int}/removals", ReadRemovalsAsync);
        group.MapGet("/api/nodes", FindNodes);
        group.MapGet("/api/address-conflicts", ListConflictsAsync);
        group.MapGet("/api/invites", ListInvites);
        group.MapGet("/api/audit", ListAudit);
    }

    private IResult ListNetworks(string? search, ushort? after, int? limit) => Read((viewer, state) =>
    {
        var (wanted, max) = (search?.Trim() ?? "", Clamp(limit));
        var found = new List<NetworkView>();
        var waiting = state.WaitingMembers().CountBy(static member => member.Network).ToDictionary();
        var page = viewer.ListNetworks(NetworksReadMax, after is { } last ? new NetworkId(last) : null);
        foreach (var network in page.Items)
        {
            if (!Matches(network, wanted)) continue;
            if (found.Count == max) return Json(DashboardJson.Default.Networks, new(found, found[^1].Id));
            found.Add(NetworkView.Of(network, state.Limits) with { Waiting = waiting.GetValueOrDefault(network.Id) });
        }

        return Json(DashboardJson.Default.Networks, new(found, page.Next?.Value));
    });

    private IResult GetNetwork(int id) => Read((viewer, state) =>
    {
        return FindNetwork(viewer, id) is { } answer
            ? Json(DashboardJson.Default.NetworkView, NetworkView.Of(answer, state.Limits))
            : Results.NotFound();
    });

    private IResult ListMembers(int id, uint? node, string? after, int? limit) => Read((viewer, state) =>
    {
        if (ToId(id) is not { } network) return Results.NotFound();
        if (node is { } wanted)
        {
            var one = viewer.GetMember(network, new(wanted));
            return Json(DashboardJson.Default.Members, new(one.IsOk ? [MemberView.Of(one.Answer!, state)] : [], null));
        }

        if (viewer.ListNodes(network, Clamp(limit), ReadCursor(after)).Answer is not { } page) return Results.NotFound();
        return Json(DashboardJson.Default.Members, new(page.Items.Select(member => MemberView.Of(member, state)), WriteCursor(page.Next)));
    });

    private IResult ListJoins(int id) => Read((viewer, state) =>
    {
        if (ToId(id) is not { } network || viewer.ListJoinKeys(network).Answer is not { } keys) return Results.NotFound();
        var requests = viewer.ListJoinRequests(network).Answer!.Select(request => JoinRequestView.Of(request, new(state)));
        return Json(DashboardJson.Default.JoinsView, new(keys.Select(key => JoinKeyView.Of(network, key, state)), requests));
    });

    private Task<IResult> SummarizeAsync(int id, CancellationToken token) => ScanAsync(id, DashboardJson.Default.NetworkSummary, NetworkSummary.Of, token);

    private Task<IResult> ReadMemberTableAsync(
        int id, string? search, string? tag, string? status, uint? unseenFor, string? sort, bool? descending, int? offset, uint? peersOf, string? anchor,
        int? anchorIndex, CancellationToken token)
    {
        var query = new MemberQuery(search, tag, status, sort, descending, offset, peersOf)
        {
            UnseenSince = Now - (unseenFor * 1000L),
            Anchor = anchor,
            AnchorIndex = anchorIndex ?? 0,
        };
        var isQuick = Read((viewer, state) => FindNetwork(viewer, id) is { } network && new MemberTable(state, viewer, network, query).IsQuick);
        return QueueAsync(isQuick ? _lookups : _scans, ReadPage, token);

        IResult ReadPage(Viewer viewer, MembershipState state) => FindNetwork(viewer, id) is { } network
            ? Json(DashboardJson.Default.MemberTableView, new MemberTable(state, viewer, network, query).Read())
            : Results.NotFound();
    }

    private Task<IResult> ReadRemovalsAsync(int id, string? search, int? offset, CancellationToken token) =>
        ScanAsync(id, DashboardJson.Default.Removals, (state, viewer, network) => RemovalTable.Read(state, viewer, network.Id, new(search), offset), token);

    private Task<IResult> ListConflictsAsync(CancellationToken token) =>
        QueueAsync(_scans, (viewer, state) => Json(DashboardJson.Default.Conflicts, _conflicts.Read(viewer, state)), token);

    private Task<IResult> ScanAsync<T>(int id, JsonTypeInfo<T> type, Func<MembershipState, Viewer, NetworkAnswer, T> read, CancellationToken token) =>
        QueueAsync(_scans, (viewer, state) => FindNetwork(viewer, id) is { } network ? Json(type, read(state, viewer, network)) : Results.NotFound(), token);

    private Task<IResult> QueueAsync(TaskScheduler queue, Func<Viewer, MembershipState, IResult> query, CancellationToken token) =>
        Task.Factory.StartNew(() => Read(query), token, TaskCreationOptions.RunContinuationsAsynchronously, queue);

    private IResult FindNodes(string? search, ulong? network) => Read((viewer, state) =>
    {
        var within = network is <= ushort.MaxValue ? new((ushort)network) : NetworkId.Backbone;
        return Json(DashboardJson.Default.FoundNodes, new NodeFinder(state, viewer, Now).Find(new(search), within));
    });

    private IResult ListInvites(ushort? network, string? after, int? limit) => Read((viewer, state) =>
    {
        var invites = new List<InviteView>();
        var (max, cursor) = (Clamp(limit), InviteCursor.Read(after));
        InviteCursor? next = null;
        foreach (var id in network is { } one ? [one] : NetworksFrom(viewer, cursor, out next))
        {
            var behind = cursor?.Network == id ? cursor?.Target : null;
            var page = viewer.ListInvites(new(id), max - invites.Count, behind is { } target ? new NodeId(target) : null).Answer;
            if (page is not { Items.IsEmpty: false } || viewer.GetNetwork(new(id)).Answer is not { } to) continue;
            invites.AddRange(page.Items.Select(invite => InviteView.Of(to, invite, state, Now)));
            if (invites.Count < max) continue;
            next = page.Next is { } cut ? new(id, cut.Value) : network is null ? new(id, null) : null;
            break;
        }

        return Json(DashboardJson.Default.Invites, new(invites, next?.ToString()));
    });

    // Returns a limited number of networks, starting at the cursor.
    private static List<ushort> NetworksFrom(Viewer viewer, InviteCursor? cursor, out InviteCursor? next)
    {
        List<ushort> ids = cursor is { Target: not null } within ? [within.Network] : [];
        var page = viewer.ListNetworks(NetworksReadMax, cursor is { } last ? new NetworkId(last.Network) : null);
        ids.AddRange(page.Items.Select(network => network.Id.Value));
        next = page.Next is { } cut ? new(cut.Value, null) : null;
        return ids;
    }

    private IResult ListAudit(
        ulong? network, ulong? node, string? action, string? actor, ulong? revision, long? since, long? until, ulong? before,
        int? limit) => Read((viewer, state) =>
    {
        if (network > ushort.MaxValue || node > uint.MaxValue) return Json(DashboardJson.Default.Audit, new([], null));
        var filter = new AuditFilter { Node = node is { } about ? new NodeId((uint)about) : null };
        var removed = new Lazy<HashSet<ulong>>(() => [.. RemovalTable.NodesOf(state, new((ushort)network!)).Select(static id => id.Value)]);
        var (what, who) = (action?.Trim() ?? "", actor?.Trim() ?? "");

        // A deregistration names no network, but it belongs to those whose removals list the node.
        bool IsOfNetwork(AuditEntry entry) => entry.Action == "node.deregistered"
            ? removed.Value.Contains((ulong)entry.Attributes["node_id"])
            : entry.Attributes.GetValueOrDefault("network_id") as ulong? == network;

        bool Selects(AuditEntry entry) =>
            (network is null || IsOfNetwork(entry))
            && entry.Action.Contains(what, StringComparison.OrdinalIgnoreCase)
            && (who.Length == 0 || entry.Actor == who || entry.Actor.StartsWith($"{who}:", StringComparison.Ordinal))
            && (revision is null || entry.Revision == revision)
            && (since is null || entry.Time >= since)
            && (until is null || entry.Time < until);

        // The query fails for node 0, which has no records.
        var labels = tokens.Read();
        return viewer.GetLatestAudit(filter, Clamp(limit), before, Selects).Answer is { } page
            ? Json(DashboardJson.Default.Audit, new(page.Items.Select(entry => EventView.Of(entry).With(new(state), labels)), page.Next))
            : Json(DashboardJson.Default.Audit, new([], null));
    });

    // Serializes at once, because a view may contain lazy sequences over the borrowed state.
    private static IResult Json<T>(JsonTypeInfo<T> type, T answer) =>
        Results.Text(JsonSerializer.SerializeToUtf8Bytes(answer, type), "application/json; charset=utf-8");

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    // An open dashboard polls, so pinning the state would slow down all writes.
    private T Read<T>(Func<Viewer, MembershipState, T> query) => replica.Value.Read(Now, (borrowed, now) =>
    {
        var state = borrowed.AsOf(now);
        return query(new(state, Actor.Admin()), state);
    });

    private static bool Matches(NetworkAnswer network, string wanted) =>
        wanted.Length == 0
        || network.Name.Contains(wanted, StringComparison.OrdinalIgnoreCase)
        || network.Id.Value.ToString(CultureInfo.InvariantCulture) == wanted.TrimStart('#');

    private static int Clamp(int? limit) => Math.Clamp(limit ?? PageDefault, 1, PageMax);

    private static NetworkAnswer? FindNetwork(Viewer viewer, int id) => ToId(id) is { } network ? viewer.GetNetwork(network).Answer : null;

    private static NetworkId? ToId(int id) => id is >= 0 and <= ushort.MaxValue ? new NetworkId((ushort)id) : null;

    // A cursor for the backbone is a node id. A cursor for any other network is a revision at which a member joined.
    private static MemberCursor? ReadCursor(string? text)
    {
        if (text is not { Length: > 1 } || !ulong.TryParse(text.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var value)) return null;
        return text[0] == 'n' ? new(new((uint)value)) : new(NodeId.Nobody, value);
    }

    private static string? WriteCursor(MemberCursor? cursor) => cursor switch
    {
        null => null,
        { Node.IsNobody: true } by => string.Create(CultureInfo.InvariantCulture, $"r{by.JoinRevision}"),
        { } by => string.Create(CultureInfo.InvariantCulture, $"n{by.Node.Value}"),
    };
}
