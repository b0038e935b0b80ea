using FsCheck;
using Membership.Events;
using Membership.Testing;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

[Trait("Category", "Extended")]
public sealed class MemberProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(70)]
    public Property A_network_has_no_more_members_than_its_limit() => AfterEveryStep(
        Themes.Members.OnAnyVersion,
        Check,
        ("a node tries to join a full network", step => step.Had<JoinNetwork>(Code.NetworkFull)),
        ("a node accepts an invite to a full network", step => step.Had<RespondInvite>(Code.NetworkFull)),
        ("a transaction sets a limit", step => step.Had<RunTransaction>(Code.Ok) && step.Emitted<NetworkPolicyChanged>().Any()),
        ("a new limit is below the number of members", step => step.Had<SetNetworkPolicy>(Code.MaxMembersBelowCount)));

    [SeededProperty(60)]
    public Property A_name_belongs_to_one_network() => AfterEveryStep(
        Themes.Members.OnAnyVersion,
        Check,
        ("a new network wants a name in use", step => step.Had<CreateNetwork>(Code.NameTaken)),
        ("a network wants to change to a name in use", step => step.Had<RenameNetwork>(Code.NameTaken)),
        ("a network gets a name that became free", step => step.Emitted<NetworkCreated>().Select(e => e.Name)
            .Concat(step.Emitted<NetworkRenamed>().Select(e => e.NewName)).Any(step.Earlier.Names.Networks.ContainsKey)));

    [SeededProperty(40)]
    public Property A_member_has_no_invite_to_its_network() => AfterEveryStep(
        Themes.Members.OnAnyVersion,
        Check,
        ("a member is invited", step => step.Had<InviteToNetwork>(Code.AlreadyMember) || step.Had<InviteToNetwork>(Code.SelfInvite)),
        ("an invited node becomes a member", step => step.Had<RespondInvite>(Code.Ok, answer => answer.Accept)));

    [SeededProperty(60)]
    public Property Only_members_have_tags_and_a_new_member_has_only_those_of_its_key() => AfterEveryPart(
        Themes.Members.OnAnyVersion,
        step =>
        {
            foreach (var network in step.After.Networks().Select(network => network.Id))
            {
                foreach (var node in step.Earlier.Names.Nodes.Values)
                {
                    var tags = step.After.AsAdmin().GetMemberTags(network, node).Answer!.Tags;
                    if (tags.IsEmpty) continue;
                    Assert.NotNull(step.After.Member(network, node));
                    if (step.Before.Member(network, node) is null) Assert.Equal(TagsOfKey(step, network, node), tags);
                }
            }
        },
        ("a request tags a node that is not a member", step => step.Had<SetMemberTags>(Code.NotAMember) || step.Had<AddMemberTags>(Code.NotAMember)),
        ("a tagged member leaves", step => step.Emitted<NetworkLeft>().Any(e => step.Before.Member(e.Network, e.Node) is { Tags.IsEmpty: false })),
        ("a node that had tags joins again", step => step.Emitted<NetworkJoined>().Any(joined => step.Earlier.Steps
            .SelectMany(earlier => earlier.Emitted<MemberTagsChanged>()).Any(e => (e.Network, e.Target) == (joined.Network, joined.Node)))));

    [SeededProperty(150)]
    public Property The_member_limit_holds_through_suspension_expiry_and_clock_jumps() => AfterEveryStep(
        TurbulentHistories.Owners.OnNewestVersion,
        Check,
        ("a full network has a suspended member", step =>
            step.Had<JoinNetwork>(Code.NetworkFull, join => StoredRecords.Of(step.After).Members[join.Network].Any(member => member.IsSuspended))),
        ("a clock correction would overfill a network", step => step.Emitted<ClusterTimeCorrected>().Any() && step.Emitted<NetworkLeft>().Any()));

    [SeededProperty(100)]
    public Property Every_command_keeps_the_member_rules() => AfterEveryStep(OfEveryCommand, Check, EveryCommand);

    private static void Check(Step step)
    {
        var stored = StoredRecords.Of(step.After);
        foreach (var network in stored.Networks.Values.Where(network => network.Policy.MaxMembers > 0))
            Assert.InRange(stored.Members[network.Id].Count(member => member.IsLive), 0, network.Policy.MaxMembers);
        Assert.Distinct(stored.Networks.Values.Select(network => network.Name), StringComparer.Ordinal);
        Assert.DoesNotContain(stored.Invites, invite => stored.Member(invite.Network, invite.Target) is not null);

        StateRules.NetworksAreWithinTheirMemberLimits(step.After);
        StateRules.NamesBelongToOneNetwork(step.After);
        StateRules.MembersHaveNoInvites(step.After);
    }

    private static IEnumerable<string> TagsOfKey(Step step, NetworkId network, NodeId node) =>
        from joined in step.Emitted<NetworkJoined>()
        where joined.Network == network && joined.Node == node
        from key in step.Before.AsAdmin().ListJoinKeys(network).Answer ?? []
        where key.Id == joined.KeyId
        from tag in key.Tags
        select tag;
}
