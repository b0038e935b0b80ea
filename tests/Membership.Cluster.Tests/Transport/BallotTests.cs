using System.IO.Pipelines;
using System.Net;
using Membership.Cluster.Tests.Support;
using Membership.Replication.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>The time for which a candidate waits for voters that do not answer.</summary>
public sealed class BallotTests
{
    private const byte PreVote = 7;
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(10);
    private static readonly EndPoint[] Others = [.. Enumerable.Range(1, 4).Select(port => new IPEndPoint(IPAddress.Loopback, port))];
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Silent_voters_are_skipped_after_a_majority_of_votes()
    {
        using var ballot = new Ballot("b", () => 5, () => TimeSpan.FromMilliseconds(50), TimeProvider.System);
        var waits = AskAll(ballot, 1);
        ballot.Answer(isYes: true);
        ballot.Answer(isYes: true);
        Assert.DoesNotContain(AskAll(ballot, 2), wait => waits.Contains(wait));
        await Wait.UntilAsync(() => waits.All(wait => wait.IsCancellationRequested), "the silent ones to be given up");
    }

    [Fact]
    public async Task A_voter_contacted_after_the_deciding_vote_is_skipped()
    {
        using var ballot = new Ballot("b", () => 3, () => Long, _time);
        ballot.Ask(Others[0], [1]);
        ballot.Answer(isYes: true);
        var late = ballot.Ask(Others[1], [1]);
        _time.Advance(Long / 2);
        await Wait.UntilAsync(() => late.IsCancellationRequested, "the late one to be given up");
        Assert.False(ballot.Ask(Others[0], [2]).IsCancellationRequested);
    }

    [Fact]
    public void Of_two_candidates_the_one_with_the_smaller_id_waits_briefly()
    {
        using var ballot = new Ballot("b", () => 3, () => Long, _time);
        Assert.True(ballot.YieldAsync().IsCompleted);
        ballot.OnAsked("a");
        Assert.True(ballot.YieldAsync().IsCompleted);
        ballot.OnAsked("c");
        Assert.False(ballot.YieldAsync().IsCompleted);
    }

    [Fact]
    public async Task A_voter_notices_each_request_for_a_vote_before_it_is_handled()
    {
        var (requests, answers, asked) = (new Pipe(), new Pipe(), 0);
        var connection = new DefaultConnectionContext { Transport = new Both(requests.Reader, answers.Writer) };
        VoterTransport.Observe(connection, isForVote => asked += isForVote ? 1 : 0);

        // A vote, an append whose second part begins like a vote, and a pre-vote.
        foreach (var (request, expected) in new (byte[], int)[] { ([1, 0], 1), ([4, 0], 1), ([7, 0], 2) })
        {
            await requests.Writer.WriteAsync(request);
            connection.Transport.Input.AdvanceTo((await connection.Transport.Input.ReadAsync()).Buffer.End);
            Assert.Equal(expected, asked);
            await requests.Writer.WriteAsync(new byte[] { 1, 1 });
            connection.Transport.Input.AdvanceTo((await connection.Transport.Input.ReadAsync()).Buffer.End);
            Assert.Equal(expected, asked);
            await connection.Transport.Output.WriteAsync(new byte[] { 0 });
        }
    }

    [Fact]
    public async Task Parts_of_a_long_request_are_not_mistaken_for_votes()
    {
        using var ballot = new Ballot("b", () => 3, () => TimeSpan.FromMilliseconds(50), TimeProvider.System);
        var (requests, answers) = (new Pipe(), new Pipe());
        var connection = new DefaultConnectionContext { Transport = new Both(answers.Reader, requests.Writer) };
        BallotTransport.Observe(connection, Others[0], ballot, _ => Task.CompletedTask);

        var before = ballot.Ask(Others[1], [9]);

        // An append whose second part begins like a request for a vote, and a follower that answers it with 1.
        await connection.Transport.Output.WriteAsync(new byte[] { 4, 0, 0 });
        await connection.Transport.Output.WriteAsync(new byte[] { 1, 0, 0 });
        await answers.Writer.WriteAsync(new byte[] { 9, 0, 0, 0, 0, 0, 0, 0, 1 });
        var answer = await connection.Transport.Input.ReadAtLeastAsync(9);
        connection.Transport.Input.AdvanceTo(answer.Buffer.End);
        Assert.Equal(before, ballot.Ask(Others[1], [8]));
        var waits = ballot.Ask(Others[1], [1]);

        // A request for a vote.
        await connection.Transport.Output.WriteAsync(new byte[] { 1 });
        await answers.Writer.WriteAsync(new byte[] { 9, 0, 0, 0, 0, 0, 0, 0, 1 });
        await connection.Transport.Input.ReadAtLeastAsync(9);
        await Wait.UntilAsync(() => waits.IsCancellationRequested, "the vote to count");
    }

    private sealed record Both(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    [Fact]
    public void Other_voters_have_a_moment_after_the_deciding_vote()
    {
        using var ballot = new Ballot("b", () => 3, () => Long, _time);
        var waits = AskAll(ballot, 1);
        ballot.Answer(isYes: true);
        Assert.DoesNotContain(waits, wait => wait.IsCancellationRequested);
    }

    [Fact]
    public async Task In_a_pre_vote_the_last_voter_is_skipped_when_all_others_have_answered()
    {
        using var ballot = new Ballot("b", () => 5, () => TimeSpan.FromMilliseconds(50), TimeProvider.System);
        var waits = AskAll(ballot, PreVote);
        ballot.Answer(isYes: true);
        ballot.Answer(isYes: false);
        Assert.Equal(waits[0], ballot.Ask(new IPEndPoint(IPAddress.Loopback, 9), [PreVote]));
        ballot.Answer(isYes: false);
        await Wait.UntilAsync(() => waits.All(wait => wait.IsCancellationRequested), "the silent one to be given up");
    }

    /// <summary>
    /// A voter stores its vote before it answers, while a competing candidate refuses at once. So the last answer may decide the election.
    /// </summary>
    [Fact]
    public async Task In_a_vote_the_last_voter_is_not_skipped()
    {
        using var ballot = new Ballot("b", () => 3, () => TimeSpan.Zero, TimeProvider.System);
        var waits = AskAll(ballot, 1);
        ballot.Answer(isYes: false);

        // The vote is undecided, so the next round uses the same token.
        Assert.Equal(waits, AskAll(ballot, 2));
        ballot.Answer(isYes: true);
        await Wait.UntilAsync(() => waits.All(wait => wait.IsCancellationRequested), "the decision");
    }

    [Fact]
    public async Task A_pre_vote_identical_to_the_previous_one_has_its_own_time_limit()
    {
        var requestTimeout = TimeSpan.FromMilliseconds(50);
        using var ballot = new Ballot("b", () => 3, () => requestTimeout, TimeProvider.System);
        var before = ballot.Ask(Others[0], [PreVote]);
        ballot.Answer(isYes: false);
        await Wait.UntilAsync(() => before.IsCancellationRequested, "the first round to end");

        // A voter that is reached late belongs to the old round until a request timeout has passed.
        requestTimeout = Long;
        Assert.True(ballot.Ask(Others[1], [PreVote]).IsCancellationRequested);
        requestTimeout = TimeSpan.Zero;
        Assert.False(ballot.Ask(Others[2], [PreVote]).IsCancellationRequested);
    }

    [Fact]
    public void With_two_voters_the_other_one_is_not_skipped()
    {
        using var ballot = new Ballot("b", () => 2, () => TimeSpan.Zero, TimeProvider.System);
        var wait = ballot.Ask(Others[0], [1]);
        ballot.Answer(isYes: false);
        Assert.Equal(wait, ballot.Ask(Others[0], [2]));
    }

    [Fact]
    public void Votes_of_different_rounds_are_not_added_up()
    {
        using var ballot = new Ballot("b", () => 5, () => TimeSpan.Zero, TimeProvider.System);
        AskAll(ballot, 1);
        ballot.Answer(isYes: true);
        AskAll(ballot, 2);
        ballot.Answer(isYes: true);
        var waits = AskAll(ballot, 2);
        ballot.Answer(isYes: true);
        Assert.Equal(waits, AskAll(ballot, 3));
        Assert.DoesNotContain(waits, wait => wait.IsCancellationRequested);
    }

    [Fact]
    public async Task A_connection_attempt_ends_with_its_round()
    {
        using var ballot = new Ballot("b", () => 3, () => TimeSpan.FromMilliseconds(50), TimeProvider.System);
        var connecting = ballot.ConnectAsync(Never, CancellationToken.None);
        AskAll(ballot, 1);
        ballot.Answer(isYes: true);
        using var stop = new CancellationTokenSource();
        var later = ballot.ConnectAsync(Never, stop.Token);
        await Assert.ThrowsAsync<IOException>(() => connecting.WaitAsync(Long));
        Assert.False(later.IsCompleted);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => later.WaitAsync(Long));
    }

    private static async Task<int> Never(CancellationToken token)
    {
        await Task.Delay(Timeout.Infinite, token);
        return 0;
    }

    private static CancellationToken[] AskAll(Ballot ballot, byte question) => [.. Others.Select(voter => ballot.Ask(voter, [question]))];
}
