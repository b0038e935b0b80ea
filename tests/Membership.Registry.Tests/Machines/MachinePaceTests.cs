using System.Net;
using Membership.Client;
using Membership.Protocol.Machines;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Machines;

/// <summary>When the machine client sends which request, on virtual time against a scripted host.</summary>
public sealed class MachinePaceTests : IDisposable
{
    private const string Renewal = "/me/renewal";

    private readonly NodeKey _key = Handlers.TestNode.NewKey();
    private readonly ScriptedHost _host = new();

    public void Dispose()
    {
        _key.Dispose();
        _host.Dispose();
    }

    [Theory]
    [InlineData(null, 10)]
    [InlineData(30, 10)]
    [InlineData(600, 200)]
    [InlineData(86_400, 300)]
    [InlineData(0, 300)]
    public async Task It_renews_three_times_per_lifetime_and_at_least_every_five_minutes(int? lifetime, int interval)
    {
        _host.Lifetime = lifetime;
        await using var machine = await StartAsync();

        await PassAsync(machine, (interval * 0.75) - 0.1);
        Assert.Equal(0, _host.Count(Renewal));
        await PassAsync(machine, (interval * 0.25) + 0.2);
        await Wait.UntilAsync(() => _host.Count(Renewal) == 1, "the first renewal");
        await PassAsync(machine, interval);
        await Wait.UntilAsync(() => _host.Count(Renewal) == 2, "the second renewal");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(86_400)]
    public async Task It_renews_as_soon_as_it_learns_of_a_short_lease(int former)
    {
        _host.Lifetime = former;
        await using var machine = await StartAsync();
        await PassAsync(machine, 100);

        _host.Lifetime = 30;
        await _host.SendPageAsync();

        await Wait.UntilAsync(() => _host.Count(Renewal) == 1, "the renewal");
    }

    [Fact]
    public async Task It_publishes_each_value_at_once_and_renews_while_the_host_rejects_another_value()
    {
        _host.Reject = request => request.RequestUri!.AbsolutePath == "/bad" ? ScriptedHost.Coded(HttpStatusCode.BadRequest, "invalid_argument") : null;
        await using var machine = await StartAsync();

        machine.Publish("bad", "x");
        foreach (var (value, count) in new[] { ("1", 1), ("1", 2), ("2", 3) })
        {
            machine.Publish("nodes/{node}", value);
            await Wait.UntilAsync(() => _host.Count("/nodes/7") == count, "the publication");
        }

        await PassAsync(machine, 10);
        await Wait.UntilAsync(() => _host.Count(Renewal) == 1, "the renewal");
        Assert.True(machine.Current is { IsCurrent: true, Failure: MembershipRequestException { Code: Code.InvalidArgument } });
        Assert.Single(_host.Requests.DistinctBy(request => request.Uri.Host));
    }

    [Fact]
    public async Task It_publishes_once_more_when_a_request_that_timed_out_can_no_longer_be_applied()
    {
        await using var machine = await StartAsync();
        _host.Reject = request => request.Method == HttpMethod.Put && _host.Count("/at") == 1 ? throw new TaskCanceledException() : null;

        machine.Publish("at", "1");

        await _host.Time.RunUntilAsync(() => _host.Count("/at") == 3, TimeSpan.FromSeconds(5), "the retry and the repetition");
        var attempts = _host.Requests.Where(request => request.Uri.AbsolutePath == "/at").ToList();
        Assert.True(attempts[2].At - attempts[0].At >= TimeSpan.FromMinutes(3));
    }

    [Theory]
    [InlineData(30, 30)]
    [InlineData(7200, 60)]
    public async Task It_honours_Retry_After_up_to_a_minute(int demanded, int expected)
    {
        _host.Reject = _ => new(HttpStatusCode.ServiceUnavailable) { Headers = { RetryAfter = new(TimeSpan.FromSeconds(demanded)) } };
        await using var machine = Start();

        await _host.Time.RunUntilAsync(() => _host.Count("/enrol") >= 2, TimeSpan.FromSeconds(1), "the retry");

        Assert.InRange((_host.Requests.ElementAt(1).At - _host.Requests.First().At).TotalSeconds, expected, 3600);
    }

    [Theory]
    [InlineData("join_token_invalid", true)]
    [InlineData("wrong_cluster", true)]
    [InlineData("suspended", false)]
    [InlineData("approval_pending", false)]
    [InlineData("rate_limited", false)]
    [InlineData("OfSomeGateway", false)]
    [InlineData(null, false)]
    public async Task Only_a_denied_enrolment_backs_off_to_minutes(string? code, bool isDenied)
    {
        _host.Reject = _ => ScriptedHost.Coded(HttpStatusCode.Forbidden, code);
        await using var machine = Start();

        await _host.Time.RunUntilAsync(() => _host.Count("/enrol") >= 15, TimeSpan.FromSeconds(4), "the retries");

        // The clock can run ahead of the client, which lengthens single pauses.
        var times = _host.Requests.Where(request => request.Uri.AbsolutePath == "/enrol").Select(request => request.At).Skip(10).ToList();
        var shortest = times.Zip(times.Skip(1), (one, next) => (next - one).TotalSeconds).Min();
        Assert.InRange(shortest, isDenied ? 90 : 4, isDenied ? 200 : 20);
    }

    [Theory]
    [InlineData(Renewal)]
    [InlineData("/peers")]
    public async Task A_member_keeps_short_retries_after_a_lasting_rejection(string route)
    {
        _host.Reject = request => request.RequestUri!.AbsolutePath == route ? ScriptedHost.Coded(HttpStatusCode.Forbidden, "not_authorized") : null;
        _host.Lifetime = 30;
        await using var machine = Start();
        machine.Publish("at", "1");

        // Thirty attempts with pauses of up to three minutes would take over half an hour.
        var start = _host.Time.GetUtcNow();
        await _host.Time.RunUntilAsync(() => _host.Count(route) >= 30, TimeSpan.FromSeconds(2), "the retries");

        Assert.InRange(_host.Time.GetUtcNow() - start, TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(15));
    }

    [Fact]
    public async Task It_leaves_a_silent_host_with_its_peers_and_resumes_at_the_other()
    {
        await using var machine = await StartAsync();
        var cursor = machine.Current.Cursor;

        await _host.Time.RunUntilAsync(() => _host.Count("/peers") >= 2, TimeSpan.FromSeconds(1), "a new stream");

        var streams = _host.Requests.Where(request => request.Uri.AbsolutePath == "/peers").ToList();
        Assert.NotEqual(streams[0].Uri.Host, streams[1].Uri.Host);
        Assert.Equal(cursor, streams[1].Cursor);
        Assert.Single(machine.Current.Peers);
    }

    // A broken stream is retried after at most 0.25 s otherwise.
    [Theory]
    [InlineData(true, "https://a.invalid", "https://b.invalid")]
    [InlineData(false, "https://proxy.invalid")]
    public async Task The_machines_of_a_large_host_spread_their_move_over_the_time_that_it_names(bool spreads, params string[] hosts)
    {
        const int Machines = 40;
        var brokenAt = _host.Time.GetUtcNow();
        _host.Reject = request => request.Method == HttpMethod.Get && _host.Time.GetUtcNow() == brokenAt ? EndingStream() : null;
        _host.IsSilent = request => request.Method == HttpMethod.Get && _host.Time.GetUtcNow() != brokenAt;
        MachineClient[] fleet = [.. Enumerable.Range(0, Machines).Select(_ => new MachineClient(_key, _host.Options(hosts)))];
        await Wait.UntilAsync(() => fleet.All(machine => machine.Current.Failure is not null), "the streams to break");

        await _host.Time.RunUntilAsync(() => _host.Count("/peers") >= 2 * Machines, TimeSpan.FromSeconds(0.1), "the retries");

        Assert.Equal(spreads, fleet.Any(machine => machine.Current.Failure!.RetryDelay is TimeSpan { TotalSeconds: > 10 }));
        if (spreads) Assert.True(_host.Time.GetUtcNow() - brokenAt > TimeSpan.FromSeconds(10));
        foreach (var machine in fleet) await machine.DisposeAsync();

        static HttpResponseMessage EndingStream() =>
            new() { Content = new StringContent("", encoding: null, "text/event-stream"), Headers = { { MachineHeaders.Spread, "19000" } } };
    }

    [Fact]
    public async Task A_partial_list_changes_nothing_and_a_rejected_renewal_ends_the_access()
    {
        await using var machine = await StartAsync();
        await _host.SendAsync("""{"reset":true,"partial":true,"peers":[{"node":8}],"removed":[],"cursor":"half"}""");
        await _host.SendAsync("""{"peers":[{"node":9}],"removed":[],"cursor":"whole"}""");
        Assert.Equal([8u, 9u], (await machine.ReadChangesAsync().FirstAsync(state => state.Peers.Keys.First().Value != 1)).Peers.Keys.Select(id => id.Value));

        _host.Reject = _ => ScriptedHost.Coded(HttpStatusCode.Unauthorized, "unknown_signer");
        _host.Time.Advance(TimeSpan.FromSeconds(10));

        await Wait.UntilAsync(() => machine.Current is { Peers.IsEmpty: true, IsCurrent: false } && _host.Count("/enrol") >= 2, "the end of the access");
    }

    [Fact]
    public async Task A_machine_without_a_join_key_says_so_and_asks_at_least_twice_a_minute()
    {
        _host.Reject = _ => ScriptedHost.Coded(HttpStatusCode.Unauthorized, "unknown_signer");
        var options = _host.Options("https://a.invalid");
        options.JoinKey = " ";
        await using var machine = new MachineClient(_key, options);

        await _host.Time.RunUntilAsync(() => _host.Count("/peers") >= 15, TimeSpan.FromSeconds(2), "the retries");

        var times = _host.Requests.Select(request => request.At).Skip(10).ToList();
        Assert.InRange(times.Zip(times.Skip(1), (one, next) => (next - one).TotalSeconds).Min(), 15, 40);
        Assert.Equal((0, MachineStatus.Joining), (_host.Count("/enrol"), machine.Current.Status));
        Assert.Contains("has no JoinKey", machine.Current.Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_stays_on_an_overloaded_host_twice_before_it_moves()
    {
        _host.Reject = _ => ScriptedHost.Coded(HttpStatusCode.ServiceUnavailable, "overloaded");
        await using var machine = Start();

        await _host.Time.RunUntilAsync(() => _host.Count("/enrol") >= 7, TimeSpan.FromSeconds(1), "the retries");

        var first = _host.Requests.First().Uri.Host;
        Assert.Equal([true, true, true, false, false, false, true], _host.Requests.Take(7).Select(request => request.Uri.Host == first));
    }

    [Fact]
    public async Task Only_a_host_can_confirm_a_logout_which_goes_on_after_the_caller_has_timed_out()
    {
        await using var machine = await StartAsync();
        _host.Reject = _ => new() { Content = new StringContent("""{"ok":true}""") };

        var leaving = machine.LeaveAsync();
        Assert.Equal((MachineStatus.Leaving, 0), (machine.Current.Status, machine.Current.Peers.Count));
        await Wait.UntilAsync(() => machine.Current.Failure is not null, "the first attempt");
        await _host.Time.RunUntilAsync(() => leaving.IsCompleted, TimeSpan.FromSeconds(1), "the timeout");
        Assert.Contains("not from a host", (await Assert.ThrowsAsync<TimeoutException>(() => leaving)).Message, StringComparison.Ordinal);

        _host.Reject = _ => null;
        await _host.Time.RunUntilAsync(() => machine.Current.Status is MachineStatus.Left, TimeSpan.FromSeconds(1), "the logout");
        Assert.Equal((1, null), (_host.Count("/enrol"), machine.Current.Failure));
    }

    [Fact]
    public void Invalid_options_are_rejected_at_once()
    {
        MachineClientOptions[] invalid =
        [
            new() { Hosts = [], JoinKey = "key" },
            new() { Hosts = [new("localhost:80")], JoinKey = "key" },
            new() { Hosts = [new("https://a.invalid"), new("ftp://b.invalid")], JoinKey = "key" },
            new() { Hosts = [new("http://localhost")], JoinKey = "key", RenewalIntervalMax = TimeSpan.Zero },
            new() { Hosts = [new("http://localhost")], JoinKey = "key", RenewalIntervalMax = TimeSpan.FromDays(2) },
        ];
        Assert.All(invalid, options => Assert.ThrowsAny<ArgumentException>(() => new MachineClient(_key, options)));
    }

    private MachineClient Start() => new(_key, _host.Options("https://a.invalid", "https://b.invalid"));

    private async Task<MachineClient> StartAsync()
    {
        var machine = Start();
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the first list");
        return machine;
    }

    // A page after each step keeps the stream alive.
    private async Task PassAsync(MachineClient machine, double seconds)
    {
        for (var left = seconds; left > 0; left -= 10)
        {
            _host.Time.Advance(TimeSpan.FromSeconds(Math.Min(left, 10)));
            var cursor = await _host.SendPageAsync();
            await Wait.UntilAsync(() => machine.Current.Cursor == cursor, "the page");
        }
    }
}
