using System.Collections.Immutable;
using Membership.Audit;

namespace Membership.Client;

/// <summary>A page of the audit trail.</summary>
/// <param name="Records">The records, by ascending number.</param>
/// <param name="OldestRevision">The oldest revision of which the registry keeps all records.</param>
/// <param name="Next">The cursor for the next page; null on the last page.</param>
public sealed record AuditPage(ImmutableArray<AuditEntry> Records, ulong OldestRevision, PageCursor? Next)
{
    /// <summary>True on the first page of a query without a first revision, when the registry has dropped earlier records.</summary>
    public bool IsTruncated { get; init; }

    /// <inheritdoc/>
    public bool Equals(AuditPage? other) => RecordContent<AuditPage>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<AuditPage>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<AuditPage>.Print(this);
}
