using System.Text.Unicode;

namespace Membership.Tests.Model;

// The commands for values, and the readers and writers of a value.
internal sealed partial class MembershipModel
{
    public List<ValueDeclaration> Declarations { get; private set; } = [];

    public List<StoredValue> Values { get; private set; } = [];

    /// <summary>The members of deleted networks that no entry has removed yet, in join order. No answer shows them, but they still have values.</summary>
    private List<ModelLeftover> Leftovers { get; set; } = [];

    public ValueDeclaration RulesOf(string name) => Declarations.Find(declaration => declaration.Name == name) ?? new(name);

    private StoredValue? Value(Scope scope, string name) => Values.Find(value => value.Scope == scope && value.Name == name);

    private Code Declare(DeclareValue m)
    {
        var rules = m.Declaration;
        if (!IsAdmin) return Code.AdminRequired;
        if (!IsValueName(rules.Name)) return Code.ValueNameInvalid;
        if (rules.MaxBytes > Limits.ValueBytesMax) return Code.ValueTooLarge;
        var old = RulesOf(rules.Name);
        if (!rules.Unique && Range is not null && rules.Name == Hosts!.ValueName) return Code.ValueNameInUse;
        if (old.Unique != rules.Unique && Values.Any(value => value.Name == rules.Name && (Version < 9 || Absence(value.Scope) == Code.Ok))) return Code.ValueNameInUse;
        var isDefault = rules == new ValueDeclaration(rules.Name);
        if (!isDefault && !Declarations.Contains(old) && Declarations.Count >= Limits.DeclarationsMax) return Code.TooManyValues;

        if (old == rules) return Code.Ok;
        if (old.Unique != rules.Unique) Values.RemoveAll(value => value.Name == rules.Name);
        SetRules(rules);
        return Code.Ok;
    }

    private void SetRules(ValueDeclaration rules)
    {
        Declarations.RemoveAll(other => other.Name == rules.Name);
        if (rules != new ValueDeclaration(rules.Name)) Declarations.Add(rules);
        List<(string, object)> attributes =
        [
            ("name", rules.Name), ("unique", rules.Unique), ("readers", rules.Readers.ToText()), ("writers", rules.Writers.ToText()),
            ("max_bytes", rules.MaxBytes), ("quiet", rules.Quiet),
        ];
        if (rules.Scopes != ScopeKinds.Any) attributes.Add(("scopes", rules.Scopes.ToTexts()));
        Own("value.declared", [.. attributes]);
    }

    private Code Set(SetValue m, string command = "set_value")
    {
        if (StoreGate(m.Scope, m.Name) is not Code.Ok and var refusal) return refusal;
        var (rules, (kind, bytes)) = (RulesOf(m.Name), m.Content);
        if (rules.Scopes != ScopeKinds.Any && !rules.Scopes.HasFlag(KindOf(m.Scope))) return Code.NotAuthorized;
        if (bytes.Length > (rules.MaxBytes == 0 ? Limits.ValueBytesMax : rules.MaxBytes)) return Code.ValueTooLarge;
        if (rules.Unique && bytes.Length > Limits.UniqueValueBytesMax) return Code.ValueTooLarge;
        if (!Enum.IsDefined(kind) || (kind == ValueKind.Text && !Utf8.IsValid(bytes.Span))) return Code.ValueInvalid;
        if (kind == ValueKind.Json && (m.Verdict == Code.ValueInvalid || rules.Unique)) return Code.ValueInvalid;

        _results = new(Flag: Value(m.Scope, m.Name) is not null);
        return IsAddress(m.Scope, m.Name) ? SetAddress(m) : Store(m.Scope, m.Name, m.Content, command);
    }

    private Code Store(Scope scope, string name, ValueContent content, string command)
    {
        var (old, added) = (Value(scope, name), new StoredValue(scope, name, content, Revision));
        if (old?.Content == content) return Code.Ok;
        var others = Values.FindAll(value => value != old);
        if (RulesOf(name).Unique && others.Any(other => Collide(other, added))) return Code.ValueTaken;
        if (!scope.IsCluster && others.Count(other => other.Scope == scope) >= Limits.ScopeValuesMax) return Code.TooManyValues;
        if (others.Append(added).Sum(value => value.Name.Length + value.Content.Bytes.Length + 128) > Limits.ValuesBytesMax) return Code.ValuesFull;

        Values = [.. others, added];
        if (old is not null) Release(old);
        OwnOfValue("value.set", command, added);
        return Code.Ok;
    }

    private Code Remove(RemoveValue m)
    {
        if (WriterGate(m.Scope, m.Name) is not Code.Ok and var refusal) return refusal;
        if (Value(m.Scope, m.Name) is not { } value) return Code.Ok;

        _results = new(Flag: true);
        Values.Remove(value);
        Release(value);
        OwnOfValue("value.removed", "remove_value", value);
        return Code.Ok;
    }

    private Code StoreGate(Scope scope, string name)
    {
        if (WriterGate(scope, name) is not Code.Ok and var refusal) return refusal;
        if (Version < 15 || IsAdmin || scope is not (null, { } node)) return Code.Ok;
        var own = Networks.FindAll(network => network.Member(node.Value) is not null);
        if (own is []) return Code.NotAMember;
        return own.TrueForAll(network => IsSuspended(network, node.Value)) ? Code.Suspended : Code.Ok;
    }

    private Code WriterGate(Scope scope, string name)
    {
        if (Fields(scope.Network, scope.Node) is not Code.Ok and var fault) return fault;
        if (!IsValueName(name)) return Code.ValueNameInvalid;
        return HasLevel(RulesOf(name).Writers, scope) ? Absence(scope) : Code.NotAuthorized;
    }

    /// <summary>Returns the code for a scope that does not exist, or <see cref="Code.Ok"/>.</summary>
    private Code Absence(Scope scope)
    {
        if (scope.Network is not { } id) return scope.Node is { } single && Node(single) is null ? Code.NodeNotFound : Code.Ok;
        if (Network(id) is not { } network) return Code.NetworkNotFound;
        return scope.Node is { } node && network.Member(node.Value) is null ? Code.NotAMember : Code.Ok;
    }

    private bool HasLevel(ValueAccess level, Scope scope) =>
        IsAdmin
        || (level >= ValueAccess.Holder && IsHolder(scope))
        || (level == ValueAccess.Peers && IsPeer(scope))
        || (level == ValueAccess.Viewers && (scope.Network is not { } network || IsViewer(network)));

    private bool IsPeer(Scope scope) => scope switch
    {
        ({ } id, { } holder) when Network(id) is { } network && network.Member(holder.Value) is not null => ArePeers(network, _actor.Node.Value, holder.Value),

        // A member that sees all others may also learn that a node is not a member.
        ({ } id, { } holder) => ActorAsMember(id) is { } member && !AwaitsSteps(member) && !IsSuspended(null, holder.Value)
            && member.Tags.Append("*").Any(tag => Network(id)!.Pairs.Contains($"*:{tag}")),
        ({ } id, null) => ActorAsMember(id) is not null,
        (null, { } holder) => Networks.Exists(network => ArePeers(network, _actor.Node.Value, holder.Value)),
        _ => false,
    };

    private bool IsHolder(Scope scope) =>
        (scope.Node is { } node && _actor.Is(node))
        || (scope.Network is { } network && (HasActiveTokenOf(network) || ActorAsMember(network) is { Role: Role.Owner or Role.Admin }));

    private bool IsViewer(NetworkId network) =>
        IsAdmin || HasActiveTokenOf(network) || Network(network)?.JoinRule == JoinRule.Open || ActorAsMember(network) is not null;

    private bool SeesNode(NodeId node)
    {
        if (IsAdmin || _actor.Is(node)) return true;
        var own = Networks.FindAll(network => network.Member(node.Value) is not null);
        var isKnown = own.Exists(network => HasActiveTokenOf(new(network.Id)) || ActorAsMember(new(network.Id)) is not null)
            || Networks.Exists(network => HasAsked(network, node.Value) && Manages(network));
        var restricting = own.FindAll(network => network.Pairs is not ["*:*"]);
        return isKnown && (restricting is [] || restricting.Exists(Manages) || IsPeer(Scope.Of(node)));

        bool Manages(ModelNetwork network) => IsHolder(Scope.Of(new NetworkId(network.Id)));
    }

    private bool HasActiveTokenOf(NetworkId network) => IsNetworkAdminOf(network) && !HasPausedToken;

    private ModelMember? ActorAsMember(NetworkId network) =>
        _actor.Kind == ActorKind.Node && !IsSuspended(Network(network), _actor.Id) ? Network(network)?.Member(_actor.Id) : null;

    /// <summary>I13: the values of members are compared within their network, and all other values with each other.</summary>
    private static bool Collide(StoredValue one, StoredValue other) =>
        one.Name == other.Name && one.Content.Bytes.Span.SequenceEqual(other.Content.Bytes.Span) && Circle(one.Scope) == Circle(other.Scope);

    private static ScopeKinds KindOf(Scope scope) => scope switch
    {
        (null, null) => ScopeKinds.Cluster,
        (null, _) => ScopeKinds.Node,
        (_, null) => ScopeKinds.Network,
        _ => ScopeKinds.Member,
    };

    private static NetworkId? Circle(Scope scope) => scope.Node is null ? null : scope.Network;

    private static bool IsValueName(string name) =>
        name.Length is >= 1 and <= 128 && name.All(c => "abcdefghijklmnopqrstuvwxyz0123456789._-/:".Contains(c, StringComparison.Ordinal));

    private void OwnOfValue(string action, string command, StoredValue value)
    {
        if (RulesOf(value.Name).Quiet && !_isAudited) return;
        if (!RulesOf(value.Name).Quiet) Own(action, [.. AttributesOf(value)]);
        else Own("request.recorded", [.. AttributesOf(value), ("command", command)]);
    }

    private static IEnumerable<(string, object)> AttributesOf(StoredValue value)
    {
        yield return ("name", value.Name);
        if (value.Scope.Network is { } network) yield return ("network_id", network);
        if (value.Scope.Node is { } node) yield return ("node_id", node);
    }

    private void RemoveLeftovers()
    {
        foreach (var left in Leftovers.OrderBy(member => member.Network).Take(Limits.DeletedMembersMax).ToList()) RemoveLeftover(left);
    }

    private void RemoveLeftoversOf(ModelNode node, int below)
    {
        foreach (var left in Leftovers.FindAll(member => member.Node == node.Id && member.Network < below).OrderBy(member => member.Network))
            RemoveLeftover(left);
    }

    // All networks share the pool of addresses, which remembers the order of their release.
    private bool RemoveLeftover(ModelLeftover member)
    {
        if (!Leftovers.Remove(member)) return false;
        EndValuesWithoutScope();
        return true;
    }

    private ModelLeftover? LeftoverOf(ushort network, uint node) => Leftovers.Find(left => (left.Network, left.Node) == (network, node));

    private void EndValuesWithoutScope()
    {
        Pools = Pools.RemoveRange(Pools.Keys.Where(pool => pool.Network != 0 && Network(new(pool.Network)) is null));
        foreach (var value in Values.FindAll(HasEnded))
        {
            Values.Remove(value);
            Release(value);
        }

        bool HasEnded(StoredValue value) => Absence(value.Scope) != Code.Ok
            && !(value.Scope is ({ } network, { } node) && LeftoverOf(network.Value, node.Value) is not null);
    }
}
