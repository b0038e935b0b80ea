using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>The write of one value, by a request or as a member's address.</summary>
internal readonly record struct ValueWrite(Scope Scope, string Name, ValueContent Content)
{
    /// <summary>Stores valid content, if it is unique where it must be, and there is capacity for it.</summary>
    public Code Store(MutationContext c, ValueDeclaration? declaration, ulong writer, string command)
    {
        var (values, key) = (c.State.Tables.Values, new ValueKey(Scope, Name));
        var exists = values.Rows.TryGetValue(key, out var old);
        if (exists && old.Content == Content) return Code.Ok;

        var bytes = Content.Bytes.ToArray();
        if (declaration is { Unique: true } && values.Unique.TryGetValue(UniqueKey.Of(key, bytes), out var place) && place != key.Place) return Code.ValueTaken;
        if (!exists && IsScopeFull(c)) return Code.TooManyValues;
        var row = new ValueRow(Content.Kind, bytes, c.Revision) { Writer = writer };
        if (!HasRoom(c, row, exists ? old : null))
        {
            // A replacement that is not larger always passes. Without room in its writer's share, it stays in the share of the former writer.
            if (!exists || bytes.Length > old.Bytes.Length) return Code.ValuesFull;
            if (c.StateVersion >= StateVersions.Shares && row.Writer != 0) row = row with { Writer = old.Writer };
        }

        c.State.PutValue(key, row);
        if (declaration is not { Quiet: true }) c.Emit(new ValueSet(Scope, Name));
        else if (c.IsAudited) c.Emit(new RequestRecorded(command, Scope) { Name = Name });
        return Code.Ok;
    }

    // The last eighth of the room is left to admins.
    private bool HasRoom(MutationContext c, in ValueRow row, ValueRow? old)
    {
        var (size, max, share) = (ValueRow.SizeOf(Name, row.Bytes.Length), c.Limits.ValuesBytesMax, c.State.Header.Limit.CallerBytesMax);
        var freed = old is { } former ? ValueRow.SizeOf(Name, former.Bytes.Length) : 0;
        ref readonly var values = ref c.State.Tables.Values;
        if (row.Writer == 0 || share == 0) return values.Bytes + size - freed <= max;
        var own = values.BytesOf(row.Writer) + size - (old?.Writer == row.Writer ? freed : 0);
        return values.Bytes + size - freed <= max - (max / 8) && own <= RecordShares.OfValues(c.State);
    }

    // The cluster never ends, so its values need no limit that bounds the work of their removal.
    private bool IsScopeFull(MutationContext c)
    {
        var (from, to) = ValueKey.RangeOf(Scope);
        return !Scope.IsCluster && c.State.Tables.Values.Rows.CountBetween(from, to) >= c.Limits.ScopeValuesMax;
    }
}
