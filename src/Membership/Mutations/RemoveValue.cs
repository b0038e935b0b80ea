using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>remove_value</c>: removes a value of the application. The command also succeeds when the scope has no such value.</summary>
/// <param name="Scope">The node, network, member or cluster to which the value belongs.</param>
/// <param name="Name">The name.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RemoveValue(Scope Scope, string Name) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RemoveValue;

    internal override MutationSubject Subject => new(Scope.Network);

    internal override ShapeFault? CheckShape() => ShapeFault.Text(Name, "name") ?? ShapeFault.Of(Scope);

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(3);
        FieldFormats.Write(ref w, Scope);
        w.Write(Name);
    }

    internal static RemoveValue Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(3);
        return new(FieldFormats.ReadScope(ref r), r.ReadText());
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Removal;

    internal override Code Apply(MutationContext c)
    {
        if (ValueGate.Check(c, Scope, Name, out var declaration) is var gate and not Code.Ok) return gate;

        var key = new ValueKey(Scope, Name);
        if (!c.State.Tables.Values.Rows.TryGetValue(key, out var row)) return Code.Ok;

        c.Results = new() { Existed = true };
        c.State.RemoveValue(key, row);
        if (declaration is not { Quiet: true }) c.Emit(new ValueRemoved(Scope, Name));
        else if (c.IsAudited) c.Emit(new RequestRecorded(Kind.ToText(), Scope) { Name = Name });
        return Code.Ok;
    }
}
