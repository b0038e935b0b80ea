using System.Net;
using System.Text.Json;
using Membership.Client;

namespace Membership.Registry.Tests.Machines;

/// <summary>The rows of the machine client's transition table, without tasks or time.</summary>
public sealed class MachineStageTests
{
    private const string Cluster = "first";
    private const string Active = "";
    private const string Suspended = ""","suspended":true""";
    private const string Waiting = ""","suspended":true,"awaits_approval":true""";
    private const string WithoutAddress = ""","address_range":"10.0.0.0/8" """;

    private static readonly MachineStage Fresh = MachineStage.Started(saved: null);
    private static readonly MachineStage Member = Fresh.Enrolled(Response(), Cluster, sentAt: 1).Listed(List(Active), Cluster);
    private static readonly MachineStage Restarted = MachineStage.Started(Member.State);

    [Theory]
    [InlineData(MachineStatus.Member)]
    [InlineData(MachineStatus.Member, Active)]
    [InlineData(MachineStatus.Member, Waiting, Active)]
    [InlineData(MachineStatus.Suspended, Suspended, Suspended)]
    [InlineData(MachineStatus.AwaitingApproval, Suspended, Waiting)]
    public void The_status_follows_the_own_record_also_after_a_restart(MachineStatus status, params string[] networks)
    {
        var listed = Member.Listed(List(networks), Cluster);
        var restarted = MachineStage.Started(listed.State);

        Assert.Equal((status, true), (listed.State.Status, listed.State.IsCurrent));
        Assert.Equal((status, false, true), (restarted.State.Status, restarted.State.IsCurrent, restarted.HasNode));
    }

    [Fact]
    public void Only_the_named_network_counts_as_suspended()
    {
        var stage = Member.Listed(List(Active, Suspended), Cluster);

        Assert.Equal([false, true, false], Enumerable.Range(1, 3).Select(id => stage.IsSuspendedIn(new NetworkId((ushort)id))));
    }

    [Theory]
    [InlineData(Code.ApprovalPending, true)]
    [InlineData(Code.Suspended, true)]
    [InlineData(Code.JoinTokenInvalid, false)]
    public void The_join_key_stays_due_while_an_admin_may_still_let_the_machine_in(Code code, bool isDue)
    {
        Assert.Equal(isDue ? JoinKeyStep.Due : JoinKeyStep.Presented, Fresh.Denied(Rejected(code)).JoinKey);
        Assert.Same(Member, Member.Denied(Rejected(code)));
    }

    [Fact]
    public void A_saved_machine_presents_its_key_only_to_its_own_registry()
    {
        var due = Restarted.Listed(List(Active), Cluster);

        Assert.Equal(JoinKeyStep.Unconfirmed, Restarted.Rejected(Rejected(Code.Unavailable)).JoinKey);
        Assert.Equal(JoinKeyStep.Unconfirmed, Restarted.Rejected(Rejected(Code.OutcomeUnknown)).JoinKey);
        Assert.Equal(JoinKeyStep.Due, Restarted.Rejected(Rejected(Code.RoleRequired)).JoinKey);
        Assert.Equal(JoinKeyStep.Due, Restarted.Rejected(Forbidden()).JoinKey);
        Assert.Equal(JoinKeyStep.Due, due.JoinKey);
        Assert.Equal(JoinKeyStep.Unconfirmed, due.Rejected(Rejected(Code.WrongCluster)).JoinKey);
        Assert.Equal(JoinKeyStep.Presented, Member.Rejected(Rejected(Code.WrongCluster)).JoinKey);
        Assert.Equal(JoinKeyStep.Presented, Member.Listed(List(Active), Cluster).JoinKey);
        Assert.Equal(JoinKeyStep.Due, Member.Listed(List(Active), "restored").JoinKey);
    }

    [Fact]
    public void Values_are_published_again_only_if_the_registry_may_lack_them()
    {
        MachineStage[] kept = [Member.Listed(List(Suspended), Cluster), Member.Enrolled(Response(), Cluster, 2), Member.Rejected(new IOException())];
        MachineStage[] lost =
        [
            Member.Listed(List(Active), "restored"),
            Member.Enrolled(Response(node: 8), Cluster, 2),
            Member.Rejected(Rejected(Code.NotAMember)).Enrolled(Response(), Cluster, 2),
        ];

        Assert.Equal(0, MachineStage.Started(new() { Cursor = "saved" }).Listed(List(Active), Cluster).Generation);
        Assert.All(kept, stage => Assert.Equal(Member.Generation, stage.Generation));
        Assert.All(lost, stage => Assert.Equal(Member.Generation + 1, stage.Generation));
    }

    [Fact]
    public void Only_an_enrolment_in_another_network_moves_the_stream()
    {
        var admitted = Fresh.Listed(List(Active), Cluster);

        Assert.Equal(0, Member.Enrolled(Response(), Cluster, 2).Moves);
        Assert.Equal(0, admitted.Enrolled(Response(), Cluster, 2).Moves);
        Assert.Equal(1, admitted.Enrolled(Response(network: 2), Cluster, 2).Moves);
        Assert.Equal(2, Member.Enrolled(Response(network: 2), Cluster, 2).Enrolled(Response(), Cluster, 3).Moves);
    }

    [Theory]
    [InlineData(true, Suspended, WithoutAddress)]
    [InlineData(true, Active, Active, WithoutAddress)]
    [InlineData(true, Active, WithoutAddress)]
    [InlineData(false, Suspended, Active)]
    [InlineData(false, Active, Active, Suspended + WithoutAddress)]
    [InlineData(false, Suspended, WithoutAddress + ""","address":"10.0.0.1" """)]
    public void Only_a_membership_that_newly_lacks_an_address_asks_for_a_renewal(bool renews, string before, params string[] after) =>
        Assert.Equal(renews, Member.Listed(List(before), Cluster).Listed(List(after), Cluster).RenewedAt is null);

    [Fact]
    public void A_membership_that_stays_without_an_address_asks_for_no_more_renewals()
    {
        var renewed = Member.Listed(List(Active, WithoutAddress), Cluster) with { RenewedAt = 2 };

        Assert.Equal(2, renewed.Listed(List(Suspended, WithoutAddress), Cluster).RenewedAt);
    }

    [Theory]
    [InlineData(Code.NotAMember, true)]
    [InlineData(Code.UnknownSigner, true)]
    [InlineData(Code.StaleCredential, true)]
    [InlineData(Code.SignatureInvalid, false)]
    [InlineData(Code.WrongCluster, false)]
    [InlineData(Code.Suspended, false)]
    [InlineData(Code.Unavailable, false)]
    public void Only_the_end_of_its_access_makes_a_machine_drop_its_peers(Code code, bool ends)
    {
        var stage = Member.Rejected(Rejected(code));

        Assert.Equal(ends ? (0, null) : (1, "listed"), (stage.State.Peers.Count, stage.State.Cursor));
        Assert.Equal(ends ? MachineStatus.Joining : MachineStatus.Member, stage.State.Status);
        Assert.Equal((ends, ends, ends), (stage.Period != Member.Period, !stage.HasNode, stage.State.Failure is not null));
        Assert.Equal((Member.State.Node, Member.State.EnrolledIn), (stage.State.Node, stage.State.EnrolledIn));
    }

    [Fact]
    public void The_stream_of_a_machine_without_a_node_does_not_hide_why_its_enrolment_failed()
    {
        var denial = Rejected(Code.JoinTokenInvalid);

        Assert.Same(denial, Fresh.With(MachineStage.Following, denial).Rejected(Rejected(Code.UnknownSigner)).State.Failure);
    }

    [Fact]
    public void A_plain_403_ends_the_access_only_of_a_machine_with_peers_and_no_cursor()
    {
        var withoutCursor = Member with { State = Member.State with { Cursor = null } };

        Assert.False(withoutCursor.Rejected(Forbidden()).HasNode);
        Assert.True(Member.Rejected(Forbidden()).HasNode);
        Assert.True(Fresh.Enrolled(Response(), Cluster, 1).Rejected(Forbidden()).HasNode);
    }

    [Fact]
    public void The_failure_of_the_stream_shows_first_and_alone_ends_IsCurrent()
    {
        Exception ofValue = new IOException(), ofStream = new IOException();
        var one = Member.With("A value", ofValue);
        var both = one.With(MachineStage.Following, ofStream);
        var recovered = both.Listed(List(Active), Cluster);

        Assert.Equal((ofValue, true), (one.State.Failure, one.State.IsCurrent));
        Assert.Equal((ofStream, false), (both.State.Failure, both.State.IsCurrent));
        Assert.Equal((ofValue, true), (recovered.State.Failure, recovered.State.IsCurrent));
    }

    [Fact]
    public void An_enrolment_clears_a_failed_renewal_and_a_failed_enrolment_but_not_a_broken_stream()
    {
        var failure = new IOException();

        Assert.Null(Member.With(MachineStage.Renewing, failure).Enrolled(Response(), Cluster, 2).State.Failure);
        Assert.Null(Fresh.With(MachineStage.Following, failure).Enrolled(Response(), Cluster, 2).State.Failure);
        Assert.Same(failure, Member.With(MachineStage.Following, failure).Enrolled(Response(), Cluster, 2).State.Failure);
    }

    [Fact]
    public void A_logout_keeps_only_the_cursor_and_ignores_a_late_enrolment()
    {
        var leaving = Member.Leaving();

        Assert.Equal((new MachineState(), MachineStatus.Leaving, "listed"), (leaving.State, leaving.State.Status, leaving.CursorOfLogout));
        Assert.Same(leaving, leaving.Leaving());
        Assert.Same(leaving, leaving.Enrolled(Response(), Cluster, 2));
    }

    private static EnrolmentResponse Response(uint node = 7, ushort network = 1) => new(JsonElement.Parse("1"), new NodeId(node), new NetworkId(network));

    private static MembershipRequestException Rejected(Code code) => new(Rejection.From(code), requestId: null);

    private static HttpRequestException Forbidden() => new("", inner: null, HttpStatusCode.Forbidden);

    // Each argument has the further fields of one network.
    private static PeerPages List(params string[] networks)
    {
        var own = networks.Select((fields, index) => $$"""{"network":{{index + 1}},"name":"n","role":"member","tags":[],"values":{}{{fields}}}""");
        var list = new PeerPages(new(), new MachineClientOptions { Hosts = [] }.IdOfPeer);
        list.Add(JsonElement.Parse($$"""{"peers":[{"node":1}],"removed":[],"machine":{"node":7,"networks":[{{string.Join(',', own)}}]},"cursor":"listed"}"""));
        return list;
    }
}
