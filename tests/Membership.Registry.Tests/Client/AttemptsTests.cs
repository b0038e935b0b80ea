using Membership.Protocol.Answers;

namespace Membership.Registry.Tests.Client;

/// <summary>The rule by which every layer decides whether a change may have happened, for every code.</summary>
public sealed class AttemptsTests
{
    private static readonly Code?[] Codes = [null, .. Enum.GetValues<Code>().Select(code => (Code?)code)];

    [Fact]
    public void A_query_never_ends_unknown() => Assert.All(Codes, code => Assert.False(Attempts.OfQuery.After(Code.OutcomeUnknown).EndUnknown(code)));

    [Fact]
    public void Refused_attempts_leave_no_doubt() =>
        Assert.Equal([Code.OutcomeUnknown], Codes.Where(Attempts.OfMutation.After(Code.Unavailable).After(Code.Overloaded).EndUnknown));

    [Fact]
    public void After_a_lost_answer_only_a_stored_outcome_ends_the_doubt_of_a_client()
    {
        var attempts = Attempts.OfMutation.After(Code.OutcomeUnknown).After(Code.Unavailable);
        Assert.Equal(Codes.Where(code => !code.Row().IsOutcome), Codes.Where(attempts.EndUnknown));
    }

    [Theory]
    [InlineData(Code.NameTaken, false)]
    [InlineData(Code.StaleCredential, false)]
    [InlineData(Code.RequestIdReused, false)]
    [InlineData(Code.RequestExpired, true)]
    [InlineData(Code.StateFull, true)]
    [InlineData(Code.Unavailable, true)]
    public void A_fault_that_the_log_has_found_also_ends_the_doubt_of_a_replica(Code last, bool isUnknown) =>
        Assert.Equal(isUnknown, Attempts.OfProposal.After(Code.OutcomeUnknown).EndUnknown(last));
}
