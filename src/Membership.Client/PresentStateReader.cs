using System.Collections.Immutable;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;

namespace Membership.Client;

/// <summary>Reads the present state for a watch. This takes several queries, but the whole result is the state at one revision.</summary>
/// <remarks>
/// <para>
/// A replica keeps one state for all queries of a reader, so the first attempt succeeds. A replica of an older release answers each query from its present
/// state. The procedure in the next paragraph is necessary only for such a replica.
/// </para>
/// <para>
/// Each network is a part that is read separately. A part is valid between two of its events: the last event before the read and the next event. The reader
/// also reads these events. If all parts are valid at one revision, the reader returns the state at that revision. Otherwise, some parts changed before the
/// last part was read. The reader then reads these parts again. If networks change faster than they can be read, the reader continues until the caller cancels
/// it.
/// </para>
/// </remarks>
internal sealed class PresentStateReader(MembershipClient client, WatchFilter filter, Func<ulong, CancellationToken, Task<WatchPage>> poll)
{
    /// <summary>The time that a replica waits for further events.</summary>
    public static readonly TimeSpan ChangesWait = TimeSpan.FromMilliseconds(200);

    // The number of networks to read in parallel. A replica limits the number of queries that it answers in parallel for one connection.
    private const int ParallelReads = 16;

    private readonly SortedDictionary<NetworkId, PresentPart> _parts = [];
    private readonly Lock _sync = new();
    private EventTimes _times = new(0);
    private PresentPart? _inbox;
    private ImmutableArray<StoredValue> _values = [];
    private QueryOptions _fresh = new();
    private ulong _newest;

    /// <summary>Reads until all parts are valid at one revision.</summary>
    public async Task<PresentState> ReadAsync(ulong oldest, CancellationToken cancel)
    {
        IReadOnlyCollection<NetworkId>? missing = null;
        while (true)
        {
            try
            {
                missing ??= await BeginAsync(oldest, cancel).ConfigureAwait(false);
                if (!await TryReadAsync(missing, cancel).ConfigureAwait(false)) missing = null;
            }
            catch (MembershipRequestException e) when (e.Field == Field.AtRevision.Name)
            {
                // The replica no longer keeps the state for this reader, or the answer is from another replica, which never had this state. So start again.
                missing = null;
            }

            if (missing is null) continue;
            var all = _parts.Values.Append(_inbox!).ToList();
            var since = all.Max(_times.UnchangedSince);
            var changed = _parts.Where(part => _times.ChangedBy(part.Value, since)).Select(part => part.Key);
            missing = [.. changed.Concat(_times.Networks.Where(id => !_parts.ContainsKey(id)))];
            if (_times.ChangedBy(_inbox!, since)) _inbox = null;
            else if (missing.Count == 0) return Build(oldest, Math.Min(all.Min(_times.NextChange) - 1, _newest));
        }
    }

    private PresentState Build(ulong oldest, ulong revision) => new(
        oldest,
        revision,
        [.. _parts.Values.Select(part => part.Content).OfType<PresentNetwork>().Where(content => filter.Node is null || !content.Members.IsEmpty)],
        _inbox!.Inbox)
    {
        NextRevision = revision + 1,
        Values = _values,
    };

    /// <summary>Starts from the beginning, and returns the networks to read.</summary>
    private async Task<IReadOnlyCollection<NetworkId>> BeginAsync(ulong oldest, CancellationToken cancel)
    {
        // The watch continues with the available events, so the state must include all changes before the oldest of them.
        _fresh = new() { AtRevision = 0, MinRevision = oldest - 1 };
        _parts.Clear();
        _inbox = null;
        _newest = 0;
        var listed = (await ReadAllAsync(page => client.ListNetworksAsync(page, cancel)).ConfigureAwait(false))!;
        _times = new(listed.Oldest);
        if (filter.Network is { } network) return [network];
        var known = filter.Node is { } node ? await client.GetNodeAsync(node, _fresh, cancel).ConfigureAwait(false) : null;

        // Peer rules can hide the record of a node. The lists of members still show its networks.
        if (known is null or { Code: Code.NotAuthorized }) return [.. listed.Items.Select(info => info.Network).Where(id => !id.IsBackbone)];
        return known.Code == Code.NodeNotFound ? [] : [.. known.Require().Networks];
    }

    /// <summary>Reads networks, and the events since the start. Returns false when the replica no longer has these events.</summary>
    private async Task<bool> TryReadAsync(IReadOnlyCollection<NetworkId> networks, CancellationToken cancel)
    {
        foreach (var some in networks.Chunk(ParallelReads))
        {
            foreach (var (id, part) in await Task.WhenAll(some.Select(async id => (id, await ReadNetworkAsync(id, cancel).ConfigureAwait(false)))).ConfigureAwait(false)) _parts[id] = part;
            if (!await TryCatchUpAsync(cancel).ConfigureAwait(false)) return false;
        }

        _inbox ??= await ReadInboxAsync(cancel).ConfigureAwait(false);
        if (filter.WithValues) _values = await ReadValuesAsync(cancel).ConfigureAwait(false);

        // The refusal of a query contains no revision. So this additional query reads a revision, which is not older than the refusal.
        RevisionOf(await client.ListNetworksAsync(new() { Limit = 1, AtRevision = _fresh.AtRevision }, cancel).ConfigureAwait(false));
        return await TryCatchUpAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Reads the events up to the newest revision in an answer so far. Returns false when the replica no longer has these events.</summary>
    private async Task<bool> TryCatchUpAsync(CancellationToken cancel)
    {
        while (_times.Known < _newest)
        {
            var page = await poll(_times.Known + 1, cancel).ConfigureAwait(false);
            if (page.OldestRevision is not null) return false;
            foreach (var happened in page.Events) _times.Add(happened, filter.Node);
            _times.Known = page.NextRevision - 1;
        }

        (_newest, _fresh) = (_times.Known, _fresh with { Consistency = Consistency.Stale, MinRevision = _times.Known });
        return true;
    }

    private async Task<PresentPart> ReadNetworkAsync(NetworkId id, CancellationToken cancel)
    {
        // The replica can refuse the query for invites, and a refusal contains no revision. So this query is the first one. The members are read after it,
        // and their revision is also valid for the refusal.
        Code[] refusals = [Code.NetworkNotFound, Code.NotAuthorized, Code.NotAMember, Code.RoleRequired, Code.Suspended];
        var invites = await ReadAllAsync(page => client.ListInvitesAsync(id, page, cancel), refusals).ConfigureAwait(false);
        var networkTask = client.GetNetworkAsync(id, _fresh, cancel);
        var members = await ReadAllAsync(page => client.ListNodesAsync(id, page, cancel), Code.NetworkNotFound).ConfigureAwait(false);
        var network = await networkTask.ConfigureAwait(false);
        if (network.Code == Code.NetworkNotFound || members is null) return PresentPart.Absent(id, _times.Known);
        var revisions = new[] { RevisionOf(network), members.Oldest, members.Newest, invites?.Oldest ?? members.Oldest, invites?.Newest ?? members.Newest };
        return new(id, revisions.Min(), revisions.Max())
        {
            Content = new(
                network.Require(),
                [.. members.Items.Where(member => filter.Node is not { } node || member.Address.Node == node)],
                [.. (invites?.Items ?? []).Where(invite => filter.Node is not { } node || invite.Target == node || invite.Inviter == node)]),
        };
    }

    private async Task<PresentPart> ReadInboxAsync(CancellationToken cancel)
    {
        if (filter.Node is not { } node) return PresentPart.Absent(null, _times.Known);
        var inbox = await ReadAllAsync(page => client.PollInvitesAsync(node, page, cancel), Code.NotAuthorized, Code.NodeNotFound).ConfigureAwait(false);
        if (inbox is null) return PresentPart.Absent(null, _times.Known);
        return new(null, inbox.Oldest, inbox.Newest)
        {
            Inbox = [.. inbox.Items.Where(invite => filter.Network is not { } network || invite.Network == network)],
        };
    }

    // Every replica that has values keeps one state for a reader, so the values need no comparison of revisions.
    private async Task<ImmutableArray<StoredValue>> ReadValuesAsync(CancellationToken cancel)
    {
        var selection = new Queries.ValueSelection(new(filter.Network, filter.Node)) { Nested = true };
        Code[] absent = [Code.NetworkNotFound, Code.NodeNotFound, Code.NotAMember, Code.UnknownCommand];
        return [.. (await ReadAllAsync(page => client.ListValuesAsync(selection, page, cancel), absent).ConfigureAwait(false))?.Items ?? []];
    }

    /// <summary>Reads a whole list; returns null when the replica refuses the query with one of the given codes.</summary>
    private async Task<Reading<T>?> ReadAllAsync<T>(Func<ListOptions, Task<ClientOutcome<ListPage<T>>>> read, params Code[] refusals)
    {
        var items = new List<T>();
        var (oldest, newest) = (ulong.MaxValue, 0UL);
        PageCursor? after = null;
        do
        {
            var outcome = await read(new()
            {
                Limit = ListOptions.LimitMax, After = after, Consistency = _fresh.Consistency, MinRevision = _fresh.MinRevision, AtRevision = _fresh.AtRevision,
            }).ConfigureAwait(false);
            if (outcome.Code is { } code && refusals.Contains(code)) return null;
            var revision = RevisionOf(outcome);
            if (_fresh.AtRevision == 0) _fresh = new() { AtRevision = revision };
            (oldest, newest) = (Math.Min(oldest, revision), Math.Max(newest, revision));
            items.AddRange(outcome.Require().Items);
            after = outcome.Require().Next;
        }
        while (after is not null);
        return new(items, oldest, newest);
    }

    private ulong RevisionOf<T>(ClientOutcome<T> outcome)
    {
        outcome.Require();
        var revision = ((Done<T>)outcome).Revision;

        // Networks are read in parallel, so the field needs a lock.
        lock (_sync) _newest = Math.Max(_newest, revision);
        return revision;
    }

    private sealed record Reading<T>(IReadOnlyList<T> Items, ulong Oldest, ulong Newest);
}
