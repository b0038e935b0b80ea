using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>declare_value</c>: sets the rules for all values with one name. Existing values stay.</summary>
/// <param name="Declaration">The name and its rules. The default rules remove the declaration.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeclareValue(ValueDeclaration Declaration) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.DeclareValue;

    internal override MutationSubject Subject => default;

    internal override ShapeFault? CheckShape() => Declaration switch
    {
        null or { Name: null } => new(Code.InvalidArgument, "name"),
        { Readers: > ValueAccess.Peers } => new(Code.InvalidArgument, "readers"),
        { Writers: > ValueAccess.Holder } => new(Code.InvalidArgument, "writers"),
        { Scopes: > ScopeKinds.All } => new(Code.InvalidArgument, "scopes"),
        _ => null,
    };

    internal override uint FieldsSinceVersion =>
        Declaration?.Readers == ValueAccess.Peers ? StateVersions.Peers : Declaration?.Scopes > ScopeKinds.Any ? StateVersions.Room : 0;

    internal override void WriteFields(ref FieldWriter w) => FieldFormats.Write(ref w, Declaration);

    internal static DeclareValue Read(ref FieldReader r) => new(FieldFormats.ReadDeclaration(ref r));

    internal override CapacityNeed NeedIn(Draft state)
    {
        if (Declaration.IsDefault) return CapacityNeed.Removal;
        if (state.Tables.Values.DeclarationOf(Declaration.Name) is not null) return CapacityNeed.Outcome;
        return CursorValue.IsName(Declaration.Name) ? CapacityNeed.Reserve : CapacityNeed.Growth;
    }

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (!NameRules.IsValueName(Declaration.Name)) return Code.ValueNameInvalid;
        if (Declaration.MaxBytes > c.Limits.ValueBytesMax) return Code.ValueTooLarge;

        var values = c.State.Tables.Values;
        var old = values.DeclarationOf(Declaration.Name) ?? new(Declaration.Name);
        if (old == Declaration) return Code.Ok;
        if (!Declaration.Unique && Declaration.Name == c.State.Tables.Machines.Plan?.ValueName) return Code.ValueNameInUse;

        // To build or drop the index of existing values, one entry would have to read all values.
        var held = old.Unique != Declaration.Unique && values.Names.TryGetValue(new(Declaration.Name), out var use) ? use.Count : 0;
        var leftovers = held > 0 && c.StateVersion >= StateVersions.LeftoverValues ? c.State.LeftoverValues(Declaration.Name) : [];
        if (held > leftovers.Count) return Code.ValueNameInUse;
        if (old.IsDefault && values.Declarations.Count >= c.Limits.DeclarationsMax) return Code.TooManyValues;

        foreach (var (key, row) in leftovers) c.State.RemoveValue(key, row);
        c.State.PutDeclaration(Declaration);
        c.Emit(new ValueDeclared(Declaration) { Former = old });
        return Code.Ok;
    }
}
