using System.Collections.Immutable;
using System.Net;

namespace Membership.Events;

/// <summary>Makes an event from its action and its attributes. It reverses <see cref="Event.ReadAttributes"/>.</summary>
internal sealed class EventReader(IReadOnlyDictionary<string, object> attributes)
{
    private bool _isIncomplete;

    private NetworkId Network => new((ushort)Number("network_id"));

    private NodeId Target => Node("target_node_id");

    private string? Cause => attributes.GetValueOrDefault("cause") as string;

    private ImmutableArray<string>? OldTags => attributes.ContainsKey("old_tags") ? List<string>("old_tags") : null;

    private Scope Scope => new(attributes.ContainsKey("network_id") ? Network : null, attributes.ContainsKey("node_id") ? Node() : null);

    /// <summary>Returns true when events with this action exist.</summary>
    public static bool IsAction(string action) => new EventReader(ImmutableDictionary<string, object>.Empty).Create(action) is not null;

    /// <summary>Returns null for an unknown action, and when an attribute is missing or has an unknown value.</summary>
    public Event? Read(string action) => Create(action) is var read && !_isIncomplete ? read : null;

    private Event? Create(string action) => action switch
    {
        "address_range.set" => new AddressRangeSet(IPNetwork.TryParse(Text("range"), out var range) ? range : null, Text("value_name")),
        "cluster.held_records_changed" => new HeldRecordsChanged(),
        "cluster.time_corrected" => new ClusterTimeCorrected((long)Get<ulong>("old_time"), (long)Get<ulong>("new_time")) { Watched = new(Scope.Network) },
        "enrolment.finished" => new EnrolmentFinished(Network, Target),
        "identity.external_id_set" => new ExternalIdSet(Node(), Text("external_id")),
        "invite.created" => new InviteCreated(Network, Node("inviter_id"), Target),
        "invite.expired" => new InviteExpired(Network, Target),
        "invite.responded" => new InviteResponded(Node(), Network, Flag("accepted")),
        "invite.revoked" => new InviteRevoked(Network, Target, Text("cause")),
        "join_key.created" => new JoinKeyCreated(
            Network, Number("key_id"), Text("label"), Number("expires_at"), Number("uses"), List<string>("tags"), Number("member_lifetime_s"))
        {
            Enrols = attributes.GetValueOrDefault("enrols") is true,
            RequiresApproval = attributes.GetValueOrDefault("requires_approval") is true,
            NodeLifetimeS = Optional("node_lifetime_s") ?? 0,
        },
        "join_key.removed" => new JoinKeyRemoved(Network, Number("key_id"), Text("cause")),
        "join_request.created" => new JoinRequestCreated(Network, Node()),
        "join_request.removed" => new JoinRequestRemoved(Network, Node(), Text("cause")),
        "member.demoted" => new MemberDemoted(Network, Target, Role("old_role"), Cause),
        "member.expiry_set" => new MemberExpirySet(Network, Target, Number("expires_at")),
        "member.kicked" => new MemberKicked(Target, Network, Role("role")) { OldTags = OldTags },
        "member.promoted" => new MemberPromoted(Network, Target, Role("old_role"), Cause),
        "member.renamed" => new MemberRenamed(Network, Target, Text("name")),
        "member.suspension_set" => new MemberSuspensionSet(Network, Target, Flag("suspended"))
        {
            AwaitsApproval = attributes.GetValueOrDefault("awaits_approval") is true,
        },
        "member_tags.changed" => new MemberTagsChanged(Network, Target, List<string>("tags")) { OldTags = OldTags },
        "network.admin_token_changed" => new NetworkAdminTokenChanged(Network),
        "network.created" => new NetworkCreated(Network, Text("name"), Rule("join_rule"), Node("creator_node_id"), Flag("enterprise"), Flag("managed")),
        "network.deleted" => new NetworkDeleted(Network, Text("name"), (int)Number("members"), Flag("enterprise")),
        "network.enterprise_changed" => new NetworkEnterpriseChanged(Network, Flag("enterprise"), (int)Number("members")),
        "network.expr_policy_cleared" => new ExprPolicyCleared(Network),
        "network.expr_policy_set" => new ExprPolicySet(Network, (int)Number("size")),
        "network.join_rule_changed" => new NetworkJoinRuleChanged(Network, Rule("old_rule"), Rule("new_rule"), Flag("token_changed")),
        "network.joined" => new NetworkJoined(Node(), Network, Role("role")) { KeyId = Optional("key_id") },
        "network.left" => new NetworkLeft(Node(), Network) { Cause = Cause, OldTags = OldTags },
        "network.owner_changed" => new OwnerChanged(Network, Node("old_owner"), Node("new_owner"), Text("cause")),
        "network.ownership_transferred" => new OwnershipTransferred(Network, Node("old_owner"), Node("new_owner"), Role("new_owner_old_role")),
        "network.peer_rules_changed" => PeerRulesChanged.ReadRules(List<string>("pairs")) is { } rules ? new PeerRulesChanged(Network, rules) : null,
        "network.policy_changed" => new NetworkPolicyChanged(Network, Policy("old_"), Policy("new_")),
        "network.renamed" => new NetworkRenamed(Network, Text("old_name"), Text("new_name")),
        "node.deregistered" => new NodeDeregistered(Node()) { Networks = Optional("networks"), Cause = Cause },
        "node.ephemeral_set" => new NodeEphemeralSet(Node(), Number("lifetime_s")),
        "node.expiry_set" => new NodeExpirySet(Node(), Number("expires_at")),
        "node.key_rotated" => new NodeKeyRotated(Node(), Number("key_version")),
        "node.registered" => new NodeRegistered(Node()),
        "node.suspension_set" => new NodeSuspensionSet(Node(), Flag("suspended")) { Watched = new(Scope.Network) },
        "rbac.preassignments_set" => new PreAssignmentsSet(Network, (int)Number("count")),
        "removal.lifted" => new RemovalLifted(Network, Known(PublicKey.TryParse(Text("public_key"), out var pair), pair)),
        "request.recorded" => new RequestRecorded(Text("command"), Scope) { Name = attributes.GetValueOrDefault("name") as string },
        "signing_key.rotated" => new SigningKeyRotated(Number("key_id"), Flag("revoked")),
        "task_exec.changed" => new TaskExecChanged(Node(), Flag("old_enabled"), Flag("new_enabled")),
        "value.declared" => new ValueDeclared(Declaration()),
        "value.removed" => new ValueRemoved(Scope, Text("name")),
        "value.set" => new ValueSet(Scope, Text("name")),
        _ => null,
    };

    private NetworkPolicy Policy(string prefix) => new(
        (int)(Optional(prefix + "max_members") ?? 0),
        attributes.ContainsKey(prefix + "allowed_ports") ? ImmutableArray.CreateRange(List<ulong>(prefix + "allowed_ports"), static port => (ushort)port) : [],
        attributes.GetValueOrDefault(prefix + "description") as string ?? "");

    private ValueDeclaration Declaration() => new(Text("name"))
    {
        Unique = Flag("unique"),
        Readers = Known(ValueAccessText.TryParse(Text("readers"), out var readers), readers),
        Writers = Known(ValueAccessText.TryParse(Text("writers"), out var writers), writers),
        MaxBytes = Number("max_bytes"),
        Quiet = Flag("quiet"),
        Scopes = attributes.ContainsKey("scopes") ? Known(ScopeKindsText.TryParse(List<string>("scopes"), out var scopes), scopes) : ScopeKinds.Any,
    };

    private NodeId Node(string name = "node_id") => new(Number(name));

    private Role Role(string name) => Known(RoleText.TryParse(Text(name), out var role), role);

    private JoinRule Rule(string name) => Known(JoinRuleText.TryParse(Text(name), out var rule), rule);

    private uint Number(string name) => (uint)Get<ulong>(name);

    private uint? Optional(string name) => attributes.ContainsKey(name) ? Number(name) : null;

    private bool Flag(string name) => Get<bool>(name);

    private string Text(string name) => Get<string>(name) ?? "";

    private ImmutableArray<T> List<T>(string name) => [.. (Get<IEnumerable<object>>(name) ?? []).OfType<T>()];

    private T? Get<T>(string name) => attributes.GetValueOrDefault(name) is T value ? value : Known(false, default(T));

    private T Known<T>(bool isKnown, T value)
    {
        _isIncomplete |= !isKnown;
        return value;
    }
}
