using Membership.Client;
using Membership.Protocol.Commands;

namespace Membership.Registry.Tests.Client;

/// <summary>An embedded read keeps its time limit, although its first attempt has no deadline.</summary>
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

    private MembershipClient Client(InProcessCall call) => MembershipClient.InProcess("alpha", _time, call, readMax: ReadMax);
}
