using System.Net;
using Membership.Replication;
using Membership.State;
using Membership.Web.Dashboard;
using Xunit;

namespace Membership.EndToEnd.Dashboard;

/// <summary>The page compares the digests of replicas.</summary>
public sealed class DigestComparisonTests
{
    private static readonly StateDigest One = MembershipState.Founded("one").Digest;
    private static readonly StateDigest Other = MembershipState.Founded("other").Digest;

    [Fact]
    public void Only_digests_at_the_same_index_are_compared()
    {
        var found = DigestComparison.Compare([Report("a", 5, One), Report("b", 5, One), Report("c", 4, Other), Report("d", 5, null)]);
        Assert.Equal(
            [DigestMatch.Same, DigestMatch.Same, DigestMatch.Unknown, DigestMatch.Unknown], found.OrderBy(pair => pair.Key).Select(pair => pair.Value));
    }

    [Fact]
    public void Two_equal_replicas_differ_from_three_others()
    {
        ReplicaReport[] reports = [Report("a", 5, One), Report("b", 5, One), Report("c", 5, One), Report("d", 5, Other), Report("e", 5, Other)];
        Assert.Equal(["d", "e"], DigestComparison.Compare([.. reports]).Where(pair => pair.Value != DigestMatch.Same).Select(pair => pair.Key).Order());
    }

    [Fact]
    public void Reported_divergence_counts_immediately() => Assert.Equal(
        DigestMatch.Differs, DigestComparison.Compare([Report("a", 5, One), Report("b", 5, One) with { Health = ["diverged"] }])["b"]);

    private static ReplicaReport Report(string id, long applied, StateDigest? digest) => new()
    {
        Address = new(id, new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 2)),
        Role = ReplicaRole.Follower,
        AppliedIndex = applied,
        Digest = digest,
    };
}
