using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Serialization;
using Membership.Protocol.Json;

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

/// <summary>Marks the end of a page, so that a query can request the next page. A cursor is valid for the same list on any replica.</summary>
[JsonConverter(typeof(MembershipJsonConverter))]
[TypeConverter(typeof(FromText))]
public readonly record struct PageCursor
{
    internal PageCursor(string json) => Json = json;

    internal string? Json { get; }

    /// <summary>Returns the JSON of the cursor.</summary>
    public override string ToString() => Json ?? "";

    /// <summary>Reads the result of <see cref="ToString"/>. The string becomes a part of a request, so it must be one JSON value.</summary>
    internal static bool TryParse([NotNullWhen(true)] string? text, out PageCursor cursor)
    {
        var isJson = text is not null && ValueJson.IsValid(Encoding.UTF8.GetBytes(text));
        cursor = isJson ? new(text!) : default;
        return isJson;
    }

    private sealed class FromText() : TextTypeConverter(text => TryParse(text, out var cursor) ? cursor : throw new FormatException("A cursor is JSON."));
}
