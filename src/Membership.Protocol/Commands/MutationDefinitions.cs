using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using static Membership.Protocol.Commands.MutationReaders;

namespace Membership.Protocol.Commands;

/// <summary>The table of mutations, with one row per command.</summary>
/// <remarks>
/// To add a mutation, add a row. The compiler reports each missing column. The <see cref="CommandOrder"/> is important for security: a command that changes a
/// credential must have <see cref="CommandOrder.ChangesCredential"/>, because later requests must be checked with the new credential.
/// </remarks>
internal static class MutationDefinitions
{
    public static IReadOnlyList<MutationDefinition> Rows { get; } =
    [
        new MutationDefinition<RegisterNode>("register_node", Credential.Any, CommandOrder.Pipelined,
            read: ReadRegisterNode,
            answer: (_, a) => a.Write(FieldNames.NodeId, a.Results.Node).Write(AnswerNames.Existing, a.Results.Flag)),
        DeregisterNode("deregister_node"),
        new MutationDefinition<RotateNodeKey>("rotate_node_key", Credential.Any, CommandOrder.ChangesCredential,
            read: ReadRotateNodeKey,
            answer: (_, a) => a.Write(FieldNames.NodeId, a.Results.Node).Write(AnswerNames.KeyVersion, a.Results.Number)),
        new MutationDefinition<SetExternalId>("set_external_id", Credential.Admin, CommandOrder.Pipelined,
            read: f => new SetExternalId(f.Node(), f.Text(FieldNames.ExternalId)),
            answer: (m, a) => a.Write(FieldNames.NodeId, a.Results.Node).Write(FieldNames.ExternalId, m.ExternalId)),
        new MutationDefinition<SetTaskExec>("set_task_exec", Credential.Any, CommandOrder.Pipelined,
            read: f => new SetTaskExec(f.Node(), f.Flag("enabled")),
            answer: (m, a) => a.Write(FieldNames.NodeId, a.Results.Node).Write(AnswerNames.TaskExec, m.Enabled),
            challenge: m => new(m.Node, SignedText.SetTaskExec(m.Node))),
        new MutationDefinition<CreateNetwork>("create_network", Credential.Admin, CommandOrder.Pipelined,
            read: ReadCreateNetwork,
            answer: (m, a) => a.Write(FieldNames.NetworkId, a.Results.Network).Write(FieldNames.Name, m.Name)
                .Write(FieldNames.JoinRule, m.JoinRule.ToText()).Write(FieldNames.Enterprise, m.Enterprise)
                .WriteIfTrue(AnswerNames.Managed, m.Rules is not null)),
        new MutationDefinition<DeleteNetwork>("delete_network", Credential.Any, CommandOrder.Pipelined,
            read: f => new DeleteNetwork(f.MutatedNetwork(), f.OptionalNode()),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network),
            challenge: m => LegacyChallenge.ForRole(m.Node, node => SignedText.DeleteNetwork(node, m.Network))),
        new MutationDefinition<RenameNetwork>("rename_network", Credential.Any, CommandOrder.Pipelined,
            read: f => new RenameNetwork(f.MutatedNetwork(), f.Text(FieldNames.Name), f.OptionalNode()),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Write(FieldNames.Name, m.Name),
            challenge: m => LegacyChallenge.ForRole(m.Node, node => SignedText.RenameNetwork(node, m.Network, m.Name))),
        new MutationDefinition<SetNetworkEnterprise>("set_network_enterprise", Credential.Admin, CommandOrder.Pipelined,
            read: f => new SetNetworkEnterprise(f.MutatedNetwork(), f.Flag(FieldNames.Enterprise)),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Write(FieldNames.Enterprise, m.Enterprise)),
        new MutationDefinition<SetJoinRule>("set_join_rule", Credential.Any, CommandOrder.ChangesCredential,
            read: ReadSetJoinRule,
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Write(FieldNames.JoinRule, m.JoinRule.ToText())),
        new MutationDefinition<SetNetworkAdminToken>("set_network_admin_token", Credential.Any, CommandOrder.ChangesCredential,
            read: ReadSetNetworkAdminToken,
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network)),
        new MutationDefinition<SetNetworkPolicy>("set_network_policy", Credential.Any, CommandOrder.Pipelined,
            read: ReadSetNetworkPolicy,
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Json.WritePolicy(a.Network?.Network?.Policy),
            needsNetwork: _ => true),
        new MutationDefinition<SetExprPolicy>("set_expr_policy", Credential.Any, CommandOrder.Pipelined,
            read: ReadSetExprPolicy,
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).WriteIfTrue("cleared", m.Document.IsEmpty)),
        new MutationDefinition<SetRbacPreassignments>("set_rbac_preassignments", Credential.Admin, CommandOrder.Pipelined,
            read: f => new SetRbacPreassignments(f.MutatedNetwork(), f.Objects("roles", PreAssignmentKeys, ReadPreAssignment)),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Write("count", a.Results.Number)),
        new MutationDefinition<JoinNetwork>("join_network", Credential.Any, CommandOrder.ChecksJoinToken,
            read: ReadJoinNetwork,
            answer: (m, a) => WriteAdmission(a, m.Network, m.Node),
            needsNetwork: _ => true,
            challenge: m => new(m.Node, SignedText.JoinNetwork(m.Node, m.Network))),
        new MutationDefinition<LeaveNetwork>("leave_network", Credential.Any, CommandOrder.Pipelined,
            read: f => new LeaveNetwork(f.Node(), f.MutatedNetwork()),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network),
            challenge: m => new(m.Node, SignedText.LeaveNetwork(m.Node, m.Network))),
        new MutationDefinition<KickMember>("kick_member", Credential.Any, CommandOrder.Pipelined,
            read: f => new KickMember(f.MutatedNetwork(), f.Node(FieldNames.Target), f.OptionalNode()),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target),
            challenge: m => LegacyChallenge.ForRole(m.Node, node => SignedText.KickMember(node, m.Network, m.Target))),
        new MutationDefinition<PromoteMember>("promote_member", Credential.Any, CommandOrder.Pipelined,
            read: f => new PromoteMember(f.MutatedNetwork(), f.Node(FieldNames.Target), f.OptionalNode()),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target).Write(AnswerNames.Role, a.Results.Role.ToText()),
            challenge: m => LegacyChallenge.ForRole(m.Node, node => SignedText.PromoteMember(node, m.Network, m.Target))),
        new MutationDefinition<DemoteMember>("demote_member", Credential.Any, CommandOrder.Pipelined,
            read: f => new DemoteMember(f.MutatedNetwork(), f.Node(FieldNames.Target), f.OptionalNode()),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target).Write(AnswerNames.Role, a.Results.Role.ToText()),
            challenge: m => LegacyChallenge.ForRole(m.Node, node => SignedText.DemoteMember(node, m.Network, m.Target))),
        new MutationDefinition<TransferOwnership>("transfer_ownership", Credential.Any, CommandOrder.Pipelined,
            read: f => new TransferOwnership(f.MutatedNetwork(), f.Node("new_owner_id"), f.OptionalNode()),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Write("old_owner", a.Results.Node).Write("new_owner", m.NewOwner),
            challenge: m => LegacyChallenge.ForRole(m.Node, node => SignedText.TransferOwnership(node, m.Network, m.NewOwner))),
        new MutationDefinition<SetMemberTags>("set_member_tags", Credential.Any, CommandOrder.Pipelined,
            read: ReadSetMemberTags,
            answer: (m, a) => a.WriteTarget(m.Network, m.Target).Json.WriteTexts(AnswerNames.Tags, m.Tags.Distinct(StringComparer.Ordinal))),
        new MutationDefinition<AddMemberTags>("add_member_tags", Credential.Any, CommandOrder.Pipelined,
            read: f => new AddMemberTags(f.MutatedNetwork(), f.Node(FieldNames.Target), ReadTags(f), f.OptionalNode()),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target)),
        new MutationDefinition<RemoveMemberTags>("remove_member_tags", Credential.Any, CommandOrder.Pipelined,
            read: f => new RemoveMemberTags(f.MutatedNetwork(), f.Node(FieldNames.Target), ReadTags(f), f.OptionalNode()),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target)),
        new MutationDefinition<InviteToNetwork>("invite_to_network", Credential.Any, CommandOrder.Pipelined,
            read: f => new InviteToNetwork(f.MutatedNetwork(), f.Node("inviter_id"), f.Node(FieldNames.Target)),
            answer: (m, a) =>
            {
                a.WriteTarget(m.Network, m.Target);
                if (a.Results.Flag) a.Write("status", "already_invited");
            },
            challenge: m => LegacyChallenge.ForRole(m.Inviter, inviter => SignedText.Invite(inviter, m.Network, m.Target))),
        new MutationDefinition<RespondInvite>("respond_invite", Credential.Any, CommandOrder.Pipelined,
            read: f => new RespondInvite(f.Node(), f.MutatedNetwork(), f.Flag("accept")),
            answer: (m, a) =>
            {
                if (m.Accept) WriteAdmission(a, m.Network, m.Node);
                else a.Write(FieldNames.NetworkId, m.Network);
                a.Write("accepted", m.Accept);
            },
            needsNetwork: m => m.Accept,
            challenge: m => new(m.Node, SignedText.RespondInvite(m.Node, m.Network))),
        new MutationDefinition<RevokeInvite>("revoke_invite", Credential.Any, CommandOrder.Pipelined,
            read: f => new RevokeInvite(f.MutatedNetwork(), f.Node(FieldNames.Target), f.OptionalNode()),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target)),
        new MutationDefinition<SetMember>("set_member", Credential.Admin, CommandOrder.Pipelined,
            read: f => new SetMember(f.MutatedNetwork(), f.Node(FieldNames.Target), Role.Member + (byte)f.Word(AnswerNames.Role, "member", "admin", "owner")),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target).Write(AnswerNames.Role, a.Results.Role.ToText()).Write(AnswerNames.Existing, a.Results.Flag)),

        new MutationDefinition<SetMemberExpiry>("set_member_expiry", Credential.Any, CommandOrder.Pipelined,
            read: f => new SetMemberExpiry(f.MutatedNetwork(), f.Node(FieldNames.Target), LifetimeReaders.ReadExpiry(f, isRequired: true), f.OptionalNode()),
            answer: (m, a) => a.WriteTarget(m.Network, m.Target).WriteEnd()),

        new MutationDefinition<SetNodeExpiry>("set_node_expiry", Credential.Admin, CommandOrder.Pipelined,
            read: f => new SetNodeExpiry(f.Node(), LifetimeReaders.ReadExpiry(f, isRequired: true)),
            answer: (m, a) => a.Write(FieldNames.NodeId, m.Node).WriteEnd()),

        new MutationDefinition<SetNodeEphemeral>("set_node_ephemeral", Credential.Any, CommandOrder.Pipelined,
            read: f => new SetNodeEphemeral(f.Node(), (uint)f.Number(FieldNames.Lifetime, uint.MaxValue)),
            answer: (m, a) => a.Write(FieldNames.NodeId, m.Node).WriteEnd()),

        new MutationDefinition<RenewNode>("renew_node", Credential.Any, CommandOrder.Pipelined,
            read: f => new RenewNode(f.Node()),
            answer: (m, a) => a.Write(FieldNames.NodeId, m.Node).WriteEnd()),

        new MutationDefinition<CreateJoinKey>("create_join_key", Credential.Any, CommandOrder.Pipelined,
            read: LifetimeReaders.ReadCreateJoinKey,
            answer: WriteJoinKey),

        new MutationDefinition<RevokeJoinKey>("revoke_join_key", Credential.Any, CommandOrder.Pipelined,
            read: f => new RevokeJoinKey(f.MutatedNetwork(), (uint)f.Number(FieldNames.KeyId, uint.MaxValue), f.OptionalNode()),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Write(FieldNames.KeyId, m.KeyId)),

        new MutationDefinition<JoinWithKey>("join_with_key", Credential.Any, CommandOrder.ChecksJoinToken,
            read: LifetimeReaders.ReadJoinWithKey,
            answer: (m, a) => WriteAdmission(a.WriteEnd(), m.Network, m.Node),
            needsNetwork: _ => true),

        new MutationDefinition<RequestJoin>("request_join", Credential.Any, CommandOrder.Pipelined,
            read: f => new RequestJoin(f.Node(), f.MutatedNetwork()),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network).Write(AnswerNames.Existing, a.Results.Flag)),

        new MutationDefinition<DecideJoinRequest>("decide_join_request", Credential.Any, CommandOrder.Pipelined,
            read: f => new DecideJoinRequest(f.MutatedNetwork(), f.Node(FieldNames.Target), f.Flag("approve"), f.OptionalNode()),
            answer: (m, a) =>
            {
                a.WriteTarget(m.Network, m.Target);
                if (m.Approve) a.Write(AnswerNames.Role, a.Results.Role.ToText());
            }),

        new MutationDefinition<WithdrawJoinRequest>("withdraw_join_request", Credential.Any, CommandOrder.Pipelined,
            read: f => new WithdrawJoinRequest(f.Node(), f.MutatedNetwork()),
            answer: (m, a) => a.Write(FieldNames.NetworkId, m.Network)),

        new MutationDefinition<RotateSigningKey>("rotate_signing_key", Credential.Admin, CommandOrder.Pipelined,
            read: f => new RotateSigningKey(f.OptionalFlag("revoke")),
            answer: (_, a) => a.Write(FieldNames.KeyId, a.Results.Number)),

        new MutationDefinition<CorrectClusterTime>("correct_cluster_time", Credential.Admin, CommandOrder.Pipelined,
            read: f => new CorrectClusterTime { Confirms = f.OptionalFlag("confirm") },
            answer: (_, a) => a.Write("set_back_s", a.Results.Number)),
        new MutationDefinition<DeclareValue>("declare_value", Credential.Admin, CommandOrder.Pipelined,
            read: ValueReaders.ReadDeclareValue,
            answer: (m, a) => a.Write(FieldNames.Name, m.Declaration.Name)),
        new MutationDefinition<SetValue>("set_value", Credential.Any, CommandOrder.Pipelined,
            read: ValueReaders.ReadSetValue,
            answer: (m, a) => a.Write(FieldNames.Name, m.Name).Write(AnswerNames.Existing, a.Results.Flag)),
        new MutationDefinition<RemoveValue>("remove_value", Credential.Any, CommandOrder.Pipelined,
            read: f => new RemoveValue(ValueReaders.ReadScope(f), f.Text(FieldNames.Name)),
            answer: (m, a) => a.Write(FieldNames.Name, m.Name).Write(AnswerNames.Existing, a.Results.Flag)),

        // MutationCommand writes the answers of the steps. A dry run must see the earlier changes of its connection, so it is never pipelined.
        new MutationDefinition<RunTransaction>("run_transaction", Credential.Any, CommandOrder.ChecksJoinToken, TransactionReader.Read, (_, _) => { }),
        new MutationDefinition<RunTransaction>(FieldNames.DryRun, Credential.Any, CommandOrder.ChangesCredential, TransactionReader.Read, (_, _) => { }),
    ];

    /// <summary>The commands that only stock clients of the Pilot Protocol send.</summary>
    public static IReadOnlyList<MutationDefinition> StockRows { get; } =
    [
        new MutationDefinition<RegisterNode>("register", Credential.Any, CommandOrder.Pipelined,
            read: ReadStockRegister,
            answer: (m, a) => a.Write(FieldNames.NodeId, a.Results.Node).Write(FieldNames.NetworkId, NetworkId.Backbone)
                .Write(AnswerNames.Address, new NodeAddress(NetworkId.Backbone, a.Results.Node).ToString())
                .Write(FieldNames.PublicKey, m.PublicKey.ToString())),
        DeregisterNode("deregister"),
        new MutationDefinition<RotateNodeKey>("rotate_key", Credential.Any, CommandOrder.ChangesCredential,
            read: ReadStockRotateKey,
            answer: (m, a) => a.Write(FieldNames.NodeId, m.Node)
                .Write(AnswerNames.Address, new NodeAddress(NetworkId.Backbone, m.Node).ToString())
                .Write(FieldNames.PublicKey, m.PublicKey.ToString())),
    ];

    private static MutationDefinition<DeregisterNode> DeregisterNode(string name) => new(name, Credential.Any, CommandOrder.Pipelined,
        read: f => new DeregisterNode(f.Node()),
        answer: (_, a) => a.Write(FieldNames.NodeId, a.Results.Node).Write(AnswerNames.Existing, a.Results.Flag),
        challenge: m => new(m.Node, SignedText.Deregister(m.Node)));

    // The limits come from the request. Only the state knows the date of an expiry that was given in seconds.
    private static void WriteJoinKey(CreateJoinKey m, MutationAnswer a)
    {
        a.Write(FieldNames.NetworkId, m.Network).Write(FieldNames.KeyId, a.Results.Number);
        if (a.JoinKeys is { } keys) a.Write(FieldNames.Key, keys.Reveal(m.Network, a.Results.Number));
        if (m.Expiry.Seconds > 0) a.Write(m.Expiry.IsDate ? FieldNames.ExpiresAt : FieldNames.ExpiresIn, (ulong)m.Expiry.Seconds);
        if (m.Expiry is { Seconds: > 0, IsDate: false } && a.JoinKeys?.FindExpiry(m.Network, a.Results.Number) is { } date) a.Write(FieldNames.ExpiresAt, (ulong)date / 1000);
        a.Write("uses", m.Uses).Write(FieldNames.MemberLifetime, m.MemberLifetimeS).Json.WriteTexts(AnswerNames.Tags, m.Tags.Distinct(StringComparer.Ordinal));
    }

    private static void WriteAdmission(MutationAnswer a, NetworkId network, NodeId node)
    {
        a.Write(FieldNames.NetworkId, network)
            .Write(AnswerNames.Address, new NodeAddress(network, node).ToString())
            .Write(AnswerNames.Role, a.Results.Role.ToText());
        a.Json.WriteRules(a.Network?.Network?.Rules);
        a.Json.WriteExprPolicy(a.Network?.ExprPolicy);
    }
}
