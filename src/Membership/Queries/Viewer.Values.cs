using System.Collections.Immutable;
using Membership.State;

namespace Membership.Queries;

/// <summary>A position in a list of values, directly after one value.</summary>
/// <param name="Scope">The scope of the last value on the previous page.</param>
/// <param name="Name">Its name.</param>
public readonly record struct ValueCursor(Scope Scope, string Name);

/// <summary>Selects values.</summary>
/// <param name="Scope">The node, network, member or cluster.</param>
public sealed record ValueSelection(Scope Scope)
{
    /// <summary>True to include the scopes within: the members of a network, or everything in the cluster. The second requires an admin.</summary>
    public bool Nested { get; init; }

    /// <summary>Selects the values with this name; null for all names.</summary>
    public string? Name { get; init; }
}

public sealed partial class Viewer
{
    // A page ends at this number of content bytes, so that it fits into a frame even when JSON escapes every byte.
    private const int ValuePageBytesMax = 512 * 1024;

    // A page ends after this number of examined values, so that a search for a rare name does not delay other requests.
    private const int ValuesExaminedMax = 65_536;

    /// <summary><c>get_value</c>: returns one value.</summary>
    public QueryResult<StoredValue> GetValue(Scope scope, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (FindScope(scope) is var code and not Code.Ok) return QueryResult<StoredValue>.Rejected(code);
        return MayRead(scope, name) ? ValueAt(new(scope, name)) : QueryResult<StoredValue>.Rejected(Code.NotAuthorized);
    }

    /// <summary><c>find_value</c>: returns the value that has a unique name and the given bytes.</summary>
    /// <param name="name">A name that is declared as unique.</param>
    /// <param name="content">The content. Its kind does not matter.</param>
    /// <param name="network">The network among whose members to search; null to search the values of nodes, networks and the cluster.</param>
    /// <returns>A value that the viewer may not read counts as absent.</returns>
    public QueryResult<StoredValue> FindValue(string name, ValueContent content, NetworkId? network = null)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (network is { } id && !TrySee(id, out _)) return QueryResult<StoredValue>.Rejected(Code.NetworkNotFound);
        if (_state.Tables.Values.DeclarationOf(name) is not { Unique: true }) return QueryResult<StoredValue>.Rejected(Code.ValueNotUnique);
        return _state.Tables.Values.Unique.TryGetValue(new(name, network ?? default, content.Bytes.ToArray()), out var place)
            && new ValueKey(place, name) is var key && IsShown(key, name)
            ? ValueAt(key)
            : QueryResult<StoredValue>.Rejected(Code.ValueNotFound);
    }

    /// <summary><c>list_values</c>: returns the values that the viewer may read, ordered by network, node and name.</summary>
    /// <param name="selection">Selects the values.</param>
    /// <param name="limit">The maximum number of items; null for all. With a limit, a page can be short or empty although more pages follow.</param>
    /// <param name="after">The position at the end of the previous page.</param>
    public QueryResult<Page<StoredValue, ValueCursor>> ListValues(ValueSelection selection, int? limit = null, ValueCursor? after = null)
    {
        ArgumentNullException.ThrowIfNull(selection);
        var code = selection is { Nested: true, Scope.IsCluster: true } && !IsAdmin ? Code.AdminRequired : FindScope(selection.Scope);
        if (code != Code.Ok) return QueryResult<Page<StoredValue, ValueCursor>>.Rejected(code);

        var (from, to) = selection.Nested ? ValueKey.RangeWithin(selection.Scope) : ValueKey.RangeOf(selection.Scope);
        if (after is { } cursor && new ValueKey(cursor.Scope, cursor.Name + '\0') is var next && next.CompareTo(from) > 0) from = next;

        var items = ImmutableArray.CreateBuilder<StoredValue>();
        var (bytes, examined, last) = (0, 0, default(ValueKey));
        foreach (var (key, row) in _state.Tables.Values.Rows.Between(from, to))
        {
            var isShown = IsShown(key, selection.Name);

            // A cursor shows the name of its value, so a page that ends within hidden values ends after their scope.
            if (limit is not null && examined++ >= ValuesExaminedMax && key.Place != last.Place) return PageOf(items, new(last.Scope, "~"));
            if (limit is not null && isShown && (items.Count == limit || bytes >= ValuePageBytesMax))
                return PageOf(items, items is [.., var shown] ? new(shown.Scope, shown.Name) : null);

            last = key;
            if (!isShown) continue;
            items.Add(new(key.Scope, key.Name, row.Content, row.Revision));
            bytes += row.Bytes.Length;
        }

        return PageOf(items, next: null);
    }

    /// <summary><c>list_value_declarations</c>: returns all declarations, ordered by name. Requires an admin.</summary>
    public QueryResult<IReadOnlyList<ValueDeclaration>> ListValueDeclarations()
    {
        if (!IsAdmin) return QueryResult<IReadOnlyList<ValueDeclaration>>.Rejected(Code.AdminRequired);

        var declarations = new List<ValueDeclaration>();
        foreach (var (_, declaration) in _state.Tables.Values.Declarations) declarations.Add(declaration);
        return QueryResult<IReadOnlyList<ValueDeclaration>>.Ok(declarations);
    }

    private static QueryResult<Page<StoredValue, ValueCursor>> PageOf(ImmutableArray<StoredValue>.Builder items, ValueCursor? next) =>
        QueryResult<Page<StoredValue, ValueCursor>>.Ok(new(items.DrainToImmutable(), next));

    // Expired records and the members of a deleted network keep their values until later entries remove them.
    private bool IsShown(in ValueKey key, string? name) =>
        (name is null || key.Name == name) && (key.Scope.Network is not { } network || _state.Tables.Networks.ContainsKey(network))
        && !_state.Tables.Ends.IsExpired(key.Scope.Network ?? default, key.Scope.Node ?? default) && MayRead(key.Scope, key.Name);

    private Code FindScope(Scope scope) => scope switch
    {
        { Network: { } network } when !TrySee(network, out _) => Code.NetworkNotFound,
        { Network: null, Node: { } node } when IsStrangerTo(node) => Code.NodeNotFound,
        _ => Access.Find(_state.Tables, scope),
    };

    private bool MayRead(Scope scope, string name)
    {
        if (IsAdmin) return true;
        var readers = _state.Tables.Values.DeclarationOf(name)?.Readers;
        if (!Access.Grants(_state.Tables, _requester, scope, readers, _access == DirectoryAccess.Open)) return false;
        return scope is not { Network: null, Node: { } node } || MaySee(node);
    }

    private QueryResult<StoredValue> ValueAt(in ValueKey key) => _state.Tables.Values.Rows.TryGetValue(key, out var row)
        ? QueryResult<StoredValue>.Ok(new(key.Scope, key.Name, row.Content, row.Revision))
        : QueryResult<StoredValue>.Rejected(Code.ValueNotFound);
}
