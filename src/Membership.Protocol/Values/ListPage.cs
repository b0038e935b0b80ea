using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>Pagination and consistency options for a list query.</summary>
public sealed record ListOptions : QueryOptions
{
    /// <inheritdoc cref="QueryOptions.Stale"/>
    public static new ListOptions Stale { get; } = new() { Consistency = QueryOptions.Stale.Consistency };

    /// <inheritdoc cref="QueryOptions.NotOlderThan"/>
    public static new ListOptions NotOlderThan(TimeSpan age) => Stale with { MaxLagMs = QueryOptions.NotOlderThan(age).MaxLagMs };

    /// <summary>The maximum number of items on a page.</summary>
    public const int LimitMax = 1000;

    /// <summary>The page size, from 1 to <see cref="LimitMax"/>. If null, the whole list is returned, provided that it fits in one response.</summary>
    public int? Limit { get; init; }

    /// <summary>The <see cref="ListPage{T}.Next"/> of the previous page; null for the first page.</summary>
    public PageCursor? After { get; init; }
}

/// <summary>A page of a list.</summary>
/// <typeparam name="T">The type of the items.</typeparam>
/// <param name="Items">The items, in the order of the list.</param>
/// <param name="Next">The cursor for the next page; null on the last page.</param>
public sealed record ListPage<T>(ImmutableArray<T> Items, PageCursor? Next)
{
    /// <inheritdoc/>
    public bool Equals(ListPage<T>? other) => RecordContent<ListPage<T>>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<ListPage<T>>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<ListPage<T>>.Print(this);
}
