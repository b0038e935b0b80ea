using System.ComponentModel;
using System.Globalization;
using System.Text.Unicode;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>set_value</c>: creates or replaces a value of the application.</summary>
/// <param name="Scope">The node, network, member or cluster to which the value belongs.</param>
/// <param name="Name">1 to 128 characters of <c>a-z 0-9 . _ - / :</c>.</param>
/// <param name="Content">The content, up to 64 KiB.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SetValue(Scope Scope, string Name, ValueContent Content) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.SetValue;

    /// <summary>The result of the check of the JSON before the proposal: <see cref="Code.Ok"/> or <see cref="Code.ValueInvalid"/>.</summary>
    internal Code Verdict { get; init; }

    internal override MutationSubject Subject => new(Scope.Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Text(Name, "name") ?? ShapeFault.Of(Scope);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(6);
        FieldFormats.Write(ref w, Scope);
        w.Write(Name);
        w.Write((byte)Content.Kind);
        w.Write(Content.Bytes.Span);
        w.Write((ushort)Verdict);
    }

    internal static SetValue Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(6);
        return new(FieldFormats.ReadScope(ref r), r.ReadText(), new((ValueKind)r.ReadByte(), r.ReadBytes()))
        {
            Verdict = FieldFormats.ReadVerdict(ref r, Code.ValueInvalid),
        };
    }

    internal override CapacityNeed NeedIn(Draft state)
    {
        var size = Content.Bytes.Length;
        if (state.Tables.Values.Rows.TryGetValue(new(Scope, Name), out var old) && size <= old.Bytes.Length) return CapacityNeed.Outcome;
        var isCursor = Scope.IsCluster && size <= CursorValue.BytesMax && CursorValue.IsName(Name);
        return isCursor ? CapacityNeed.Reserve : CapacityNeed.Growth;
    }

    internal override Code Apply(MutationContext c) => ApplyFor(c, Kind);

    /// <summary>Stores the value for a command. The audit record of a quiet value names that command.</summary>
    internal Code ApplyFor(MutationContext c, MutationKind command)
    {
        if (ValueGate.CheckStore(c, Scope, Name, out var declaration) is var gate and not Code.Ok) return gate;
        if (declaration?.Allows(Scope) is false) return Code.NotAuthorized;
        if (CheckContent(c.Limits, declaration) is var content and not Code.Ok) return content;

        c.Results = new() { Existed = c.State.Tables.Values.Rows.ContainsKey(new(Scope, Name)) };
        var plan = c.State.Tables.Machines.Plan;
        if (plan?.ValueName != Name || Scope is not { Network: { } network, Node: { } node }) return Store(c, declaration, WriterOf(c), command);

        if (plan.Read(Content) is not { } number) return Code.ValueInvalid;
        if (number == Addresses.NumberOf(c.State.Tables, plan, network, node)) return Code.Ok;
        if (Addresses.FindCollision(c.State.Tables, network, node, number) is not null) return Code.ValueTaken;
        return (this with { Content = number.ToString(NumberFormatInfo.InvariantInfo) }).Store(c, declaration, WriterOf(c), command);
    }

    /// <summary>Stores valid content, if it is unique where it must be, and there is capacity for it.</summary>
    internal Code Store(MutationContext c, ValueDeclaration? declaration, ulong writer, MutationKind command)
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
        else if (c.IsAudited) c.Emit(new RequestRecorded(command.ToText(), Scope) { Name = Name });
        return Code.Ok;
    }

    private static ulong WriterOf(MutationContext c) => c.Actor.Kind switch
    {
        _ when c.StateVersion < StateVersions.Room => 0,
        ActorKind.Node => new ValueKey(c.Actor.Node, "").Place,
        ActorKind.NetworkAdmin => new ValueKey(c.Actor.Network, "").Place,
        _ => 0,
    };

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

    private Code CheckContent(Limits limits, ValueDeclaration? declaration)
    {
        var isUnique = declaration is { Unique: true };
        var bytesMax = declaration is { MaxBytes: > 0 } ? (int)declaration.MaxBytes : limits.ValueBytesMax;
        if (Content.Bytes.Length > (isUnique ? Math.Min(bytesMax, limits.UniqueValueBytesMax) : bytesMax)) return Code.ValueTooLarge;

        // Equal JSON values can have different bytes, so JSON cannot be unique.
        var isValid = Content.Kind switch
        {
            ValueKind.Text => Utf8.IsValid(Content.Bytes.Span),
            ValueKind.Json => Verdict == Code.Ok && !isUnique,
            _ => Content.Kind == ValueKind.Bytes,
        };
        return isValid ? Code.Ok : Code.ValueInvalid;
    }

    // The cluster never ends, so its values need no limit that bounds the work of their removal.
    private bool IsScopeFull(MutationContext c)
    {
        var (from, to) = ValueKey.RangeOf(Scope);
        return !Scope.IsCluster && c.State.Tables.Values.Rows.CountBetween(from, to) >= c.Limits.ScopeValuesMax;
    }
}
