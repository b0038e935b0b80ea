using System.Collections.Immutable;
using System.Globalization;
using Membership.Events;
using Membership.Serialization;

namespace Membership.Audit;

/// <summary>Converts a stored record back into its event.</summary>
/// <remarks>
/// A record lacks three things: the version of the actor's credential, the audience of a deleted network, and the unchanged fields of a policy.
/// </remarks>
internal ref struct RecordedEvent(ReadOnlyMemory<byte> encoded)
{
    private FieldReader _r = new(encoded);

    // The number of attributes that were not read yet.
    private int _left;

    /// <summary>Reads the event of an audit record or of a record of the value trail.</summary>
    /// <exception cref="FormatViolationException">The record has another form or an unknown action.</exception>
    public AppliedEvent Read()
    {
        _r.ReadArrayHeaderOf(AuditRecordFormat.FieldCount);
        _r.ReadUInt64();
        var (revision, time, actor, role) = (_r.ReadUInt64(), _r.ReadTime(), _r.ReadText(), string.Intern(_r.ReadText()));
        RequestId? id = _r.TryReadNil() ? null : _r.ReadRequestId();
        var action = _r.ReadText();
        _left = _r.ReadMapHeader();
        var happened = ReadEvent(action);
        if (IsNext("audit_reason"u8)) Text();
        var person = IsNext("on_behalf_of"u8) ? Text() : null;
        if (_left != 0) throw new FormatViolationException("unknown attributes");
        return new(revision, time, ActorOf(actor, role), role, id, happened) { OnBehalfOf = person };
    }

    /// <summary>After <see cref="Read"/>, reads the last field of a record of the value trail: the number of the audit record that precedes it.</summary>
    public ulong ReadAuditNumber() => _r.ReadUInt64();

    private static Actor ActorOf(string text, string role)
    {
        var id = text.AsSpan(text.IndexOf(':', StringComparison.Ordinal) + 1);
        if (text.StartsWith("key:", StringComparison.Ordinal)) return PublicKey.TryParse(id, null, out var key) ? Actor.ForKey(key) : default;
        if (!uint.TryParse(id, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var number)) return Actor.System;
        if (text.StartsWith("node:", StringComparison.Ordinal)) return Actor.ForNode(new(number));
        return text.StartsWith("admin:", StringComparison.Ordinal)
            ? Actor.Admin(number)
            : Actor.NetworkAdmin(new((ushort)number), version: 0, role == "owner" ? Role.Owner : Role.Admin);
    }

    // The arguments are in the order in which each event writes its attributes.
    private Event ReadEvent(string action) => action switch
    {
        "network.joined" => new NetworkJoined(Node(), Network(), NextRole()) { KeyId = IsNext("key_id"u8) ? (uint)Number() : null },
        "network.left" => new NetworkLeft(Node(), Network()) { Cause = OptionalCause(), OldTags = OldTags() },
        "member.kicked" => new MemberKicked(Node(), Network(), NextRole()) { OldTags = OldTags() },
        "member_tags.changed" => new MemberTagsChanged(Network(), Node(), Texts()) { OldTags = OldTags() },
        "member.promoted" or "member.demoted" => ReadRoleChange(),
        "node.registered" => new NodeRegistered(Node()),
        "node.deregistered" => new NodeDeregistered(Node()) { Networks = IsNext("networks"u8) ? (uint)Number() : null, Cause = OptionalCause() },
        "node.key_rotated" => new NodeKeyRotated(Node(), (uint)Number()),
        "identity.external_id_set" => new ExternalIdSet(Node(), Text()),
        "task_exec.changed" => new TaskExecChanged(Node(), Flag(), Flag()),
        "network.created" => new NetworkCreated(Network(), Text(), Rule(), Node(), Flag(), Flag()),
        "network.deleted" => new NetworkDeleted(Network(), Text(), (int)Number(), Flag()),
        "network.renamed" => new NetworkRenamed(Network(), Text(), Text()),
        "network.enterprise_changed" => new NetworkEnterpriseChanged(Network(), Flag(), (int)Number()),
        "network.join_rule_changed" => new NetworkJoinRuleChanged(Network(), Rule(), Rule(), Flag()),
        "network.admin_token_changed" => new NetworkAdminTokenChanged(Network()),
        "network.policy_changed" => ReadPolicyChange(),
        "network.expr_policy_set" => new ExprPolicySet(Network(), (int)Number()),
        "network.expr_policy_cleared" => new ExprPolicyCleared(Network()),
        "rbac.preassignments_set" => new PreAssignmentsSet(Network(), (int)Number()),
        "network.owner_changed" => new OwnerChanged(Network(), Node(), Node(), Text()),
        "network.ownership_transferred" => new OwnershipTransferred(Network(), Node(), Node(), NextRole()),
        "invite.created" => new InviteCreated(Network(), Node(), Node()),
        "invite.responded" => new InviteResponded(Node(), Network(), Flag()),
        "invite.revoked" => new InviteRevoked(Network(), Node(), Text()),
        "invite.expired" => new InviteExpired(Network(), Node()),
        "cluster.time_corrected" => new ClusterTimeCorrected((long)Number(), (long)Number()),
        "value.set" => new ValueSet(NextScope(), Text()),
        "value.removed" => new ValueRemoved(NextScope(), Text()),
        "value.declared" => new ValueDeclared(NextDeclaration()),
        "member.expiry_set" => new MemberExpirySet(Network(), Node(), (uint)Number()),
        "node.expiry_set" => new NodeExpirySet(Node(), (uint)Number()),
        "node.ephemeral_set" => new NodeEphemeralSet(Node(), (uint)Number()),
        "request.recorded" => new RequestRecorded(Text(), NextScope()) { Name = IsNext("name"u8) ? Text() : null },
        "join_key.created" => new JoinKeyCreated(Network(), (uint)Number(), Text(), (uint)Number(), (uint)Number(), Texts(), (uint)Number())
        {
            Enrols = IsNext("enrols"u8) && Flag(),
            NodeLifetimeS = IsNext("node_lifetime_s"u8) ? (uint)Number() : 0,
        },
        "join_key.removed" => new JoinKeyRemoved(Network(), (uint)Number(), Text()),
        "join_request.created" => new JoinRequestCreated(Network(), Node()),
        "join_request.removed" => new JoinRequestRemoved(Network(), Node(), Text()),
        "removal.lifted" => new RemovalLifted(Network(), PublicKey.TryParse(Text(), out var pair) ? pair : throw new FormatViolationException("public key")),
        "network.peer_rules_changed" => new PeerRulesChanged(Network(), PeerRulesChanged.ReadRules(Texts()) ?? throw new FormatViolationException("pairs")),
        "member.suspension_set" => new MemberSuspensionSet(Network(), Node(), Flag()),
        "node.suspension_set" => new NodeSuspensionSet(Node(), Flag()),
        "signing_key.rotated" => new SigningKeyRotated((uint)Number(), Flag()),
        _ => throw new FormatViolationException("unknown action"),
    };

    private Event ReadRoleChange()
    {
        var (target, network, oldRole, newRole) = (Node(), Network(), NextRole(), NextRole());
        var cause = OptionalCause();
        return newRole == Role.Admin ? new MemberPromoted(network, target, oldRole, cause) : new MemberDemoted(network, target, oldRole, cause);
    }

    private NetworkPolicyChanged ReadPolicyChange()
    {
        var (network, old, changed) = (Network(), NetworkPolicy.None, NetworkPolicy.None);
        if (IsNext("old_max_members"u8)) (old, changed) = (old with { MaxMembers = (int)Number() }, changed with { MaxMembers = (int)Number() });
        if (IsNext("old_allowed_ports"u8)) (old, changed) = (old with { AllowedPorts = Ports() }, changed with { AllowedPorts = Ports() });
        if (IsNext("old_description"u8)) (old, changed) = (old with { Description = Text() }, changed with { Description = Text() });
        return new(network, old, changed);
    }

    private string? OptionalCause() => IsNext("cause"u8) ? Text() : null;

    private ImmutableArray<string>? OldTags() => IsNext("old_tags"u8) ? Texts() : null;

    private ValueDeclaration NextDeclaration() => new(Text())
    {
        Unique = Flag(),
        Readers = Access(),
        Writers = Access(),
        MaxBytes = (uint)Number(),
        Quiet = Flag(),
        Scopes = ScopeKindsText.TryParse(IsNext("scopes"u8) ? Texts() : [], out var kinds) ? kinds : throw new FormatViolationException("scopes"),
    };

    private Scope NextScope() => new(IsNext("network_id"u8) ? Network() : null, IsNext("node_id"u8) ? Node() : null);

    private readonly bool IsNext(ReadOnlySpan<byte> name)
    {
        var ahead = _r;
        return _left > 0 && ahead.ReadUtf8().SequenceEqual(name);
    }

    private void SkipName()
    {
        if (_left-- == 0) throw new FormatViolationException("missing attributes");
        _r.ReadUtf8();
    }

    private ulong Number()
    {
        SkipName();
        return _r.ReadUInt64();
    }

    private bool Flag()
    {
        SkipName();
        return _r.ReadBoolean();
    }

    private string Text()
    {
        SkipName();
        return _r.ReadText();
    }

    private ImmutableArray<string> Texts()
    {
        SkipName();
        return _r.ReadTexts(int.MaxValue);
    }

    private ImmutableArray<ushort> Ports()
    {
        SkipName();
        var ports = ImmutableArray.CreateBuilder<ushort>();
        for (var count = _r.ReadArrayHeader(int.MaxValue); count > 0; count--) ports.Add(_r.ReadUInt16());
        return ports.DrainToImmutable();
    }

    private NodeId Node() => new((uint)Number());

    private NetworkId Network() => new((ushort)Number());

    private Role NextRole() => RoleText.TryParse(Text(), out var role) ? role : throw new FormatViolationException("role");

    private JoinRule Rule() => JoinRuleText.TryParse(Text(), out var rule) ? rule : throw new FormatViolationException("join rule");

    private ValueAccess Access() => ValueAccessText.TryParse(Text(), out var access) ? access : throw new FormatViolationException("access");
}
