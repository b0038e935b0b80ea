using System.Threading.Channels;
using Membership.Client;

namespace Membership.Registry.Tests.Client;

/// <summary>Writes that a caller starts without awaiting each one. A scripted replica advances the clock for each write that it serves.</summary>
[Trait("Category", "Extended")]
public sealed class BatchTests
{
    private const int Writes = 3 * ClientSession.WindowMax;

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WriteTime = TimeSpan.FromMilliseconds(20);

    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<bool> _completed = Channel.CreateUnbounded<bool>();
    private int _served;

    [Theory]
    [InlineData(false, 1, 1)]
    [InlineData(true, 1, 1)]
    [InlineData(false, 2, 1)]
    [InlineData(false, Writes, 5)]
    public async Task A_batch_may_outlast_the_default_timeout(bool anyOrder, int callers, int slowness)
    {
        await using var replica = StartReplica(slowness * WriteTime);
        await using var client = await ConnectAsync(OptionsFor(replica) with { AnyOrder = anyOrder });

        var outcomes = await StartBatch(client, callers).WaitAsync(Wait.Limit);

        Assert.Equal([Code.Ok], outcomes.Select(outcome => outcome.Code).Distinct());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_chosen_timeout_covers_the_whole_call(bool isOption)
    {
        await using var replica = StartReplica(WriteTime);
        await using var client = await ConnectAsync(isOption ? OptionsFor(replica) with { RequestLimit = DefaultTimeout } : OptionsFor(replica));

        var outcomes = await EndAsync(StartBatch(isOption ? client : client.Within(DefaultTimeout)), DefaultTimeout);

        Assert.Equal((Code.Ok, Code.Unavailable), (outcomes[0].Code, outcomes[^1].Code));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(false, 500)]
    public async Task A_batch_fails_about_one_timeout_after_the_last_success(bool anyOrder, int served)
    {
        await using var replica = StartReplica(WriteTime, served);
        await using var client = await ConnectAsync(OptionsFor(replica) with { AnyOrder = anyOrder });
        var batch = StartBatch(client);
        await Wait.UntilAsync(() => replica.Requests.Count == 1 + served + ReplicaConnection.InFlightMax, "the unanswered writes");
        await Wait.UntilAsync(() => _completed.Reader.Count == Math.Min(served, ReplicaConnection.InFlightMax), "the last outcome");

        _time.Advance(DefaultTimeout);

        Assert.Equal(served, (await EndAsync(batch, DefaultTimeout)).Count(outcome => outcome.IsDone));
    }

    [Theory]
    [InlineData(Code.TooManySessions)]
    [InlineData(Code.TooManyUnsettled)]
    public async Task Settling_never_reorders_writes(Code rejection)
    {
        var (faults, sizes) = (new Random(Seed.Value), new Random(Seed.Value));
        var applied = new List<ulong>();
        await using var replica = ScriptedReplica.Start(request =>
        {
            if (faults.Next(4) == 0) return ScriptedRequest.Error(rejection, ",\"settle\":true");
            applied.Add(request.Sequence);
            return Success(request);
        });
        await using var client = Clients.Admin(replica);

        var outcomes = new List<Code?>();
        for (var round = 0; round < 200; round++)
        {
            var batch = await Task.WhenAll(Enumerable.Range(0, sizes.Next(1, 13)).Select(_ => client.DeleteNetworkAsync(Clients.Ops)));
            outcomes.AddRange(batch.Select(outcome => outcome.Code));
        }

        Assert.Equal(applied.Order(), applied);
        Assert.Equal(outcomes.Count - applied.Count, outcomes.Count(code => code == rejection));
        Assert.Equal(replica.Requests.Count - outcomes.Count, client.RetryCount);
        Assert.NotEqual(0, client.RetryCount);
    }

    private static string Success(ScriptedRequest request) => request.Ok("\"network_id\":7");

    // The first writes would otherwise advance the clock while others still wait for the connection.
    private static async Task<MembershipClient> ConnectAsync(MembershipClientOptions options)
    {
        var client = new MembershipClient(options, ClientIdentity.AdminToken("secret"));
        _ = await client.GetNetworkAsync(Clients.Ops);
        return client;
    }

    private MembershipClientOptions OptionsFor(ScriptedReplica replica) =>
        new() { Cluster = "alpha", Replicas = [replica.EndPoint], AnswerLimit = TimeSpan.FromHours(1), TimeProvider = _time };

    private ScriptedReplica StartReplica(TimeSpan writeTime, int served = Writes) => ScriptedReplica.Start(async request =>
    {
        if (request.Id is null) return ScriptedRequest.Error(Code.NetworkNotFound);
        await _started.Task;
        if (_served == served) return ScriptedReplica.Silence;

        // The clock must not run away from a client that is slow to process its responses.
        if (++_served > ReplicaConnection.InFlightMax) await _completed.Reader.ReadAsync();
        _time.Advance(writeTime);
        var age = _time.GetUtcNow() - DateTimeOffset.FromUnixTimeSeconds(request.Fields.GetProperty("issued_at").GetInt64());
        return age > MembershipClientOptions.RepeatLimit ? ScriptedRequest.Error(Code.RequestExpired, ",\"field\":\"issued_at\"") : Success(request);
    });

    private Task<ClientOutcome<NetworkId>[]> StartBatch(MembershipClient client, int callers = 1)
    {
        var writers = Enumerable.Range(0, Writes).Select(i => client.As(ClientIdentity.NetworkAdminToken($"token {i * callers / Writes}")));
        var batch = Task.WhenAll(writers.Select(async writer =>
        {
            var outcome = await writer.DeleteNetworkAsync(Clients.Ops);
            _completed.Writer.TryWrite(true);
            return outcome;
        }));
        _started.SetResult();
        return batch;
    }

    // A call that sets its timer while the clock jumps ends later, so the clock goes on. Each window of the batch would need a whole timeout.
    private async Task<T> EndAsync<T>(Task<T> batch, TimeSpan timeout)
    {
        await Wait.UntilAsync(() => _time.GetUtcNow() - _time.Start >= timeout, "the timeout");
        for (var i = 0; i < 20 && !batch.IsCompleted; i++)
        {
            await ((Task)batch).WaitAsync(TimeSpan.FromMilliseconds(200)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!batch.IsCompleted) _time.Advance(timeout / 20);
        }

        return await batch.WaitAsync(Wait.Limit);
    }
}
