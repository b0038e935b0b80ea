using System.Collections.Immutable;
using System.Diagnostics;
using Membership.Audit;
using Membership.Collections;

namespace Membership.State;

/// <summary>
/// The next state while it is being built. Each method updates the records, the derived indexes and the digest together. No other code writes to the maps. Only
/// one thread at a time can use an instance.
/// </summary>
internal sealed partial class Draft
{
    // Identifies the current batch of edits. Map nodes that this batch owns are changed in place. Other map nodes are copied first, because a reader can
    // see a state that contains them.
    private EditMark _mark = new();
    private readonly VisibleStates _visible;
    private readonly RecordHasher _hasher = new();
    private readonly AuditTrailBuilder _audit;
    private readonly Limits _limits;
    private readonly List<NetworkVersion> _networkVersions = [];
    private UInt128 _recordSum;
    private int _added;
    private int _removed;

    public Draft(MembershipState state)
    {
        Tables = state.Tables;
        _visible = new(_mark.Generation);
        _audit = new(state.Tables.Audit);
        _valueEvents = new(state.Tables.Values.Events);
        Header = state.Header;
        _recordSum = state.RecordSum;
        _limits = state.Limits;
    }

    public Tables Tables;

    public StateHeader Header;

    public Limits Limits => _limits;

    /// <summary>True for the private copy of <see cref="DryRun.Preview"/>.</summary>
    public bool IsPreview { get; init; }

    public uint StateVersion => Header.StateVersion;

    public long Now => Header.Time;

    /// <summary>Session time, in Unix ms. See <see cref="ClusterClock"/>.</summary>
    public long SessionNow => Header.SessionTime;

    /// <summary>The leader's time in the current entry, in Unix ms.</summary>
    public long LeaderTime { get; set; }

    /// <summary>The term of the current entry.</summary>
    public long Term { get; set; }

    // The revision with which a mutation marks the records that it changes. Conditions compare it.
    private ulong ChangedAt => Header.StateVersion >= StateVersions.Transactions ? Header.Revision : 0;

    /// <summary>Returns the current state, which shares its map nodes with the draft. Call <see cref="Continue"/> before the next change.</summary>
    public MembershipState Publish(long index, long term)
    {
        IndexUsedSessions();
        Tables.Ends.Follow(Header);
        Tables.Audit = _audit.Trail;
        Tables.Values.Events = _valueEvents.Trail;
        return new(Tables, Header, _recordSum, _limits, index, term);
    }

    /// <summary>Continues from the last published state. Later edits change map nodes in place, unless a reader can see them.</summary>
    /// <param name="published">The state.</param>
    /// <param name="staysReadable">True when readers may still begin to read the state during the next entry.</param>
    public void Continue(MembershipState published, bool staysReadable)
    {
        var isReclaimed = !staysReadable && published.TryReclaim();
        if (isReclaimed && !_visible.HasBorrowed) return;
        _visible.Reclaim();
        if (!isReclaimed)
        {
            _visible.Add(published, _mark.Generation);
            _audit.MarkShared();
            _valueEvents.MarkShared();
        }

        _mark = new(_visible.FindOldestUnseen());
    }

    /// <summary>Stores the latest audit record.</summary>
    /// <param name="revision">The revision in the record.</param>
    /// <param name="encoded">The encoded record.</param>
    public void AppendAudit(ulong revision, ReadOnlySpan<byte> encoded)
    {
        if (!_audit.TryAdd(Header.LastAuditNumber, revision, encoded))
            throw new UnreachableException("Invariant I11 has the last record's number in the counters.");
    }

    /// <summary>
    /// Drops the oldest records of both trails when there are more than the limits allow. One call for each entry is enough, because readers see the state
    /// only between entries.
    /// </summary>
    public void TrimTrails()
    {
        _audit.Trim(_limits.AuditRecordsMax, Header.Limit.BytesMax == 0 ? long.MaxValue : Math.Max(_limits.AuditBytesKept, Header.Limit.BytesMax / 4));
        TrimValueEvents();
    }

    /// <summary>The size of the audit trail. It falls only between entries.</summary>
    public long AuditBytes => _audit.Trail.Bytes;

    /// <summary>Restores an audit record from a snapshot.</summary>
    /// <returns>False when the record leaves a gap.</returns>
    public bool TryRestoreAudit(ulong number, ulong revision, ReadOnlySpan<byte> encoded) => _audit.TryAdd(number, revision, encoded);

    /// <summary>The edits since the last assignment, including those that were undone.</summary>
    public EditCount Edits
    {
        get => new(_added, _removed, _hasher.HashedBytes);
        set => (_added, _removed, _hasher.HashedBytes) = value;
    }

    /// <summary>Sets the limits of the state's size.</summary>
    public void SetLimit(StateLimit limit)
    {
        if (limit.BytesMax != Header.Limit.BytesMax) Header.BytesAtLimit = Tables.LimitedBytes(Header);
        Header.Limit = limit;
    }

    private void Add(RecordMeasure record)
    {
        Add(record.Hash);
        Tables.RecordBytes += record.Bytes;
    }

    private void Subtract(RecordMeasure record)
    {
        Subtract(record.Hash);
        Tables.RecordBytes -= record.Bytes;
    }

    private void Add(UInt128 hash) => (_recordSum, _added) = unchecked((_recordSum + hash, _added + 1));

    private void Subtract(UInt128 hash) => (_recordSum, _removed) = unchecked((_recordSum - hash, _removed + 1));

    /// <summary>Returns the network versions since the last call: one for each mutation that changed a network.</summary>
    public ImmutableArray<NetworkVersion> TakeNetworkVersions()
    {
        if (_networkVersions.Count == 0) return [];
        ImmutableArray<NetworkVersion> versions = [.. _networkVersions];
        _networkVersions.Clear();
        return versions;
    }

    public bool TryGetNetwork(NetworkId id, out Network network) => Tables.Networks.TryGetValue(id, out network!);

    public Network GetNetwork(NetworkId id) => Tables.Networks.Get(id);

    /// <summary>Stores a network that the current mutation has created or changed.</summary>
    public void ChangeNetwork(Network network) => PutNetwork(network with { ChangedAt = ChangedAt });

    public void PutNetwork(Network network)
    {
        if (TryGetNetwork(network.Id, out var old))
        {
            Subtract(_hasher.Hash(old));
            if (old.Name != network.Name) Tables.NetworkNames = Tables.NetworkNames.Remove(new(old.Name), _mark);
        }

        Add(_hasher.Hash(network));
        Tables.Networks = Tables.Networks.Set(network.Id, network, _mark);
        Tables.NetworkNames = Tables.NetworkNames.Set(new(network.Name), network.Id, _mark);
        AddVersion(network.Id);
    }

    /// <summary>Removes the record of a network. Members, invites and other records must be removed first.</summary>
    public void RemoveNetwork(Network network)
    {
        RemoveValuesOf(network.Id);
        RemovePoolsOf(network.Id);
        Subtract(_hasher.Hash(network));
        Tables.Networks = Tables.Networks.Remove(network.Id, _mark);
        Tables.NetworkNames = Tables.NetworkNames.Remove(new(network.Name), _mark);
        AddVersion(network.Id);
    }

    /// <summary>Sets the expression policy. An empty document removes it.</summary>
    public void PutExprPolicy(NetworkId network, ReadOnlyMemory<byte> document)
    {
        if (Tables.ExprPolicies.TryGetValue(network, out var old))
        {
            Subtract(_hasher.Hash(network, old));
            Tables.ExprPolicies = Tables.ExprPolicies.Remove(network, _mark);
        }

        if (!document.IsEmpty)
        {
            Add(_hasher.Hash(network, document));
            Tables.ExprPolicies = Tables.ExprPolicies.Set(network, document, _mark);
        }

        AddVersion(network);
    }

    public void AddPreAssignment(NetworkId network, PreAssignment assignment)
    {
        Add(_hasher.Hash(network, assignment));
        Tables.PreAssignments = Tables.PreAssignments.Set(
            new(network.Value, ExternalIdFolding.Fold(assignment.ExternalId)), assignment, _mark);
    }

    public void RemovePreAssignments(NetworkId network)
    {
        foreach (var (key, assignment) in Tables.PreAssignments.CopyRange(Ranges.PreAssignments(network)))
        {
            Subtract(_hasher.Hash(network, assignment));
            Tables.PreAssignments = Tables.PreAssignments.Remove(key, _mark);
        }
    }

    public void AddFreedId(ulong deletedAt, NetworkId network)
    {
        Add(_hasher.Hash(deletedAt, network));
        Tables.FreedIds = Tables.FreedIds.Set(deletedAt, network, _mark);
    }

    public void RemoveFreedId(ulong deletedAt, NetworkId network)
    {
        Subtract(_hasher.Hash(deletedAt, network));
        Tables.FreedIds = Tables.FreedIds.Remove(deletedAt, _mark);
    }

    // A mutation that changes both the record and the expression policy adds only one version.
    private void AddVersion(NetworkId id)
    {
        var version = new NetworkVersion(
            id, Header.Revision, TryGetNetwork(id, out var network) ? network : null, NetworkVersion.PolicyIn(Tables, id));
        if (_networkVersions is [.., var last] && last.Id == id && last.Revision == version.Revision) _networkVersions[^1] = version;
        else _networkVersions.Add(version);
    }

    public bool TryGetNode(NodeId id, out Node node) => Tables.Nodes.TryGetValue(id, out node!);

    public Node GetNode(NodeId id) => Tables.Nodes.Get(id);

    public bool IsRegistered(NodeId id) => Tables.Nodes.ContainsKey(id);

    /// <summary>Finds the node that has or had a key.</summary>
    public bool TryGetKeyHolder(PublicKey key, out KeyHolder holder) => Tables.KeyHolders.TryGetValue(key, out holder);

    /// <summary>Stores a node that the current mutation has created or changed.</summary>
    public void ChangeNode(NodeId id, Node node) => PutNode(id, node with { ChangedAt = ChangedAt });

    public void PutNode(NodeId id, Node node)
    {
        if (TryGetNode(id, out var old)) Subtract(_hasher.Hash(id, old));
        Add(_hasher.Hash(id, node));
        Tables.Nodes = Tables.Nodes.Set(id, node, _mark);
        if (old is null || old.KeyVersion != node.KeyVersion)
            Tables.KeyHolders = Tables.KeyHolders.Set(node.PublicKey, new(id, node.KeyVersion), _mark);
        IndexExternalId(id, old?.ExternalId ?? "", node.ExternalId);
    }

    public void AddFormerKey(NodeId id, uint version, PublicKey key)
    {
        var record = new KeyVersionKey(id, version);
        Add(_hasher.Hash(record, key));
        Tables.FormerKeys = Tables.FormerKeys.Set(record, key, _mark);
        Tables.KeyHolders = Tables.KeyHolders.Set(key, new(id, version), _mark);
    }

    /// <summary>Releases the former keys of a node whose versions are lower than the given one.</summary>
    public void RemoveFormerKeys(NodeId id, long before)
    {
        foreach (var (key, former) in Tables.FormerKeys.CopyRange(Ranges.FormerKeys(id)))
        {
            if (key.Version >= before) return;
            Subtract(_hasher.Hash(key, former));
            Tables.FormerKeys = Tables.FormerKeys.Remove(key, _mark);
            Tables.KeyHolders = Tables.KeyHolders.Remove(former, _mark);
        }
    }

    /// <summary>Removes the record of a node and releases its current and former keys.</summary>
    public void RemoveNode(NodeId id, Node node)
    {
        RemoveFormerKeys(id, before: long.MaxValue);
        RemoveValuesOf(id);
        RemoveRenewalOf(id);
        PutSeen(id, time: null);
        PutClaim(id, hostName: null);
        TrySetSuspension(new(id, NetworkId.Backbone), isSuspended: false);
        PutNodeEnd(id, StoredNodeExpiry.None);
        Subtract(_hasher.Hash(id, node));
        Tables.Nodes = Tables.Nodes.Remove(id, _mark);
        Tables.KeyHolders = Tables.KeyHolders.Remove(node.PublicKey, _mark);
        IndexExternalId(id, node.ExternalId, "");
    }

    private void IndexExternalId(NodeId id, string old, string changed)
    {
        if (old == changed) return;
        if (old.Length > 0) Tables.NodesByExternalId = Tables.NodesByExternalId.Remove(ExternalIdKey.Of(old, id), _mark);
        if (changed.Length > 0) Tables.NodesByExternalId = Tables.NodesByExternalId.Set(ExternalIdKey.Of(changed, id), default, _mark);
    }
}

/// <summary>The numbers of added and removed records, and their size. A replaced record counts as both.</summary>
internal readonly record struct EditCount(int Added, int Removed, long Bytes);
