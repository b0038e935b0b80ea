using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>create_network</c>: creates a network. Its creator becomes the owner.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CreateNetwork : Mutation
{
    /// <summary>The creator and owner.</summary>
    public required NodeId Creator { get; init; }

    /// <summary>The name.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The join rule; 0 for an unknown text. The parser accepts an unknown text, so that the state machine makes all checks in the specified order.
    /// </summary>
    public JoinRule JoinRule { get; init; } = JoinRule.Open;

    /// <summary>The verifier of the join token; needed for the rule <see cref="JoinRule.Token"/>. A replica refuses it for an open network.</summary>
    public TokenVerifier? JoinToken { get; init; }

    /// <summary>The verifier of the network's admin token; null when there is none.</summary>
    public TokenVerifier? AdminToken { get; init; }

    /// <summary>The enterprise flag.</summary>
    public bool Enterprise { get; init; }

    /// <summary>The rules of a managed network; null for other networks.</summary>
    public RuleSet? Rules { get; init; }

    /// <summary>The expression policy, which is stored unchanged; empty when there is none.</summary>
    public ReadOnlyMemory<byte> ExprPolicy { get; init; }

    /// <summary>
    /// The result of the checks before the proposal: <see cref="Code.Ok"/>, <see cref="Code.RulesInvalid"/> or <see cref="Code.ExprPolicyInvalid"/>.
    /// </summary>
    public Code Verdict { get; init; }

    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.CreateNetwork;

    internal override MutationSubject Subject => default;

    internal override uint FieldsSinceVersion => JoinRule == JoinRule.Approval ? StateVersions.Lifetimes : 0;

    internal override ShapeFault? CheckShape() => ShapeFault.Node(Creator, "node_id") ?? ShapeFault.Text(Name, "name");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(9);
        w.Write(Creator);
        w.Write(Name);
        w.Write((byte)JoinRule);
        FieldFormats.Write(ref w, JoinToken);
        FieldFormats.Write(ref w, AdminToken);
        w.Write(Enterprise);
        FieldFormats.Write(ref w, Rules);
        w.Write(ExprPolicy.Span);
        w.Write((ushort)Verdict);
    }

    internal static CreateNetwork Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(9);
        return new()
        {
            Creator = r.ReadNodeId(),
            Name = r.ReadText(),
            JoinRule = (JoinRule)r.ReadByte(),
            JoinToken = FieldFormats.ReadOptionalVerifier(ref r),
            AdminToken = FieldFormats.ReadOptionalVerifier(ref r),
            Enterprise = r.ReadBoolean(),
            Rules = FieldFormats.ReadOptionalRuleSet(ref r),
            ExprPolicy = r.ReadBytes(),
            Verdict = FieldFormats.ReadVerdict(ref r, Code.RulesInvalid, Code.ExprPolicyInvalid),
        };
    }

    internal override CapacityNeed NeedIn(Draft state) => CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (ActorGate.Admin(c) is var actor and not Code.Ok) return actor;
        if (Verdict == Code.RulesInvalid || Rules?.IsValid(c.Limits) == false) return Code.RulesInvalid;
        if (Verdict == Code.ExprPolicyInvalid || ExprPolicy.Length > c.Limits.ExprPolicyBytesMax) return Code.ExprPolicyInvalid;
        if (NetworkNames.Check(c, Name) is var name and not Code.Ok) return name;
        if (JoinRules.Check(c, JoinRule, JoinToken is not null, Enterprise) is var rule and not Code.Ok) return rule;
        if (!c.State.IsRegistered(Creator)) return Code.NodeNotFound;
        if (c.State.Tables.IsSuspended(Creator)) return Code.Suspended;
        if (Admission.IsAtItsLimit(c, Creator)) return Code.TooManyMemberships;
        if (NetworkNames.IsTaken(c, Name)) return Code.NameTaken;
        if (!NetworkIds.TryTake(c, out var id)) return Code.IdSpaceExhausted;

        c.State.ChangeNetwork(new()
        {
            Id = id,
            Name = Name,
            JoinRule = JoinRule,
            Enterprise = Enterprise,
            CreatedAt = c.Now,
            JoinToken = JoinRule == JoinRule.Token ? new(c.Revision, JoinToken!.Value) : null,
            AdminToken = AdminToken is { } token ? new(c.Revision, token) : null,
            Rules = Rules,
        });
        c.State.PutExprPolicy(id, ExprPolicy);
        c.State.AddMember(id, Creator, Admission.NewMember(c, Role.Owner));
        c.Results = new(Network: id);
        c.Emit(new NetworkCreated(id, Name, JoinRule, Creator, Enterprise, Managed: Rules is not null));
        return Code.Ok;
    }
}
