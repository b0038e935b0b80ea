using System.Collections.Immutable;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;
using static Membership.Protocol.Commands.AnswerParts;
using Tagged = (Membership.Client.NetworkRef Network, Membership.NodeId Target, System.Collections.Immutable.ImmutableArray<string> Tags);
using Targeted = (Membership.Client.NetworkRef Network, Membership.NodeId Target);

namespace Membership.Protocol.Commands;

/// <summary>The commands for the members of a network.</summary>
internal static class MemberCommands
{
    // The numbers of items that fit into a frame if a node takes 64 bytes, and the tags of a member 7 bytes. Without these limits, the replica would build
    // lists that are too large to send.
    private const int NodesMax = 65_536;
    private const int TagsMax = 600_000;

    private static readonly Field<string> KeyText = Field.PublicKey.As(FieldTypes.Text);
    private static readonly Field<string> SomeExternalId = Field.ExternalId.As(new TextType(id => id.Length > 0, "must not be empty: omit it to select all"));
    private static readonly Field<string> SomeAddress = Field.IpAddress.As(new TextType(IsAddress, "must be an IP address such as 100.64.0.1"));
    private static readonly Field<NodeId> SomeNode = Field.Target.As(FieldTypes.Node);
    private static readonly Field<MemberCursor> AfterMember = Field.After.As(
        new PositionType<MemberCursor>(revision => new(NodeId.Nobody, revision), uint.MaxValue, id => new(new((uint)id))));

    private static readonly Field<ImmutableArray<TagsAnswer>> TagsByNode = new("members", new TagsByNodeType(FieldTypes.Texts), "The tags of each member.", "{}");

    private static readonly Shape<MemberAnswer, MemberInfo> Member = new("Member", a =>
    {
        a.Give(Field.NodeId, m => m.Address.Node);
        var address = a.Take(Field.Address, m => m.Address);
        var role = a.Maybe(Field.Role, m => m.Address.Network.IsBackbone ? null : m.Role) ?? Role.None;
        var tags = a.Maybe(Field.MemberTags, m => m.Address.Network.IsBackbone ? null : m.Tags) ?? [];
        var (taskExec, joinedAt) = (a.Take(Field.TaskExec, m => m.TaskExec), a.Time(Field.JoinedAt, m => m.JoinedAt));
        var (expiresAt, isTemporary) = (a.MaybeTime(Field.ExpiresAt, m => m.ExpiresAt), a.IfTrue(Field.Temporary, m => m.IsTemporary));
        var ownExpiresAt = a.MaybeTime(Field.OwnExpiresAt, m => m.OwnExpiresAt == m.ExpiresAt ? null : m.OwnExpiresAt);
        return new(address, role, tags, taskExec, joinedAt)
        {
            ExpiresAt = expiresAt,
            IsTemporary = isTemporary,
            OwnExpiresAt = isTemporary ? ownExpiresAt ?? expiresAt : null,
            PublicKey = a.Maybe(Field.PublicKey, m => m.PublicKey),
            ExternalId = a.Maybe(Field.ExternalId, m => m.ExternalId),
            RenewedAt = a.MaybeTime(Field.RenewedAt, m => m.RenewedAt),
            TagsSetBy = a.Maybe(Field.TagsSetBy, m => m.TagsSetBy),
            ExpirySetBy = a.Maybe(Field.ExpirySetBy, m => m.ExpirySetBy),
            IsSuspended = a.IfTrue(Field.Suspended, m => m.IsSuspended),
            IsNodeSuspended = a.IfTrue(Field.NodeSuspended, m => m.IsNodeSuspended),
            AwaitsApproval = a.IfTrue(Field.AwaitsApproval, m => m.AwaitsApproval),
            AwaitsSteps = a.IfTrue(Field.AwaitsSteps, m => m.AwaitsSteps),
            Name = a.Maybe(Field.MemberName, m => m.Name),
            IpAddress = a.Maybe(Field.IpAddress, m => m.IpAddress),
            LastSeen = a.MaybeTime(Field.LastSeen, m => m.LastSeen),
            ClaimedName = a.Maybe(Field.ClaimedName, m => m.ClaimedName),
            AdmittedBy = a.Group(Field.KeyId, m => m.AdmittedBy, k => new AdmittingKey(k.Take(Field.KeyId, x => x.KeyId), k.Take(Field.Label, x => x.Label))),
            EarlierRemoval = a.Group(Field.EarlierRemoval, m => m.EarlierRemoval, r => r.Object(Field.EarlierRemoval, JoinCommands.Removal, x => x)),
        };
    });

    public static readonly Change<(NodeId Node, NetworkRef Network, string? Token), JoinNetwork, Admission> JoinNetwork = new(
        "join_network", "Adds a node to a network.", Credential.Any, CommandOrder.ChecksJoinToken,
        request: f => WithProof(new(f.Node(i => i.Node), f.MutatedNetwork(i => i.Network)), f.Filled(Field.Token, i => i.Token)),
        answer: a => a.Of(x => new Admitted(new(x.Mutation.Network, x.Mutation.Node), x.Effects)).Admission(a.Network(x => x.Mutation.Network)))
    {
        NeedsNetwork = _ => true,
        Challenge = m => new(m.Node, SignedText.JoinNetwork(m.Node, m.Network)),
    };

    public static readonly Change<(NodeId Node, NetworkRef Network), LeaveNetwork, NetworkId> LeaveNetwork = new(
        "leave_network", "Removes a node from a network.", Credential.Any, CommandOrder.Pipelined,
        request: f => new LeaveNetwork(f.Node(i => i.Node), f.MutatedNetwork(i => i.Network)),
        answer: a => a.Network(x => x.Mutation.Network))
    {
        Challenge = m => new(m.Node, SignedText.LeaveNetwork(m.Node, m.Network)),
    };

    public static readonly Change<Targeted, KickMember, TargetOfNetwork> KickMember = new(
        "kick_member", "Removes another member from a network.", Credential.Any, CommandOrder.Pipelined,
        request: f => new KickMember(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target)))
    {
        Challenge = m => LegacyChallenge.ForRole(m.Node, node => SignedText.KickMember(node, m.Network, m.Target)),
    };

    public static readonly Change<Targeted, PromoteMember, MemberRole> PromoteMember = new(
        "promote_member", "Promotes a member to network admin.", Credential.Any, CommandOrder.Pipelined,
        request: f => new PromoteMember(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target), a.Take(Field.Role, x => x.Results.Role)))
    {
        Challenge = m => LegacyChallenge.ForRole(m.Node, node => SignedText.PromoteMember(node, m.Network, m.Target)),
    };

    public static readonly Change<Targeted, DemoteMember, MemberRole> DemoteMember = new(
        "demote_member", "Demotes a network admin to a regular member.", Credential.Any, CommandOrder.Pipelined,
        request: f => new DemoteMember(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target), a.Take(Field.Role, x => x.Results.Role)))
    {
        Challenge = m => LegacyChallenge.ForRole(m.Node, node => SignedText.DemoteMember(node, m.Network, m.Target)),
    };

    public static readonly Change<(NetworkRef Network, NodeId? Target), TransferOwnership, OwnershipTransfer> TransferOwnership = new(
        "transfer_ownership", "Transfers network ownership to another member or to the registry.", Credential.Any, CommandOrder.Pipelined,
        request: f => new TransferOwnership(f.MutatedNetwork(i => i.Network), f.Maybe(Field.NewOwnerId, i => i.Target) ?? default, f.ActingNode())
        {
            ToRegistry = f.IfTrue(Field.ToRegistry, i => i.Target is null),
        },
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.OldOwner, x => x.Results.Node), a.Take(Field.NewOwner, x => x.Mutation.NewOwner)))
    {
        Challenge = m => LegacyChallenge.ForRole(m.Node, node => SignedText.TransferOwnership(node, m.Network, m.NewOwner)),
        Example = Field.NewOwnerId,
    };

    public static readonly Change<(NetworkRef Network, NodeId Target, Role Role), SetMember, MemberRole> SetMember = new(
        "set_member", "Adds a member or sets its role, regardless of the join rule.", Credential.Admin, CommandOrder.Pipelined,
        request: f => new SetMember(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Take(Field.Role, i => i.Role)),
        answer: a =>
        {
            var member = new MemberRole(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target), a.Take(Field.Role, x => x.Results.Role));
            a.Give(Field.Existing, x => x.Results.Existed);
            return member with { IsSuspended = a.IfTrue(Field.Suspended, x => x.Effects.IsSuspended(new(x.Mutation.Network, x.Mutation.Target))) };
        });

    public static readonly Change<(NetworkRef Network, NodeId Target, Expiry Expiry), SetMemberExpiry, MemberExpiry> SetMemberExpiry = new(
        "set_member_expiry", "Sets or clears a membership's expiry.", Credential.Any, CommandOrder.Pipelined,
        request: f => new SetMemberExpiry(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Expiry(i => i.Expiry), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target), a.NewExpiry()))
    {
        Example = Field.ExpiresInS,
    };

    public static readonly Change<(NetworkRef Network, NodeId Target, bool Suspended), SetMemberSuspended, MemberSuspension> SetMemberSuspended = new(
        "set_member_suspended", "Suspends or resumes a member.", Credential.Any, CommandOrder.Pipelined,
        request: f => new SetMemberSuspended(
            f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Take(Field.Suspended, i => i.Suspended), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target), a.Take(Field.Suspended, x => x.Mutation.Suspended)));

    public static readonly Change<Tagged, SetMemberTags, MemberTags> SetMemberTags = new(
        "set_member_tags", "Replaces a member's tags.", Credential.Any, CommandOrder.Pipelined,
        request: f =>
        {
            var m = new SetMemberTags(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Take(Field.Tags, i => i.Tags), f.ActingNode());
            return new(m)
            {
                Challenge = () => LegacyChallenge.ForRole(m.Node, node => SignedText.SetMemberTags(node, m.Network, m.Target, f.Reread(Field.Tags, FieldTypes.Text))),
            };
        },
        answer: a => new(
            a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target), a.Take(Field.Tags, x => Mutations.TagChange.WithoutDuplicates(x.Mutation.Tags))));

    public static readonly Change<Tagged, AddMemberTags, TargetOfNetwork> AddMemberTags = new(
        "add_member_tags", "Adds tags to a member.", Credential.Any, CommandOrder.Pipelined,
        request: f => new AddMemberTags(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Take(Field.Tags, i => i.Tags), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target)));

    public static readonly Change<Tagged, RemoveMemberTags, TargetOfNetwork> RemoveMemberTags = new(
        "remove_member_tags", "Removes tags from a member.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RemoveMemberTags(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.Take(Field.Tags, i => i.Tags), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target)));

    public static readonly Question<(NetworkId Network, NodeSelection? Selection), ListNodes, Page<MemberAnswer, MemberCursor>, ListPage<MemberInfo>> ListNodes = new(
        "list_nodes", "Lists the members of a network.",
        request: f => new(f.Take(Field.NetworkId, i => i.Network), f.Limit(), f.After(AfterMember), f.Requester()) { Selection = Selection(f.Of(i => i.Selection)) },
        find: (q, s) => FindNodes(q, s.State),
        answer: a =>
        {
            a.Give(Field.NetworkId, x => x.Network);
            return new(a.List(Field.Nodes, Member, x => x.Value.Items), a.Maybe(Field.Next, x => CursorOf(x.Value.Next)));
        });

    public static readonly Question<(NetworkId Network, NodeId Target), GetMemberRole, RoleAnswer, MemberRole> GetMemberRole = new(
        "get_member_role", "Returns a member's role.",
        request: f => new(f.Take(Field.NetworkId, i => i.Network), f.Take(Field.Target, i => i.Target)),
        find: (q, s) => s.State.GetMemberRole(q.Id, q.Target),
        answer: a => new(a.Network(x => x.Value.Network), a.Take(Field.Target, x => x.Value.Target), a.Take(Field.Role, x => x.Value.Role))
        {
            IsSuspended = a.IfTrue(Field.Suspended, x => x.Value.IsSuspended),
        });

    public static readonly Question<(NetworkId Network, NodeId? Target), GetMemberTags, FoundTags, ListPage<MemberTags>> GetMemberTags = new(
        "get_member_tags", "Returns the tags of one member, or of all members.",
        request: f => new(f.Take(Field.NetworkId, i => i.Network), f.Maybe(Field.Target, i => i.Target) is { IsNobody: false } one ? one : null, f.Limit(), f.After(AfterMember)),
        find: (q, s) => FindTags(q, s.State),
        answer: a =>
        {
            var network = a.Network(x => x.Network);
            var one = a.Group(Field.Target, x => x.Value.One, t => new MemberTags(network, t.Take(Field.Target, m => m.Node), t.Take(Field.Tags, m => m.Tags)));
            var all = a.Maybe(TagsByNode, x => x.Value.All?.Items) ?? [];
            return new(one is null ? [.. all.Select(m => new MemberTags(network, m.Node, m.Tags))] : [one], a.Maybe(Field.Next, x => CursorOf(x.Value.All?.Next)));
        });

    private static ParsedMutation<JoinNetwork> WithProof(JoinNetwork mutation, string? token) =>
        token is null ? mutation : new ParsedMutation<JoinNetwork>(mutation) { Complete = Prove(mutation, token), CarriesToken = true };

    private static Func<IProposalInputs, JoinNetwork> Prove(JoinNetwork mutation, string token) => inputs => mutation with { Proof = inputs.MakeProof(mutation.Network, token) };

    // The backbone has the order of the ids.
    private static PageCursor? CursorOf(MemberCursor? next) => next is { Node.IsNobody: false } last ? Cursor(last.Node.Value) : RevisionCursor(next?.JoinRevision);

    private static NodeSelection? Selection(Fields<NodeSelection?> f)
    {
        var details = f.IfTrue(Field.Details, s => s is not null);
        var (key, externalId) = (f.Criterion(KeyText, s => s?.PublicKey?.ToString()), f.Criterion(SomeExternalId, s => s?.ExternalId));
        var isExact = f.Maybe(Field.Exact, s => s?.ExternalId is null ? null : s.Exact) ?? true;
        var isOverdue = f.IfTrue(Field.LeaseOverdue, s => s is { LeaseOverdue: true });
        var selection = NodeSelection.All with
        {
            Node = f.Maybe(SomeNode, s => s?.Node),
            Name = f.Criterion(Field.MemberName, s => s?.Name),
            IpAddress = f.Criterion(SomeAddress, s => s?.IpAddress),
            NotSeenSince = f.MaybeTime(Field.NotSeenSince, s => s?.NotSeenSinceMs is { } since ? Math.Max(0, since) : null),
        };
        if (!details && !isOverdue && key is null && externalId is null && selection == NodeSelection.All) return null;

        // A key that cannot be parsed becomes a key that no node can have.
        _ = PublicKey.TryParse(key, out var read);
        return selection with { PublicKey = key is null ? null : read, ExternalId = externalId, Exact = isExact, LeaseOverdue = isOverdue };
    }

    private static bool IsAddress(string text) => AddressPlan.ParseAddress(text) is not null;

    // A caller that selects one member and receives all of them would take each of them for a match.
    private static Found<Page<MemberAnswer, MemberCursor>> FindNodes(ListNodes q, Viewer state)
    {
        if (q.Selection is not { } selection) return Whole(state.ListNodes(q.Id, q.Limit ?? NodesMax, q.After), q.Limit);
        NamedField? selector = selection switch
        {
            _ when q.Id.IsBackbone => null,
            { PublicKey: not null } => Field.PublicKey,
            { ExternalId: not null } => Field.ExternalId,
            { LeaseOverdue: true } => Field.LeaseOverdue,
            _ => null,
        };
        if (selector is not null)
            return ErrorAnswer.From(RequestFault.Argument(selector.Name) with { Problem = "selects nodes only in the backbone: set network_id to 0" });
        return Whole(state.ListAllNodes(selection with { Network = q.Id }, q.Limit ?? NodesMax, q.After), q.Limit);
    }

    private static Found<FoundTags> FindTags(GetMemberTags q, Viewer state)
    {
        if (q.Target is { } target) return state.GetMemberTags(q.Id, target) is var one && one.IsOk ? new Found<FoundTags>(new(one.Answer, null)) : new ErrorAnswer(one.Code);
        var all = Whole(state.GetAllMemberTags(q.Id, q.Limit ?? TagsMax, q.After), q.Limit);
        return all.Error ?? new Found<FoundTags>(new(null, all.Value));
    }
}

/// <summary>The tags of one member, or of a page of members.</summary>
internal sealed record FoundTags(TagsAnswer? One, Page<TagsAnswer, MemberCursor>? All);
