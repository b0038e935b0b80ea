using System.Collections.Immutable;
using Membership.Audit;
using Membership.Events;
using Membership.State;

namespace Membership.Queries;

/// <summary>Selects audit records. A null property selects all records.</summary>
public sealed record AuditFilter
{
    /// <summary>Selects the records of this network.</summary>
    public NetworkId? Network { get; init; }

    /// <summary>Selects the records that name this node in an attribute.</summary>
    public NodeId? Node { get; init; }

    /// <summary>Selects the records with this action. An action that does not exist is rejected.</summary>
    public string? Action { get; init; }

    /// <summary>Selects the records with this revision or a later one.</summary>
    public ulong? FromRevision { get; init; }

    internal Code Check() => this switch
    {
        { Action: { } action } when !EventReader.IsAction(action) => Code.InvalidArgument,
        { Network.IsBackbone: true } => Code.NetworkNotFound,
        { Node.IsNobody: true } => Code.NodeNotFound,
        _ => Code.Ok,
    };

    internal bool Matches(AuditEntry entry) =>
        (Action is null || entry.Action == Action)
        && (Network is not { } network || Names(entry, "network_id", network.Value))
        && (Node is not { } node || NodeAttributes.Any(attribute => Names(entry, attribute, node.Number)));

    private static readonly ImmutableArray<string> NodeAttributes =
        ["node_id", "target_node_id", "inviter_id", "creator_node_id", "old_owner", "new_owner"];

    private static bool Names(AuditEntry entry, string attribute, ulong value) =>
        entry.Attributes.TryGetValue(attribute, out var held) && held is ulong number && number == value;
}

public sealed partial class Viewer
{
    // The maximum number of records that one call decodes. Decoding this number takes only a few milliseconds, so a call does not delay other requests. A
    // search for rare records needs several calls.
    private const int LatestReadMax = 4096;

    /// <summary><c>get_audit</c>: returns audit records in ascending order. Requires an admin.</summary>
    /// <param name="filter">Selects the records.</param>
    /// <param name="limit">The maximum number of items; null for all.</param>
    /// <param name="after">The number of the last record on the previous page.</param>
    /// <returns>
    /// The records. The method rejects the backbone and node 0, which have no records. <see cref="Code.AuditTruncated"/> means that some of the requested
    /// records are no longer stored, or that the revision is from another restore. The result then contains the revision from which to read instead.
    /// </returns>
    public QueryResult<AuditAnswer> GetAudit(AuditFilter filter, int? limit = null, ulong? after = null)
    {
        ArgumentNullException.ThrowIfNull(filter);
        if (!IsAdmin) return QueryResult<AuditAnswer>.Rejected(Code.AdminRequired);
        if (filter.Check() is var code and not Code.Ok) return QueryResult<AuditAnswer>.Rejected(code);
        var audit = _state.Tables.Audit;
        var oldestRevision = audit.Count > 0 ? EventHistory.CompleteFrom(audit) : 0;
        if (filter.FromRevision is { } from && IsOfAnotherRestore(from))
            return new(Code.AuditTruncated, new([], null, Math.Max(oldestRevision, RestoreOffsets.LastRestore(_state))) { IsTruncated = true });

        var isCut = audit.Count > 0 && audit.First > 1;
        if (isCut && (filter.FromRevision < oldestRevision || after + 1 < audit.First))
            return new(Code.AuditTruncated, new([], null, oldestRevision) { IsTruncated = true });

        var isTruncated = isCut && filter.FromRevision is null && after is null;
        var records = ImmutableArray.CreateBuilder<AuditEntry>();
        foreach (var (_, record) in audit.From(Math.Max(after + 1 ?? 0, FirstFrom(filter.FromRevision))))
        {
            var entry = AuditRecordFormat.Decode(record.Encoded);
            if (!filter.Matches(entry)) continue;
            if (records.Count == limit)
            {
                var next = records.Count > 0 ? records[^1].Number : after;
                return QueryResult<AuditAnswer>.Ok(new(records.DrainToImmutable(), next, oldestRevision) { IsTruncated = isTruncated });
            }

            records.Add(entry);
        }

        return QueryResult<AuditAnswer>.Ok(new(records.DrainToImmutable(), null, oldestRevision) { IsTruncated = isTruncated });
    }

    // The trail keeps the records from before a restore, so a cursor from the backup's era is valid. Those of the eras that the restore skipped are not.
    private bool IsOfAnotherRestore(ulong cursor)
    {
        var restored = RestoreOffsets.LastRestore(_state);
        if (cursor >= restored) return RestoreOffsets.IsAhead(cursor, _state.Revision);
        var backedUp = _state.Tables.Audit.TryGet(FirstFrom(restored) - 1, out var last) ? last.Revision : 0;
        return RestoreOffsets.StartOfEra(cursor) > backedUp;
    }

    // The numbers of the records have no gaps, and a later record never has a lower revision. A binary search therefore finds the first record of a revision.
    private ulong FirstFrom(ulong? revision)
    {
        var audit = _state.Tables.Audit;
        if (revision is not { } wanted) return 0;
        var (low, high) = (audit.First, audit.Next);
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            var record = audit.Get(middle);
            if (record.Revision < wanted) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    /// <summary>Returns audit records in descending order, the latest first. Requires an admin.</summary>
    /// <param name="filter">Selects the records.</param>
    /// <param name="limit">The maximum number of records, at least 1.</param>
    /// <param name="before">The number of the last record on the previous page, or the <c>Next</c> of that page.</param>
    /// <param name="selects">A further condition that the records must meet; null when there is none.</param>
    /// <returns>
    /// A page. Each call reads a limited number of records, so a page can be short or empty although more pages follow. The last page ends at the filter's
    /// revision or at the oldest stored record. The method rejects the same calls as <see cref="GetAudit"/>, but never returns
    /// <see cref="Code.AuditTruncated"/>.
    /// </returns>
    public QueryResult<Page<AuditEntry, ulong>> GetLatestAudit(AuditFilter filter, int limit, ulong? before = null, Func<AuditEntry, bool>? selects = null)
    {
        ArgumentNullException.ThrowIfNull(filter);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        if (!IsAdmin) return QueryResult<Page<AuditEntry, ulong>>.Rejected(Code.AdminRequired);
        if (filter.Check() is var code and not Code.Ok) return QueryResult<Page<AuditEntry, ulong>>.Rejected(code);
        var records = ImmutableArray.CreateBuilder<AuditEntry>();
        var number = Math.Min(before ?? ulong.MaxValue, _state.Header.LastAuditNumber + 1);
        for (var looked = 0; _state.Tables.Audit.TryGet(number - 1, out var record) && !(record.Revision < filter.FromRevision); looked++)
        {
            if (records.Count == limit || looked == LatestReadMax)
                return QueryResult<Page<AuditEntry, ulong>>.Ok(new(records.DrainToImmutable(), number));
            number--;
            var entry = AuditRecordFormat.Decode(record.Encoded);
            if (filter.Matches(entry) && selects?.Invoke(entry) != false) records.Add(entry);
        }

        return QueryResult<Page<AuditEntry, ulong>>.Ok(new(records.DrainToImmutable(), null));
    }
}
