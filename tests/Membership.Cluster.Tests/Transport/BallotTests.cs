using Membership.Replication.Raft;
using Membership.Replication.Transport;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>The time for which a candidate waits for voters that do not answer.</summary>
public sealed class BallotTests
{
    private const long Term = 7;

    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(30);
    private static readonly RaftAnswer Yes = new(Term, RaftAnswer.Granted);
    private static readonly RaftAnswer No = new(Term, RaftAnswer.Refused);

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(3, 2, 0)]
    [InlineData(3, 0, 2)]
    [InlineData(4, 3, 0)]
    [InlineData(4, 1, 2)]
    [InlineData(5, 3, 1)]
    [InlineData(5, 1, 3)]
    public async Task A_silent_voter_refuses_when_the_others_have_decided(int voters, int granted, int refused)
    {
        var ballot = new Ballot(Term, voters, Grace, _time);
        var silent = ballot.AskAsync(Never);

        foreach (var answer in Answers(granted, refused)) Assert.Equal(answer, await ballot.AskAsync(_ => Task.FromResult(answer)));

        Assert.Equal(No, await silent.WaitAsync(Wait.Limit));
    }

    /// <summary>A voter stores its vote before it answers, while a competing candidate refuses at once. So the last answer may decide the election.</summary>
    [Theory]
    [InlineData(2, 1, 0)]
    [InlineData(3, 1, 1)]
    [InlineData(4, 2, 1)]
    [InlineData(5, 2, 2)]
    public async Task The_voter_that_decides_is_awaited(int voters, int granted, int refused)
    {
        var ballot = new Ballot(Term, voters, Grace, _time);
        var (last, giveUp) = (new TaskCompletionSource<RaftAnswer>(), CancellationToken.None);
        var asked = ballot.AskAsync(token => (giveUp = token).IsCancellationRequested ? Never(token) : last.Task);

        foreach (var answer in Answers(granted, refused)) await ballot.AskAsync(_ => Task.FromResult(answer));
        _time.Advance(10 * Grace);

        Assert.False(giveUp.IsCancellationRequested);
        last.SetResult(Yes);
        Assert.Equal(Yes, await asked.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task A_request_is_given_up_a_moment_after_the_decision()
    {
        var ballot = new Ballot(Term, 3, Grace, _time);
        foreach (var answer in Answers(2, 0)) await ballot.AskAsync(_ => Task.FromResult(answer));
        var giveUp = CancellationToken.None;

        Assert.Equal(No, await ballot.AskAsync(token => Never(giveUp = token)));

        Assert.False(giveUp.IsCancellationRequested);
        _time.Advance(Grace);
        await Wait.UntilAsync(() => giveUp.IsCancellationRequested, "the request to be given up");
    }

    [Fact]
    public async Task The_verdict_has_the_highest_term_of_the_answers()
    {
        var ballot = new Ballot(Term, 3, Grace, _time);

        foreach (var answer in new[] { No with { Term = Term + 2 }, Yes, No }) await ballot.AskAsync(_ => Task.FromResult(answer));

        Assert.Equal(new(IsWon: false, Term + 2), await ballot.Verdict);
    }

    private static IEnumerable<RaftAnswer> Answers(int granted, int refused) => [.. Enumerable.Repeat(No, refused), .. Enumerable.Repeat(Yes, granted)];

    private static Task<RaftAnswer> Never(CancellationToken token) => new TaskCompletionSource<RaftAnswer>().Task;
}
