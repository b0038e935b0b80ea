using Membership.Serialization;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Encodes and evaluates the conditions of a transaction.</summary>
/// <remarks>Source: reference/mutations.md, transactions.</remarks>
internal static class ConditionRules
{
    public static ShapeFault? CheckShape(Condition? condition) => condition switch
    {
        null or { Kind: < ConditionKind.Exists or > ConditionKind.Leader } => new(Code.InvalidArgument, "check"),
        { Kind: ConditionKind.Leader } => condition is { Scope.IsCluster: true, Name: null } ? null : new(Code.InvalidArgument, "check"),
        { Scope.IsCluster: true, Name: null } => new(Code.InvalidArgument, "name"),

        // A value with an invalid name is always absent, so such a condition would protect nothing.
        { Name: { } name } when !NameRules.IsValueName(name) => new(Code.InvalidArgument, "name"),
        _ => ShapeFault.Of(condition.Scope),
    };

    public static void Write(ref FieldWriter w, Condition condition)
    {
        w.WriteArrayHeader(5);
        w.Write((byte)condition.Kind);
        FieldFormats.Write(ref w, condition.Scope);
        w.Write(condition.Name);
        w.Write(condition.Number);
    }

    public static Condition Read(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(5);
        return new((ConditionKind)r.ReadByte(), FieldFormats.ReadScope(ref r), r.ReadOptionalText(), r.ReadUInt64());
    }

    /// <summary>Returns <see cref="Code.Ok"/>, <see cref="Code.ConditionFailed"/>, or <see cref="Code.NotAuthorized"/> when the actor may not know.</summary>
    /// <param name="c">The mutation's context.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="index">The position of the condition in its transaction.</param>
    public static Code Check(MutationContext c, Condition condition, int index)
    {
        if (condition.Kind == ConditionKind.Leader) return (ulong)c.State.Term == condition.Number ? Code.Ok : Code.ConditionFailed;
        if (!MayKnow(c, condition)) return Code.NotAuthorized;

        var changedAt = FindLastChange(c.State, condition);
        if (changedAt is not null) changedAt = c.ChangesBeforeRemoval?[index] ?? changedAt;
        var holds = condition.Kind switch
        {
            ConditionKind.Exists => changedAt is not null,
            ConditionKind.Absent => changedAt is null,

            // A revision of the future belongs to another history, such as the one before a restore.
            _ => changedAt <= condition.Number && condition.Number < c.Revision,
        };
        return holds ? Code.Ok : Code.ConditionFailed;
    }

    /// <summary>Returns the last change for each condition of a transaction, before the held records that it names are removed.</summary>
    /// <remarks>Queries show the effects of this removal already, and a rejection undoes it. If it counted as a change, no retry could ever succeed.</remarks>
    public static ulong?[] FindLastChanges(Draft state, IEnumerable<Condition> conditions) =>
        [.. conditions.Select(condition => FindLastChange(state, condition))];

    // A condition must not reveal more than a query. The existence of a node or a network is public, because other mutations reveal it.
    private static bool MayKnow(MutationContext c, Condition condition)
    {
        var (tables, scope) = (c.State.Tables, condition.Scope);
        var asksOnlyExistence = condition is { Name: null, Kind: not ConditionKind.Unchanged };
        if (!asksOnlyExistence && scope is { Network: null, Node: { } subject } && IsHidden(c, subject)) return false;
        if (condition.Name is { } name) return Access.Grants(tables, c.Actor, scope, tables.Values.DeclarationOf(name)?.Readers);
        if (scope.Network is not { } id || !c.State.TryGetNetwork(id, out var network)) return true;
        return (scope.Node is { } node ? c.Actor.Is(node) : condition.Kind != ConditionKind.Unchanged) || Access.MaySee(tables, c.Actor, network);
    }

    private static bool IsHidden(MutationContext c, NodeId node)
    {
        if (c.StateVersion < StateVersions.HiddenNodes) return false;
        return NodeAccess.IsStranger(c.State.Tables, c.Actor, node, c.State.LiveSince) || NodeAccess.IsHiddenByPeerRules(c.State.Tables, c.Actor, node);
    }

    // Returns the latest revision at which the object can have changed; null when it does not exist.
    private static ulong? FindLastChange(Draft state, Condition condition)
    {
        var scope = condition.Scope;
        if (Access.Find(state.Tables, scope) != Code.Ok) return null;
        if (condition.Name is { } name) return state.Tables.Values.Rows.TryGetValue(new(scope, name), out var row) ? row.Revision : null;

        var changedAt = scope switch
        {
            { Network: { } network, Node: { } node } when state.TryGetMember(network, node, out var member) => Math.Max(member.JoinRevision, member.ChangedAt),
            { Network: { } id } when state.TryGetNetwork(id, out var network) => network.ChangedAt,
            { Node: { } id } when state.TryGetNode(id, out var node) => node.ChangedAt,
            _ => 0UL,
        };
        return Math.Max(changedAt, state.Header.ChangesKnownSince);
    }
}
