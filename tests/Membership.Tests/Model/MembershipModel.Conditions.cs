namespace Membership.Tests.Model;

// The conditions of transactions. The model finds changes by comparing all records after each command.
internal sealed partial class MembershipModel
{
    // Each node, network and member with its fields, and the revision since which it has them. Empty before state version 5.
    private Dictionary<Scope, (object Fields, ulong Since)> _changes = [];

    /// <summary>The term of the last entry.</summary>
    public long Term { get; private set; }

    /// <summary>Returns the lowest revision for which <c>unchanged</c> holds; null when the subject does not exist.</summary>
    public ulong? UnchangedSince(Scope scope, string? name = null) =>
        Absence(scope) != Code.Ok ? null : name is null ? _changes.GetValueOrDefault(scope).Since : Value(scope, name)?.Revision;

    private static Code Fields(Condition condition)
    {
        if (condition.Kind == ConditionKind.Leader) return Code.Ok;
        if (condition.Name is { } name ? !IsValueName(name) : condition.Scope.IsCluster) return Code.InvalidArgument;
        return Fields(condition.Scope.Network, condition.Scope.Node);
    }

    private Code Check(Condition condition)
    {
        var subject = condition switch
        {
            { Kind: ConditionKind.Leader } => "term",
            { Name: not null } => "value",
            { Scope.Network: null } => "node",
            { Scope.Node: null } => "network",
            _ => "member",
        };
        var since = UnchangedSince(condition.Scope, condition.Name);
        var holds = condition.Kind switch
        {
            ConditionKind.Exists => since is not null,
            ConditionKind.Absent => since is null,
            ConditionKind.Unchanged => since <= condition.Number && condition.Number < Revision,
            _ => condition.Number == (ulong)Term,
        };
        var code = !MayKnow(condition) ? Code.NotAuthorized : holds ? Code.Ok : Code.ConditionFailed;
        Hits.Add("condition", code == Code.NotAuthorized ? $"{subject} is hidden" : $"{condition.Kind} {subject} {(holds ? "holds" : "fails")}");
        return code;
    }

    private bool MayKnow(Condition condition) => condition switch
    {
        { Scope: (null, { } node) } and ({ Name: not null } or { Kind: ConditionKind.Unchanged }) when Version >= 15 && !SeesNode(node) => false,
        { Name: { } name } => HasLevel(RulesOf(name).Readers, condition.Scope),
        { Scope.Network: { } network } when Network(network) is null => true,
        { Scope: ({ } network, { } member) } => _actor.Is(member) || IsViewer(network),
        { Scope.Network: { } network, Kind: ConditionKind.Unchanged } => IsViewer(network),
        _ => true,
    };

    private void NoteChanges()
    {
        if (Version < 5) return;
        _changes = Subjects().ToDictionary(
            subject => subject.Scope,
            subject => _changes.TryGetValue(subject.Scope, out var old) && old.Fields.Equals(subject.Fields) ? old : (subject.Fields, Revision));
    }

    private void IgnoreChanges() => _changes = Subjects().Where(subject => _changes.ContainsKey(subject.Scope))
        .ToDictionary(subject => subject.Scope, subject => (subject.Fields, _changes[subject.Scope].Since));

    private IEnumerable<(Scope Scope, object Fields)> Subjects()
    {
        foreach (var node in Nodes)
            yield return (new NodeId(node.Id), (node.Key, node.ExternalId, node.TaskExec, node.FixedEnd, node.LifetimeS, node.IsSuspended));
        foreach (var n in Networks)
        {
            var id = new NetworkId(n.Id);
            var lists = $"{string.Join(',', n.AllowedPorts)} {Convert.ToHexString(n.ExprPolicy)} {string.Join(',', n.PreAssignments)}"
                + $" {string.Join(',', n.Pairs)} {n.IsOwnedByRegistry}";
            yield return (id, (n.Name, n.JoinRule, n.Enterprise, n.JoinToken?.Version, n.AdminToken?.Version, n.MaxMembers, n.Description, lists));
            foreach (var member in n.Members)
            {
                var content = (member.Role, string.Join(',', member.Tags), member.End, member.IsSuspended, member.AwaitsApproval);
                yield return (Scope.Of(id, new(member.Node)), content);
            }
        }
    }
}
