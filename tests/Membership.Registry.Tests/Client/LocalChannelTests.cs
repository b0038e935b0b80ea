using Membership.Client;
using Membership.Protocol.Commands;

namespace Membership.Registry.Tests.Client;

/// <summary>An embedded call keeps its time limit over all its attempts.</summary>
public sealed class LocalChannelTests
{
    private static readonly TimeSpan ReadMax = TimeSpan.FromSeconds(10);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task The_first_attempt_counts_towards_the_limit()
    {
        var (attempts, start) = (0, _time.GetUtcNow());
        var reading = Client(async (_, answer, token) =>
        {
            if (Interlocked.Increment(ref attempts) == 1) _time.Advance(ReadMax);
            else await Task.Delay(Timeout.InfiniteTimeSpan, _time, token);
            answer.WriteError(new(Code.Unavailable));
        }).GetNetworkAsync(new NetworkId(1));
        _time.Advance(TimeSpan.FromSeconds(19));
        await Wait.UntilAsync(() => Volatile.Read(ref attempts) == 2, "the second attempt");
        Assert.False(reading.IsCompleted);

        _time.SetUtcNow(start.AddSeconds(30));
        Assert.Equal(Code.Unavailable, (await reading.WaitAsync(Wait.Limit)).Code);
    }

    [Fact]
    public async Task A_limit_below_that_of_the_replica_ends_the_first_attempt()
    {
        var reading = Client((_, _, token) => new(Task.Delay(Timeout.InfiniteTimeSpan, _time, token))).Within(ReadMax / 2).GetNetworkAsync(new NetworkId(1));
        _time.Advance(ReadMax / 2);
        Assert.Equal(Code.Unavailable, (await reading.WaitAsync(Wait.Limit)).Code);
    }

    [Theory]
    [InlineData(Protocol.Requests.Consistency.Linearizable)]
    [InlineData(Protocol.Requests.Consistency.Stale)]
    public async Task The_caller_can_cancel_the_first_attempt(Protocol.Requests.Consistency consistency)
    {
        using var cancel = new CancellationTokenSource();
        var client = Client((_, _, token) => new(Task.Delay(Timeout.InfiniteTimeSpan, _time, token)));
        var reading = client.GetNetworkAsync(new NetworkId(1), new() { Consistency = consistency }, cancel.Token);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading.WaitAsync(Wait.Limit));
        Assert.True(reading.IsCanceled);
    }

    [Theory]
    [InlineData(Code.OutcomeUnknown, 10, Code.OutcomeUnknown)]
    [InlineData(Code.OutcomeUnknown, 30, Code.OutcomeUnknown)]
    [InlineData(Code.Overloaded, 30, Code.Overloaded)]
    public async Task The_first_attempt_of_a_change_counts_towards_the_limit_and_the_outcome(Code first, int seconds, Code expected)
    {
        var (attempts, start) = (0, _time.GetUtcNow());
        var changing = Client((_, answer, _) =>
        {
            var isFirst = Interlocked.Increment(ref attempts) == 1;
            if (isFirst) _time.Advance(TimeSpan.FromSeconds(seconds));
            answer.WriteError(new(isFirst ? first : Code.Unavailable));
            return default;
        }).DeregisterNodeAsync(new NodeId(1));
        Assert.Equal(seconds == 30, changing.IsCompleted);

        _time.SetUtcNow(start.AddSeconds(30));
        Assert.Equal(expected, (await changing.WaitAsync(Wait.Limit)).Code);
    }

    [Fact]
    public async Task A_change_that_the_replica_gives_up_is_repeated_with_its_id()
    {
        List<RequestId?> ids = [];
        var changing = Client((request, answer, _) =>
        {
            ids.Add(request.Valid!.RequestId);
            if (ids.Count == 1) throw new OperationCanceledException();
            answer.WriteError(new(Code.NodeNotFound));
            return default;
        }).DeregisterNodeAsync(new NodeId(1));
        _time.Advance(TimeSpan.FromSeconds(5));

        var outcome = await changing.WaitAsync(Wait.Limit);
        Assert.Equal(Code.NodeNotFound, outcome.Code);
        Assert.Equal([outcome.RequestId, outcome.RequestId], ids);
    }

    [Fact]
    public async Task A_short_limit_and_the_caller_end_the_first_attempt_of_a_change()
    {
        using var cancel = new CancellationTokenSource();
        var client = Client((_, _, token) => new(Task.Delay(Timeout.InfiniteTimeSpan, _time, token)));
        var (limited, cancelled) = (client.Within(2 * ReadMax).DeregisterNodeAsync(new NodeId(1)), client.DeregisterNodeAsync(new NodeId(1), cancel: cancel.Token));

        _time.Advance(2 * ReadMax);
        await cancel.CancelAsync();

        Assert.Equal(Code.OutcomeUnknown, (await limited.WaitAsync(Wait.Limit)).Code);
        Assert.Equal(cancel.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled.WaitAsync(Wait.Limit))).CancellationToken);
    }

    [Fact]
    public async Task The_usual_limit_ends_the_first_attempt_of_a_node()
    {
        var client = Client((_, _, token) => new(Task.Delay(Timeout.InfiniteTimeSpan, _time, token))).As(Actor.ForNode(new(1)));
        var changing = client.DeregisterNodeAsync(new NodeId(1));
        _time.Advance(3 * ReadMax);
        Assert.Equal(Code.OutcomeUnknown, (await changing.WaitAsync(Wait.Limit)).Code);
    }

    private MembershipClient Client(InProcessCall call) => MembershipClient.InProcess("alpha", _time, call);
}
