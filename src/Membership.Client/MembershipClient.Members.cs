using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Membership.Protocol.Commands;
using Membership.Queries;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Adds a node to a network.</summary>
    /// <param name="node">The node.</param>
    /// <param name="network">The network.</param>
    /// <param name="token">The join token, if the join rule of the network is <see cref="JoinRule.Token"/>. Admins need it, too.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/join_network/*"/></returns>
    public Task<ClientOutcome<Admission>> JoinNetworkAsync(NodeId node, NetworkId network, string? token = null, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.JoinNetwork.With((node, network, token)), cancel);

    /// <summary>Ends a node's membership of a network.</summary>
    /// <returns><include file="Commands.xml" path="commands/leave_network/*"/></returns>
    public Task<ClientOutcome<NetworkId>> LeaveNetworkAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.LeaveNetwork.With((node, network)), cancel);

    /// <summary>Removes a member from an enterprise network.</summary>
    /// <remarks>
    /// The join keys that have admitted the machine then refuse it: see <see cref="ListRemovalsAsync"/>. The tokens that the member has set stay valid, unless
    /// a guest kicks a guest. <see cref="NetworkInfo"/> shows who has set them.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/kick_member/*"/></returns>
    public Task<ClientOutcome<TargetOfNetwork>> KickMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.KickMember.With((network, target)), cancel);

    /// <summary>Suspends a member of an enterprise network, or resumes it.</summary>
    /// <remarks>
    /// A suspended member keeps its role, tags and values, but has no peers and no rights. Its join keys, tokens and invites pause. Certificates that were
    /// issued before stay valid until they expire.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/set_member_suspended/*"/></returns>
    public Task<ClientOutcome<MemberSuspension>> SetMemberSuspendedAsync(
        NetworkId network, NodeId target, bool suspended, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.SetMemberSuspended.With((network, target, suspended)), cancel);

    /// <summary>Promotes a member of an enterprise network to admin.</summary>
    /// <remarks>An owner that is a guest can promote only a member that cannot outlast it. See <see cref="Rejected{T}.ExpiresAt"/>.</remarks>
    /// <returns><include file="Commands.xml" path="commands/promote_member/*"/></returns>
    public Task<ClientOutcome<MemberRole>> PromoteMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.PromoteMember.With((network, target)), cancel);

    /// <summary>Demotes an admin of an enterprise network to a plain member.</summary>
    /// <returns><include file="Commands.xml" path="commands/demote_member/*"/></returns>
    public Task<ClientOutcome<MemberRole>> DemoteMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.DemoteMember.With((network, target)), cancel);

    /// <summary>Makes another member the owner of an enterprise network. The old owner becomes an admin.</summary>
    /// <remarks>Ownership can pass to any member, even if the old owner is a guest.</remarks>
    /// <returns><include file="Commands.xml" path="commands/transfer_ownership/*"/></returns>
    public Task<ClientOutcome<OwnershipTransfer>> TransferOwnershipAsync(NetworkId network, NodeId newOwner, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.TransferOwnership.With((network, newOwner)), cancel);

    /// <summary>Makes a node a member with a role, under any join rule. A former owner becomes an admin.</summary>
    /// <remarks>The request succeeds if the member has this role already, so a script can send it again. An admission lifts a removal.</remarks>
    /// <returns><include file="Commands.xml" path="commands/set_member/*"/></returns>
    public Task<ClientOutcome<MemberRole>> SetMemberAsync(NetworkId network, NodeId target, Role role, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.SetMember.With((network, target, role)), cancel);

    /// <summary>Replaces a member's tags. An empty list removes them.</summary>
    /// <remarks>
    /// A member has up to 10 tags. Each has 1 to 32 characters of <c>a-z 0-9 -</c>, and neither starts nor ends with <c>-</c>. After any command for tags, a
    /// new join key no longer replaces the member's tags.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/set_member_tags/*"/></returns>
    public Task<ClientOutcome<MemberTags>> SetMemberTagsAsync(
        NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.SetMemberTags.With((network, target, Copy(tags))), cancel);

    /// <summary>Adds tags to a member, and keeps its other tags.</summary>
    /// <remarks><see cref="SetMemberTagsAsync"/> has the rules for tags.</remarks>
    /// <returns><include file="Commands.xml" path="commands/add_member_tags/*"/></returns>
    public Task<ClientOutcome<TargetOfNetwork>> AddMemberTagsAsync(
        NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.AddMemberTags.With((network, target, Copy(tags))), cancel);

    /// <summary>Removes tags from a member, if it has them.</summary>
    /// <returns><include file="Commands.xml" path="commands/remove_member_tags/*"/></returns>
    public Task<ClientOutcome<TargetOfNetwork>> RemoveMemberTagsAsync(
        NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.RemoveMemberTags.With((network, target, Copy(tags))), cancel);

    /// <summary>Lists the members of a network in the order in which they joined. For the backbone (network 0), the method lists all nodes.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_nodes/*"/></returns>
    public Task<ClientOutcome<ListPage<MemberInfo>>> ListNodesAsync(
        NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(MemberCommands.ListNodes.With((network, null)), options, cancel);

    /// <summary>Enumerates the members of a network.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<MemberInfo> EnumerateNodesAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListNodesAsync(network, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Enumerates nodes of the registry with their keys and external ids. Registry admins only.</summary>
    /// <param name="selection">Selects the nodes.</param>
    /// <param name="options">The required consistency.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    /// <exception cref="NotSupportedException">The replica has an older release that cannot select nodes.</exception>
    public IAsyncEnumerable<MemberInfo> EnumerateNodesAsync(NodeSelection selection, QueryOptions? options = null, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(selection);
        return EnumerateAsync(async (page, stop) => (await ListNodesAsync(selection, page, stop).ConfigureAwait(false)).Require(), options, cancel);
    }

    private Task<ClientOutcome<ListPage<MemberInfo>>> ListNodesAsync(NodeSelection selection, ListOptions options, CancellationToken cancel) =>
        AskAsync(MemberCommands.ListNodes.With((NetworkId.Backbone, selection)).Select(page => Selected(page, selection)), options, cancel);

    /// <summary>Reads the role of a member, in a network that the caller can see.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_member_role/*"/></returns>
    public Task<ClientOutcome<MemberRole>> GetMemberRoleAsync(
        NetworkId network, NodeId target, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(MemberCommands.GetMemberRole.With((network, target)), options, cancel);

    /// <summary>Reads the tags of a member, in a network that the caller can see. A node that is not a member has no tags.</summary>
    /// <param name="network">The network.</param>
    /// <param name="target">The node, not 0.</param>
    /// <param name="options">The required consistency.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/get_member_tags/*"/></returns>
    /// <exception cref="ArgumentException">The node is 0. In a request, 0 would mean all members.</exception>
    public Task<ClientOutcome<MemberTags>> GetMemberTagsAsync(
        NetworkId network, NodeId target, QueryOptions? options = null, CancellationToken cancel = default)
    {
        if (target.IsNobody) throw new ArgumentException("Node 0 does not exist.", nameof(target));
        return AskAsync(MemberCommands.GetMemberTags.With((network, target)).Select(TagsOfOne), options, cancel);
    }

    /// <summary>Lists the tags of all members of a network, in the order in which the members joined.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_member_tags/*"/></returns>
    public Task<ClientOutcome<ListPage<MemberTags>>> ListMemberTagsAsync(
        NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(MemberCommands.GetMemberTags.With((network, null)), options, cancel);

    /// <summary>Enumerates the tags of all members.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<MemberTags> EnumerateMemberTagsAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListMemberTagsAsync(network, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    private static MemberTags TagsOfOne(ListPage<MemberTags> page) => page.Items is [var one] ? one : throw new InvalidDataException("The answer has no readable field tags.");

    // A replica of an older release ignores the selection, and shows no external ids. One before 0.7.0 ignores only the demand for an exact match.
    private static ListPage<MemberInfo> Selected(ListPage<MemberInfo> page, NodeSelection selection) =>
        selection == new NodeSelection() || page.Items.All(node => node.ExternalId is not null)
            ? page with { Items = page.Items.RemoveAll(node => selection is { Exact: true, ExternalId: { } wanted } && node.ExternalId != wanted) }
            : throw new NotSupportedException("The replica has an older release that cannot select nodes.");
}
