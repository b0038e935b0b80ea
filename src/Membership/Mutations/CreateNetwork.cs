using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>create_network</c>: creates a network. Its creator becomes the owner, or else the registry.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CreateNetwork : Mutation
{
    /// <summary>The creator and owner; null for a network that the registry owns.</summary>
    public NodeId? Creator { get; init; }

    /// <summary>The name.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The join rule, by default <see cref="JoinRule.Invite"/>. The parser reads an unknown text as 0, so that the state machine makes all checks in the
    /// specified order.
    /// </summary>
    public JoinRule JoinRule { get; init; } = JoinRule.Invite;

    /// <summary>The verifier of the join token; needed for the rule <see cref="JoinRule.Token"/>. A replica rejects it for any other rule.</summary>
    public TokenVerifier? JoinToken { get; init; }

    /// <summary>The verifier of the network's admin token; null when there is none.</summary>
    public TokenVerifier? AdminToken { get; init; }

    /// <summary>The enterprise flag; default true.</summary>
    public bool Enterprise { get; init; } = true;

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

    internal override uint FieldsSinceVersion => this switch
    {
        { Creator: null } => StateVersions.RegistryOwner,
        { JoinRule: JoinRule.Approval } => StateVersions.Lifetimes,
        _ => 0,
    };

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
            Creator = r.StateVersion < StateVersions.RegistryOwner ? r.ReadNodeId() : r.ReadOptionalNodeId(),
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
        if (CheckCreator(c) is var creator and not Code.Ok) return creator;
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
            IsOwnedByRegistry = Creator is null,
        });
        c.State.PutExprPolicy(id, ExprPolicy);
        if (Creator is { } owner) c.State.AddMember(id, owner, Admission.NewMember(c, Role.Owner));
        c.Results = new(Network: id);
        c.Emit(new NetworkCreated(id, Name, JoinRule, Creator ?? NodeId.Nobody, Enterprise, Managed: Rules is not null));
        if (Creator is { } node && IsMachine(c.State.Tables, node)) Activation.Run(c, id, node);
        return Code.Ok;
    }

    // A network's creator often stands for a person or a service, which needs no address.
    private static bool IsMachine(in Tables t, NodeId node) =>
        t.Machines.Claims.ContainsKey(node) || (t.Machines.Plan is { } plan && Addresses.HasAny(t, plan, node));

    private Code CheckCreator(MutationContext c)
    {
        if (Creator is not { } creator) return Code.Ok;
        if (!c.State.IsRegistered(creator)) return Code.NodeNotFound;
        if (c.State.Tables.IsSuspended(creator)) return Code.Suspended;
        return Admission.IsAtItsLimit(c, creator) ? Code.TooManyMemberships : Code.Ok;
    }
}
