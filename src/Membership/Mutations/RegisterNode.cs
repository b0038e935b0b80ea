using System.ComponentModel;
using Membership.Events;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>register_node</c>: assigns a node id to a public key, or returns the existing id unless that node has another external id.</summary>
/// <param name="PublicKey">The key; the default value when <paramref name="Verdict"/> is not <see cref="Code.Ok"/>.</param>
/// <param name="ExternalId">The external id, 0 to 256 UTF-8 bytes; null when the request has none. Only the holder of an admin token can set it.</param>
/// <param name="Verdict">The result of the check of the key before the proposal: <see cref="Code.Ok"/> or <see cref="Code.KeyInvalid"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RegisterNode(PublicKey PublicKey, string? ExternalId = null, Code Verdict = Code.Ok) : Mutation
{
    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RegisterNode;

    /// <summary>True to reject a key that a node has with <see cref="Code.KeyInUse"/>, instead of returning that node.</summary>
    public bool RequireNew { get; init; }

    internal override uint FieldsSinceVersion => RequireNew ? StateVersions.NewKeys : 0;

    internal override MutationSubject Subject => default;

    internal override PublicKey? RegisteredKey => PublicKey;

    internal override int WorkUnits => WorkUnitsOfNewKey;

    internal override ShapeFault? CheckShape() => ShapeFault.Text(ExternalId ?? "", "external_id");

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(RequireNew ? 4 : 3);
        w.Write(PublicKey);
        w.Write(ExternalId);
        w.Write((ushort)Verdict);
        if (RequireNew) w.Write(true);
    }

    internal static RegisterNode Read(ref FieldReader r)
    {
        var hasFlag = r.ReadArrayHeaderOfOneMore(3);
        if (hasFlag && r.StateVersion < StateVersions.NewKeys) throw new FormatViolationException("wrong number of fields");
        return new(r.ReadPublicKey(), r.ReadOptionalText(), FieldFormats.ReadVerdict(ref r, Code.KeyInvalid)) { RequireNew = hasFlag && r.ReadBoolean() };
    }

    internal override CapacityNeed NeedIn(Draft state) => state.TryGetKeyHolder(PublicKey, out _) ? CapacityNeed.Outcome : CapacityNeed.Growth;

    internal override Code Apply(MutationContext c)
    {
        if (!c.Actor.IsAdmin && !c.Actor.Holds(PublicKey)) return Code.NotAuthorized;
        if (ExternalId is not null && !c.Actor.IsAdmin) return Code.AdminRequired;
        if (Verdict != Code.Ok) return Verdict;
        if (ExternalId is not null && !NameRules.FitsBytes(ExternalId, c.Limits.ExternalIdBytesMax)) return Code.ExternalIdInvalid;
        if (c.State.TryGetKeyHolder(PublicKey, out var holder)) return RequireNew ? Code.KeyInUse : AnswerForHolder(c, holder);

        // The highest number is never assigned, so that a range of node ids can end after the last node.
        var header = c.State.Header;
        if (c.State.Tables.Nodes.Count >= c.Limits.MaxNodes || header.LastNodeId >= uint.MaxValue - 1) return Code.TooManyNodes;

        var id = new NodeId(++c.State.Header.LastNodeId);
        c.State.ChangeNode(id, new(PublicKey, KeyVersion: 1, ExternalId ?? "", TaskExec: false, c.Now) { LifetimeSetter = c.Recorded(new(SetterKind.Nobody)) });
        c.Results = new(Node: id);
        c.Emit(new NodeRegistered(id));
        return Code.Ok;
    }

    private Code AnswerForHolder(MutationContext c, State.KeyHolder holder)
    {
        if (!c.State.TryGetNode(holder.Node, out var node) || node.KeyVersion != holder.Version) return Code.KeyInUse;
        var isOfAnotherPerson = ExternalId is { Length: > 0 } && ExternalId != node.ExternalId;
        if (isOfAnotherPerson && c.StateVersion >= StateVersions.KnownMachines) return Code.KeyInUse;
        c.Results = new() { Node = holder.Node, Existed = true };
        return Code.Ok;
    }
}
