using Membership.Cli.Commands;
using Membership.Protocol.Answers;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>The checks of <c>membership health</c>.</summary>
public sealed class HealthCheckTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_763_900_000);

    [Theory]
    [InlineData(8u, "follower", "holds the state version at 8")]
    [InlineData(9u, "follower", "came too late")]
    [InlineData(8u, "reader", "only voters")]
    public void A_hold_is_shown_as_advice(uint version, string role, string text)
    {
        var progress = new ReplicaProgress { Term = 1, CommitIndex = 1, AppliedIndex = 1, Lag = 0, Revision = 1, Digest = "d", SnapshotIndex = 0, Version = version };
        var replica = new ReplicaAnswer { Replica = "a", RaftAddress = "a:1", PeerAddress = "a:1", Role = role, Health = [], Progress = progress, HeldVersion = 8 };
        Assert.True(Assert.Single(HealthCheck.OfCluster([replica]), check => check.Problem?.Contains(text, StringComparison.Ordinal) is true).IsOk);
    }

    [Fact]
    public void Removed_replica_is_not_a_problem() => Assert.All(
        HealthCheck.OfCluster([Replica("a", "leader"), Replica("c", "removed", "no_vote")]), check => Assert.Null(check.Problem));

    [Fact]
    public void Unreachable_voter_is_a_problem() => Assert.Equal(
        ["takes_part c unreachable", "is_well c unreachable"],
        HealthCheck.OfCluster([Replica("a", "leader"), Replica("c", "unreachable", "unreachable")])
            .Where(check => check.Problem is not null)
            .Select(check => $"{check.Name} {check.Subject} {check.Problem}"));

    [Fact]
    public void A_missing_voter_is_reported_with_the_failures_that_remain()
    {
        ReplicaAnswer[] voters =
            [Replica("a", "leader"), Replica("b", "follower"), Replica("c", "follower"), Replica("d", "follower"), Replica("e", "stopped")];
        var checks = HealthCheck.OfCluster([.. voters.Select(voter => voter with { IsVoter = true }), Replica("f", "removed", "no_vote")]);
        Assert.Equal("The cluster survives 1 more failure. Healthy voters: 4 of 5.", checks.Single(check => check.Name == "all_voters").Problem);

        // A replica of an older release does not name the voters.
        Assert.DoesNotContain(HealthCheck.OfCluster(voters), check => check.Name == "all_voters");
    }

    [Fact]
    public void Different_secrets_and_tokens_are_reported()
    {
        var (a, b, c) = (Replica("a", "leader"), Replica("b", "follower"), Replica("c", "follower"));
        Assert.Equal(
            ["same_secret a and b differ from c", "same_admin_tokens a differ from b and c", "strong_tokens 2 tokens are easy to guess, 'openssl rand -base64 24' creates better ones"],
            HealthCheck.OfCluster([
                a with { SecretId = "1", AdminTokens = "x", WeakTokens = 2 }, b with { SecretId = "1", AdminTokens = "y", WeakTokens = 1 }, c with { SecretId = "2", AdminTokens = "y" },
            ]).Where(check => check.Problem is not null).Select(check => $"{check.Name} {check.Problem}"));

        // A replica of an older release has no values to compare. A weak token is only advice.
        Assert.All(HealthCheck.OfCluster([a with { SecretId = "1", AdminTokens = "x", WeakTokens = 1 }, b, c]), check => Assert.True(check.IsOk));
    }

    [Theory]
    [InlineData("new", true)]
    [InlineData(null, false)]
    public void Two_secrets_in_use_are_healthy_only_if_each_replica_accepts_both(string? otherOfA, bool isHealthy)
    {
        HealthCheck[] checks =
        [
            .. HealthCheck.OfCluster([
                Replica("a", "leader") with { SecretId = "former", OtherSecretId = otherOfA, AdminTokens = "x" },
                Replica("b", "follower") with { SecretId = "new", OtherSecretId = "former", AdminTokens = "y" },
            ]),
        ];
        Assert.Equal(["same_secret", "one_secret"], checks.Where(check => check.Problem is not null).Select(check => check.Name));
        Assert.Equal(isHealthy, checks.All(check => check.IsOk));
    }

    [Fact]
    public void Expiring_certificate_is_advice_first_and_then_a_problem()
    {
        var (soon, urgent) = (Now.AddDays(20).ToUnixTimeMilliseconds(), Now.AddDays(2).ToUnixTimeMilliseconds());
        HealthCheck[] checks =
        [
            .. HealthCheck.OfCluster([
                Replica("a", "leader") with { CertificateUntil = soon, Renewal = "soon" },
                Replica("b", "follower") with { CertificateUntil = urgent, Renewal = "urgent" },
                Replica("c", "follower") with { CertificateUntil = soon },
                Replica("d", "follower"),
            ]).Where(check => check.Name == "certificates_valid"),
        ];
        Assert.Equal(
            [("a", true, true), ("b", true, false), ("c", false, true)], checks.Select(check => (check.Subject, check.Problem is not null, check.IsOk)));
        Assert.Contains("2025-12-13 12:13:20Z", checks[0].Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0, "")]
    [InlineData(-30, 30, "")]
    [InlineData(-600, 0, "clock a 0.00:10:00 behind this machine's clock, correct the wrong clock by NTP")]
    [InlineData(0, 7200,
        "cluster_time cluster 0.02:00:00 ahead of the replicas' clocks, so signed writes are rejected: 'membership cluster correct-time' sets it back")]
    [InlineData(0, -600,
        "cluster_time cluster 0.00:10:00 behind the replicas' clocks, so signed writes are rejected: 'membership cluster transfer-leader' corrects it")]
    public void Wrong_clocks_are_reported_with_the_remedy(int clock, int clusterTime, string problem)
    {
        var status = Status("a", leader: "a") with
        {
            Clock = Now.AddSeconds(clock).ToUnixTimeMilliseconds(),
            ClusterTime = Now.AddSeconds(clock + clusterTime).ToUnixTimeMilliseconds(),
        };
        var problems = HealthCheck.OfClocks([new(default!, status, null)], Now).Where(check => check.Problem is not null);
        Assert.Equal(problem, string.Join('\n', problems.Select(check => $"{check.Name} {check.Subject} {check.Problem}")));
    }

    [Fact]
    public void Replica_without_a_clock_is_skipped() => Assert.Empty(HealthCheck.OfClocks([new(default!, null, "unavailable")], default));

    private static StatusAnswer Status(string replica, string leader) => new()
    {
        Cluster = "alpha", Replica = replica, Leader = leader, Term = 1, CommitIndex = 1, AppliedIndex = 1, Revision = 1, Digest = "", LagMs = 0, Version = 2,
    };

    private static ReplicaAnswer Replica(string id, string role, params string[] health) =>
        new() { Replica = id, RaftAddress = "127.0.0.1:1", PeerAddress = "127.0.0.1:2", Role = role, Health = [.. health] };
}
