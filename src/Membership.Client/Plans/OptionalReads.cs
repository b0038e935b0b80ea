using Membership.Audit;
using Membership.Events;
using Membership.Queries;

namespace Membership.Client;

/// <summary>Sends the queries of a preview. They return null on failure, because a missing right must not fail the change itself.</summary>
internal sealed class OptionalReads(IMembership membership, CancellationToken cancel)
{
    /// <summary>True to throw on failure instead, where a decision depends on the result.</summary>
    public bool AreRequired { get; init; }

    /// <summary>Reports a transient failure; null for none. Later queries are skipped, so that their timeouts do not add up.</summary>
    public string? Warning { get; private set; }

    public static List<Event> EventsOf(DryRunResult run) => [.. run.Events.Select(one => one.Event).OfType<Event>()];

    public Task<NodeInfo?> NodeAsync(NodeId node) => AskAsync(() => membership.GetNodeAsync(node, cancel: cancel));

    /// <summary>Returns the node that has or had a key.</summary>
    public async Task<MemberInfo?> HolderAsync(PublicKey pair)
    {
        var found = await TryAsync(() => membership.EnumerateNodesAsync(new NodeSelection(pair), cancel: cancel).ToListAsync(cancel)).ConfigureAwait(false);
        return found?.FirstOrDefault();
    }

    public Task<NetworkInfo?> NetworkAsync(NetworkId network) => AskAsync(() => membership.GetNetworkAsync(network, cancel: cancel));

    public Task<MemberRole?> RoleAsync(NetworkId network, NodeId node) => AskAsync(() => membership.GetMemberRoleAsync(network, node, cancel: cancel));

    public Task<List<NetworkInfo>?> NetworksAsync() => TryAsync(() => HeldNetwork.ListAsync(membership, options: null, cancel));

    /// <summary>Returns all members, or only one. No other query shows the expiry of a membership.</summary>
    public Task<Dictionary<NodeId, MemberInfo>?> MembersAsync(NetworkId network, NodeId? only = null) => TryAsync(() =>
    {
        var all = membership.EnumerateNodesAsync(network, cancel: cancel);
        var selected = only is null ? all.DistinctBy(member => member.Node) : all.Where(member => member.Node == only).Take(1);
        return selected.ToDictionaryAsync(member => member.Node, comparer: null, cancel);
    });

    public Task<List<JoinKeyInfo>?> KeysAsync(NetworkId network) =>
        TryAsync(async () => (await membership.ListJoinKeysAsync(network, cancel: cancel).ConfigureAwait(false)).Require().ToList());

    /// <summary>Returns the removals of a network, or only that of one key pair.</summary>
    public Task<List<RemovalInfo>?> RemovalsAsync(NetworkId network, PublicKey? pair = null) => pair is null
        ? TryAsync(() => membership.EnumerateRemovalsAsync(network, cancel: cancel).ToListAsync(cancel))
        : TryAsync(async () => (await membership.ListRemovalsAsync(network, pair, cancel: cancel).ConfigureAwait(false)).Require().Items.ToList());

    public Task<List<StoredValue>?> ValuesAsync(Scope scope) => TryAsync(() => membership.EnumerateValuesAsync(new(scope), cancel: cancel).ToListAsync(cancel));

    /// <summary>Returns the records of one action about some nodes, or about all, as far as the audit trail still has them.</summary>
    public Task<List<(AuditEntry Record, Event Event)>?> AuditAsync(NetworkId network, string action, HashSet<NodeId>? nodes) => TryAsync(() => membership
        .EnumerateAuditAsync(new() { Network = network, Node = nodes?.Count == 1 ? nodes.First() : null, Action = action }, cancel: cancel)
        .Select(record => (Record: record, Event: new EventReader(record.Attributes).Read(record.Action)!))
        .Where(one => one.Event?.Subjects.Node is { } node && nodes?.Contains(node) is not false)
        .ToListAsync(cancel));

    /// <summary>Returns the number of bytes that are left below the state size limit.</summary>
    public async Task<long?> FreeBytesAsync()
    {
        if (membership is not MembershipClient client) return null;
        var replicas = await TryAsync(async () => (await client.GetClusterStatusAsync(cancel).ConfigureAwait(false)).Require().ToList()).ConfigureAwait(false);
        var newest = replicas?.MaxBy(replica => replica.Progress?.AppliedIndex);
        return newest?.StateBytesMax - newest?.StateBytes;
    }

    public Task<List<Event>?> DryRunAsync(Transaction transaction) =>
        TryAsync(async () => EventsOf((await membership.DryRunAsync(transaction, cancel).ConfigureAwait(false)).Require()));

    /// <summary>Returns true for a caller from whom a dry run hides no events. Only such a caller may list all nodes.</summary>
    public async Task<bool> IsAdminAsync() =>
        await AskAsync(() => membership.ListNodesAsync(NetworkId.Backbone, new() { Limit = 1 }, cancel)).ConfigureAwait(false) is not null;

    private Task<T?> AskAsync<T>(Func<Task<ClientOutcome<T>>> query)
        where T : class => TryAsync(async () => (await query().ConfigureAwait(false)).Require());

    private async Task<T?> TryAsync<T>(Func<ValueTask<T>> read)
        where T : class
    {
        if (Warning is not null) return null;
        try
        {
            return await read().ConfigureAwait(false);
        }
        catch (MembershipRequestException e) when (!AreRequired)
        {
            if (e.MayRetry) Warning = $"the preview is incomplete, because a query failed with {e.CodeName}";
            return null;
        }
    }
}
