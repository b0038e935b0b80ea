using System.ComponentModel;
using System.Globalization;
using System.Text.Unicode;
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
        if (plan?.ValueName != Name || Scope is not { Network: { } network, Node: { } node }) return Store(Content);

        if (plan.Read(Content) is not { } number) return Code.ValueInvalid;
        if (number == Addresses.NumberOf(c.State.Tables, plan, network, node)) return Code.Ok;
        if (Addresses.FindCollision(c.State.Tables, network, node, number) is not null) return Code.ValueTaken;
        return Store(number.ToString(NumberFormatInfo.InvariantInfo));

        Code Store(ValueContent stored) => new ValueWrite(Scope, Name, stored).Store(c, declaration, WriterOf(c), command.ToText());
    }

    private static ulong WriterOf(MutationContext c) => c.Actor.Kind switch
    {
        _ when c.StateVersion < StateVersions.Room => 0,
        ActorKind.Node => new ValueKey(c.Actor.Node, "").Place,
        ActorKind.NetworkAdmin => new ValueKey(c.Actor.Network, "").Place,
        _ => 0,
    };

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
}
