using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Signing;

public sealed class EnrolmentProofTests
{
    [Fact]
    public void A_verified_proof_still_fails_for_another_key_or_cluster()
    {
        using var machine = TestNode.NewKey();
        using var other = TestNode.NewKey();
        var enrolment = Enrolment.Create(machine, $"mjk_1_1_{1:x32}", "alpha");
        var proof = enrolment.ParseProof()!;

        for (var round = 0; round < 2; round++)
        {
            Assert.True(proof.IsSignedBy(machine.PublicKey, "alpha"));
            Assert.False(proof.IsSignedBy(other.PublicKey, "alpha"));
            Assert.False(proof.IsSignedBy(machine.PublicKey, "beta"));
        }

        Assert.False((enrolment with { JoinKey = $"mjk_1_1_{2:x32}" }).ParseProof()!.IsSignedBy(machine.PublicKey, "alpha"));
    }
}
