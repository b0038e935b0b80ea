using Membership.Audit;

namespace Membership.State;

internal sealed partial class Draft
{
    private readonly AuditTrailBuilder _valueEvents;

    /// <summary>The number of the next record of the value trail.</summary>
    public ulong NextValueEventNumber => Math.Max(1, _valueEvents.Trail.Next);

    /// <summary>Sets the rules of a name. <see cref="ValueDeclaration.Unique"/> may change only while no value has the name.</summary>
    public void PutDeclaration(ValueDeclaration declaration)
    {
        ref var values = ref Tables.Values;
        if (values.DeclarationOf(declaration.Name) is { } old) Subtract(_hasher.Hash(old));
        if (declaration.IsDefault)
        {
            values.Declarations = values.Declarations.Remove(new(declaration.Name), _mark);
            return;
        }

        Add(_hasher.Hash(declaration));
        values.Declarations = values.Declarations.Set(new(declaration.Name), declaration, _mark);
    }

    /// <summary>Adds or replaces a value.</summary>
    public void PutValue(ValueKey key, in ValueRow row)
    {
        ref var values = ref Tables.Values;
        if (!values.Names.TryGetValue(new(key.Name), out var use)) use = new(key.Name, 0);
        key = key with { Name = use.Name };
        if (values.Rows.TryGetValue(key, out var old)) Unindex(key, old);
        else values.Names = values.Names.Set(new(use.Name), use with { Count = use.Count + 1 }, _mark);

        if (use.Count == 0) Tables.RecordBytes += RecordBytes.ValueName + RecordBytes.Of(use.Name);
        Add(_hasher.Hash(key, row));
        values.Rows = values.Rows.Set(key, row, _mark);
        Charge(row.Writer, ValueRow.SizeOf(key.Name, row.Bytes.Length));
        if (values.DeclarationOf(key.Name) is { Unique: true }) values.Unique = values.Unique.Set(UniqueKey.Of(key, row.Bytes), key.Place, _mark);
        if (HolderOf(key, row) is { } holder) IndexNumber(holder);
    }

    public void RemoveValue(in ValueKey key, in ValueRow row)
    {
        ref var values = ref Tables.Values;
        Unindex(key, row);
        values.Rows = values.Rows.Remove(key, _mark);
        var use = values.Names.Get(new(key.Name));
        if (use.Count == 1) Tables.RecordBytes -= RecordBytes.ValueName + RecordBytes.Of(use.Name);
        values.Names = use.Count == 1 ? values.Names.Remove(new(key.Name), _mark) : values.Names.Set(new(key.Name), use with { Count = use.Count - 1 }, _mark);
    }

    /// <summary>Adds or replaces the history of a pool.</summary>
    public void PutPool(PoolKey pool, PoolHistory history)
    {
        ref var values = ref Tables.Values;
        if (values.Pools.TryGetValue(pool, out var old)) Subtract(_hasher.Hash(pool, old));
        Add(_hasher.Hash(pool, history));
        values.Pools = values.Pools.Set(pool, history, _mark);
    }

    /// <summary>Returns the values with this name that wait for their removal with the members of deleted networks.</summary>
    public List<(ValueKey Key, ValueRow Row)> LeftoverValues(string name)
    {
        List<(ValueKey, ValueRow)> found = [];
        foreach (var (deleted, _) in Tables.DeletedWithMembers)
        {
            var (from, to) = ValueKey.RangeWithin(deleted);
            foreach (var (key, row) in Tables.Values.Rows.Between(from, to))
            {
                if (key.Name == name) found.Add((key, row));
            }
        }

        return found;
    }

    /// <summary>Appends a record to the value trail.</summary>
    /// <returns>False when the record leaves a gap.</returns>
    public bool TryAppendValueEvent(ulong number, ulong revision, ReadOnlySpan<byte> encoded)
    {
        Add(_hasher.HashValueEvent(encoded));
        return _valueEvents.TryAdd(number, revision, encoded);
    }

    private void TrimValueEvents()
    {
        var trail = _valueEvents.Trail;
        if (trail.Count <= _limits.ValueEventsMax) return;

        foreach (var (_, record) in trail.From(trail.First).Take(trail.Count - _limits.ValueEventsMax)) Subtract(_hasher.HashValueEvent(record.Encoded.Span));
        _valueEvents.Trim(_limits.ValueEventsMax);
    }

    // Values end with their scope.
    private void RemoveValuesOf(Scope scope)
    {
        if (Tables.Values.Rows.IsEmpty) return;
        foreach (var (key, row) in Tables.Values.Rows.CopyRange(ValueKey.RangeOf(scope))) RemoveValue(key, row);
    }

    private void RemovePoolsOf(NetworkId network)
    {
        ref var values = ref Tables.Values;
        foreach (var (pool, history) in values.Pools.CopyRange(PoolKey.RangeOf(network)))
        {
            Subtract(_hasher.Hash(pool, history));
            values.Pools = values.Pools.Remove(pool, _mark);
        }
    }

    private void Charge(ulong writer, long bytes)
    {
        ref var values = ref Tables.Values;
        values.Bytes += bytes;
        if (writer == 0) return;
        bytes += values.BytesOf(writer);
        values.BytesByWriter = bytes == 0 ? values.BytesByWriter.Remove(writer, _mark) : values.BytesByWriter.Set(writer, bytes, _mark);
    }

    private void Unindex(in ValueKey key, in ValueRow row)
    {
        ref var values = ref Tables.Values;
        Subtract(_hasher.Hash(key, row));
        Charge(row.Writer, -ValueRow.SizeOf(key.Name, row.Bytes.Length));
        if (HolderOf(key, row) is { } holder) UnindexNumber(holder);
        if (values.DeclarationOf(key.Name) is not { Unique: true }) return;
        var content = UniqueKey.Of(key, row.Bytes);
        values.Unique = values.Unique.Remove(content, _mark);
        var pool = new PoolKey(content.Network, key.Name);
        if (content.Number is { } number && values.Pools.TryGetValue(pool, out var history)) PutPool(pool, history.AfterReleasing(number));
    }
}
