using Membership.Client;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>Every admission reports a suspension, embedded and over TCP. The requests go to a follower, which applies them after the leader.</summary>
[Trait("Category", "Extended")]
public sealed class SuspendedAdmissionTests
{
    public static TheoryData<bool, uint?> Settings => new() { { false, null }, { true, null }, { false, 13 } };

    [Theory]
    [MemberData(nameof(Settings))]
    public async Task Each_admission_reports_whether_the_new_member_is_suspended(bool isRemote, uint? oldVersion)
    {
        await using var mesh = await StartAsync(oldVersion);
        var (network, laptop) = (mesh.Network, mesh.Nodes[1]);
        IMembership admin = isRemote ? mesh.Admin : mesh.Cluster.Followers[0].Client;
        var asLaptop = admin.As(ClientIdentity.Node(laptop.Id, laptop.Key));
        Func<Task<bool>>[] admissions =
        [
            async () => (await admin.SetMemberAsync(network, laptop, Role.Member)).Require().IsSuspended,
            async () => (await asLaptop.JoinWithKeyAsync(laptop, await NewKeyAsync(mesh))).Require().IsSuspended,
            async () =>
            {
                // From state version 14, a suspended machine's enrolment is rejected. The next round needs it as a member.
                var enrolled = await admin.EnrolNodeAsync(laptop.Key, await NewKeyAsync(mesh));
                if (oldVersion is not null) return enrolled.Require().IsSuspended;
                (await admin.SetMemberAsync(network, laptop, Role.Member)).Require();
                Assert.True(enrolled.Code is Code.Suspended || !enrolled.Require().IsSuspended);
                return enrolled.Code is Code.Suspended;
            },
            async () =>
            {
                (await admin.SetJoinRuleAsync(network, JoinRule.Open)).Require();
                return (await asLaptop.JoinNetworkAsync(laptop, network)).Require().IsSuspended;
            },
            async () =>
            {
                (await admin.SetJoinRuleAsync(network, JoinRule.Approval)).Require();
                (await asLaptop.RequestJoinAsync(laptop, network)).Require();
                return (await admin.DecideJoinRequestAsync(network, laptop, approve: true)).Require().IsSuspended;
            },
            async () =>
            {
                (await admin.InviteToNetworkAsync(network, mesh.Nodes[0], laptop)).Require();
                return (await asLaptop.RespondInviteAsync(laptop, network, accept: true)).Require().Admission!.IsSuspended;
            },
        ];

        foreach (var admit in admissions)
        {
            foreach (var suspended in (bool[])[true, false])
            {
                (await admin.SetMemberSuspendedAsync(network, laptop, suspended)).Require();
                (await admin.KickMemberAsync(network, laptop)).Require();
                Assert.Equal(suspended, await admit());
            }
        }
    }

    [Theory]
    [MemberData(nameof(Settings))]
    public async Task Transactions_dry_runs_and_retries_report_the_current_suspension_of_each_member(bool isRemote, uint? oldVersion)
    {
        await using var mesh = await StartAsync(oldVersion);
        IMembership admin = isRemote ? mesh.Admin : mesh.Cluster.Followers[0].Client;
        var change = new Transaction().SetMember(mesh.Network, mesh.Nodes[0], Role.Owner);
        change.EnrolNode(Enrolment.Create(mesh.Nodes[1].Key, await NewKeyAsync(mesh), mesh.Cluster.ClusterId, mesh.Cluster.Time.GetUtcNow()));

        foreach (var suspended in (bool[])[false, true, false])
        {
            (await mesh.Cluster.Leader.Client.SetNodeSuspendedAsync(mesh.Nodes[1], suspended)).Require();
            Assert.Equal((false, suspended), FlagsOf((await admin.WithIdempotencyKey("start").RunTransactionAsync(change)).Require()));
            if (suspended && oldVersion is null)
            {
                Assert.Equal((Code.Suspended, Code.Suspended), ((await admin.RunTransactionAsync(change)).Code, (await admin.DryRunAsync(change)).Code));
                continue;
            }

            Assert.Equal((false, suspended), FlagsOf((await admin.RunTransactionAsync(change)).Require()));
            Assert.Equal((false, suspended), FlagsOf((await admin.DryRunAsync(change)).Require()));
        }

        static (bool, bool) FlagsOf(TransactionResult result) => (((MemberRole)result.Steps[0]).IsSuspended, ((EnrolledNode)result.Steps[1]).IsSuspended);
    }

    private static Task<Mesh> StartAsync(uint? oldVersion) =>
        Mesh.StartAsync(["server", "laptop"], new()
        {
            ConfigureReplica = replica => replica.Limits = replica.Limits with { NewestStateVersion = oldVersion ?? Limits.KnownStateVersion },
        });

    private static async Task<string> NewKeyAsync(Mesh mesh) => (await mesh.Admin.CreateJoinKeyAsync(mesh.Network, new() { Enrols = true })).Require().Key;
}
