using System.Net;
using System.Net.Http.Json;
using Membership.Client;
using Membership.Protocol.Machines;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Machines;

/// <summary>How soon, at which host and on which connection the machine client retries, against a scripted host.</summary>
public sealed class MachineRetryTests : IDisposable
{
    private const string Enrolment = "/enrol";
    private const string Peers = "/peers";
    private const string Renewal = "/me/renewal";
    private const string Value = "/at";

    private readonly NodeKey _key = Handlers.TestNode.NewKey();
    private readonly ScriptedHost _host = new() { Lifetime = 0 };
    private readonly LogLines _log = new();

    public void Dispose()
    {
        _key.Dispose();
        _host.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task The_pauses_double_up_to_eight_seconds()
    {
        _host.Reject = _ => new(HttpStatusCode.BadGateway);
        await using var machine = Start();

        foreach (var longest in new[] { 0.25, 0.5, 1, 2, 4, 8, 8, 8 }) Assert.InRange(await _host.Time.SkipPauseAsync(), longest / 2, longest);
    }

    // Only pauses pass between the attempts, so a failed renewal cannot wait for its next interval.
    [Theory]
    [InlineData(Peers)]
    [InlineData(Renewal)]
    [InlineData(Value)]
    public async Task Each_task_retries_after_a_pause_and_a_success_resets_its_backoff(string route)
    {
        _host.Lifetime = 30;
        await using var machine = await ConnectAsync();
        for (var round = 0; round < 2; round++)
        {
            var attempts = _host.Count(route);
            _host.Reject = request => request.RequestUri!.AbsolutePath == route && _host.Count(route) < attempts + 3 ? new(HttpStatusCode.BadGateway) : null;

            await TriggerAsync(machine, route);

            Assert.InRange(await _host.Time.SkipPauseAsync(), 0.125, 0.25);
            Assert.InRange(await _host.Time.SkipPauseAsync(), 0.25, 0.5);
            if (route is Peers) Assert.InRange(await _host.Time.SkipPauseAsync(), 0.5, 1);
            await Wait.UntilAsync(() => _host.Count(route) == attempts + 3 && machine.Current is { IsCurrent: true, Failure: null }, "the recovery");
        }
    }

    // The host's clock is a year ahead of the machine's.
    [Theory]
    [InlineData(true, "rate_limited")]
    [InlineData(false, "rate_limited")]
    [InlineData(true, null)]
    public async Task Retry_After_counts_as_a_date_or_a_delay_and_with_or_without_a_code(bool isDate, string? code)
    {
        var (now, delay) = (_host.Time.GetUtcNow().AddYears(1), TimeSpan.FromSeconds(7));
        _host.Reject = _ =>
        {
            var response = ScriptedHost.Coded(HttpStatusCode.TooManyRequests, code);
            (response.Headers.Date, response.Headers.RetryAfter) = (now, isDate ? new(now + delay) : new(delay));
            return response;
        };
        await using var machine = Start();

        Assert.Equal(7, await _host.Time.SkipPauseAsync());
    }

    [Fact]
    public async Task A_rejected_proof_is_not_sent_again_at_once_for_the_same_cluster()
    {
        _host.Reject = _ => new(HttpStatusCode.Unauthorized) { Content = JsonContent.Create(new { code = "signature_invalid", detail = "why", field = 5 }) };
        await using var machine = Start();

        var failure = await Wait.ForAsync(() => machine.Current.Failure, "the rejection");

        Assert.Equal(1, _host.Count(Enrolment));
        Assert.Contains("why", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_list_resets_the_long_backoff_of_a_denied_machine()
    {
        _host.Reject = _ => ScriptedHost.Coded(HttpStatusCode.Unauthorized, "unknown_signer");
        await using var machine = Start(joinKey: null);
        foreach (var longest in new[] { 0.25, 0.5, 1, 2, 4, 8, 16, 30 }) Assert.InRange(await _host.Time.SkipPauseAsync(), longest / 2, longest);
        await Wait.UntilAsync(() => _host.Count(Peers) == 9 && _log.Text.Split('\n').Length == 9, "the last denial");
        _host.Reject = _ => null;
        await _host.Time.SkipPauseAsync();
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the admission");

        _host.Reject = _ => ScriptedHost.Coded(HttpStatusCode.Unauthorized, "unknown_signer");
        await _host.SendAsync("""{"code":"not_a_member"}""");

        Assert.InRange(await _host.Time.SkipPauseAsync() + await _host.Time.SkipPauseAsync(), 0.25, 0.75);
    }

    [Theory]
    [InlineData(400, "invalid_argument", false)]
    [InlineData(403, "role_required", false)]
    [InlineData(409, "condition_failed", false)]
    [InlineData(429, "rate_limited", false)]
    [InlineData(401, "signature_invalid", true)]
    [InlineData(401, "signature_expired", true)]
    [InlineData(404, "network_not_found", true)]
    [InlineData(500, "outcome_unknown", true)]
    [InlineData(503, "unavailable", true)]
    [InlineData(400, "OfSomeGateway", true)]
    [InlineData(401, null, true)]
    [InlineData(403, null, true)]
    public async Task It_leaves_a_host_unless_every_host_would_respond_the_same(int status, string? code, bool leaves)
    {
        await using var machine = await ConnectAsync();
        _host.Reject = _ => _host.Count(Value) == 1 ? ScriptedHost.Coded((HttpStatusCode)status, code) : null;

        machine.Publish("at", "1");
        await _host.Time.SkipPauseAsync();

        await Wait.UntilAsync(() => _host.Count(Value) == 2, "the retry");
        Assert.Equal(leaves, _host.Requests.Last().Uri.Host != _host.StreamHost);
        Assert.True(machine.Current.IsCurrent);
    }

    [Theory]
    [InlineData("coded", false)]
    [InlineData("refused", false)]
    [InlineData("broken", false)]
    [InlineData("unknown code", true)]
    [InlineData("proxy", true)]
    [InlineData("page", true)]
    [InlineData("XHTML page", true)]
    [InlineData("no cluster", true)]
    [InlineData("timeout", true)]
    [InlineData("oversized", true)]
    public async Task It_avoids_pooled_connections_for_two_minutes_after_one_has_proved_useless(string fault, bool avoids)
    {
        _host.Reject = _ => _host.Requests.Count > 1 ? null : fault switch
        {
            "coded" => ScriptedHost.Coded(HttpStatusCode.ServiceUnavailable, "unavailable"),
            "refused" => throw new HttpRequestException(HttpRequestError.ConnectionError),
            "broken" => throw new IOException(),
            "unknown code" => ScriptedHost.Coded(HttpStatusCode.BadRequest, "OfSomeGateway"),
            "proxy" => new(HttpStatusCode.BadGateway),
            "page" => Success(new StringContent("<p>", encoding: null, "text/html")),
            "XHTML page" => Success(new StringContent("<p/>", encoding: null, "application/xhtml+xml")),
            "no cluster" => new() { Content = new StringContent("OK") },
            "timeout" => throw new TaskCanceledException(),
            _ => Success(new ByteArrayContent(new byte[HostHandler.ResponseBytesMax + 1])),
        };
        await using var machine = new MachineClient(_key, _host.Options("https://a.invalid"));

        await _host.Time.SkipPauseAsync();
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the list");
        Assert.Equal((2, avoids), (_host.Count(Enrolment), await IsNextConnectionNewAsync()));
        for (var step = 1; step <= 6; step++)
        {
            await PassAsync(machine, seconds: 20);
            Assert.Equal(avoids && step < 6, await IsNextConnectionNewAsync());
        }

        static HttpResponseMessage Success(HttpContent content) => new() { Content = content, Headers = { { MachineHeaders.Cluster, "" } } };

        async Task<bool> IsNextConnectionNewAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "own") { Version = HttpVersion.Version20 };
            using var response = await machine.Http.SendAsync(request);
            return request.Version == HttpVersion.Version11 && request.Headers.ConnectionClose is true;
        }
    }

    [Theory]
    [InlineData(404, false)]
    [InlineData(500, false)]
    [InlineData(502, true)]
    [InlineData(503, true)]
    [InlineData(504, true)]
    [InlineData(null, true)]
    public async Task The_application_s_next_request_goes_to_another_host_if_this_one_cannot_serve(int? status, bool leaves)
    {
        await using var machine = await ConnectAsync();
        _host.Reject = _ => status is null ? throw new HttpRequestException() : new((HttpStatusCode)status);
        var failure = await Record.ExceptionAsync(() => machine.Http.PostAsync("own", content: null));
        _host.Reject = _ => null;

        using var next = await machine.Http.PostAsync("own?page=2", content: null);

        Assert.Equal((status is null, 2), (failure is HttpRequestException, _host.Count("/own")));
        Assert.Equal((leaves, "?page=2"), (_host.Requests.Last().Uri.Host != _host.StreamHost, _host.Requests.Last().Uri.Query));
    }

    [Fact]
    public async Task A_request_to_another_service_is_signed_and_changes_no_host()
    {
        await using var machine = await ConnectAsync();
        _host.Reject = _ => new(HttpStatusCode.BadGateway);

        using var other = await machine.Http.GetAsync("https://other.invalid/files");
        using var own = await machine.Http.GetAsync("own");

        Assert.Equal(["other.invalid", _host.StreamHost], _host.Requests.TakeLast(2).Select(request => request.Uri.Host));
        Assert.All(_host.Requests.TakeLast(2), request => Assert.Contains("Signature:", request.Headers, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_whose_join_key_is_rejected_warns_once_and_stays()
    {
        _host.Reject = request => request.RequestUri!.AbsolutePath == Enrolment ? ScriptedHost.Coded(HttpStatusCode.Forbidden, "join_token_invalid") : null;
        await using var machine = Start(saved: new() { Cursor = "saved" });

        await Wait.UntilAsync(() => _log.Text.Contains("The join key was rejected", StringComparison.Ordinal), "the warning");
        await PassAsync(machine, seconds: 5);

        Assert.Equal((1, MachineStatus.Member, null), (_host.Count(Enrolment), machine.Current.Status, machine.Current.Failure));
    }

    [Theory]
    [InlineData("approval_pending", MachineStatus.AwaitingApproval)]
    [InlineData("suspended", MachineStatus.Suspended)]
    [InlineData("join_token_invalid", MachineStatus.Joining)]
    public async Task A_rejected_enrolment_sets_the_status_and_is_the_failure_that_shows(string code, MachineStatus status)
    {
        _host.Reject = request => ScriptedHost.Coded(HttpStatusCode.Forbidden, request.RequestUri!.AbsolutePath == Enrolment ? code : "not_a_member");
        await using var machine = Start();

        var failure = await Wait.ForAsync(() => machine.Current.Failure as MembershipRequestException, "the rejection");

        Assert.Equal((status, code), (machine.Current.Status, failure.Code?.Row().Name));
    }

    [Theory]
    [InlineData("approval_pending", MachineStatus.AwaitingApproval)]
    [InlineData("suspended", MachineStatus.Suspended)]
    public async Task A_waiting_machine_shows_why_its_stream_fails(string code, MachineStatus status)
    {
        _host.Reject = request => request.RequestUri!.AbsolutePath == Enrolment
            ? ScriptedHost.Coded(HttpStatusCode.Forbidden, code)
            : ScriptedHost.Coded(HttpStatusCode.Unauthorized, "signature_invalid");
        await using var machine = Start();

        var failure = await Wait.ForAsync(() => machine.Current.Failure as MembershipRequestException, "the rejection");

        Assert.Equal((status, Code.SignatureInvalid), (machine.Current.Status, failure.Code));
    }

    [Fact]
    public async Task The_rejected_key_is_forgotten_once_the_stream_has_shown_that_the_machine_is_a_member()
    {
        _host.Reject = request => request.RequestUri!.AbsolutePath == Enrolment ? ScriptedHost.Coded(HttpStatusCode.Forbidden, "join_token_invalid") : null;
        await using var machine = await ConnectAsync();

        await _host.CloseAsync();

        Assert.IsType<IOException>(await Wait.ForAsync(() => machine.Current.Failure, "the end of the stream"));
    }

    [Fact]
    public async Task A_late_rejection_from_before_a_new_enrolment_does_not_end_the_access()
    {
        using var keys = new MachineKeys(_key);
        var options = _host.Options("https://a.invalid");
        using var hosts = new HostHandler(keys, options);
        var former = MachineStage.Started(new() { Cursor = "former" });
        var stage = new Watched<MachineStage>(MachineStage.Started(new() { Cursor = "present" }));
        var calls = new SignedCalls(keys, new(options, hosts), stage, CancellationToken.None);
        var unknown = new MembershipRequestException(Rejection.From(Code.UnknownSigner), requestId: null);

        await Assert.ThrowsAsync<MembershipRequestException>(() => calls.SendAsNodeAsync(former, _ => throw unknown));
        Assert.True(stage.Value.HasNode);

        await Assert.ThrowsAsync<MembershipRequestException>(() => calls.SendAsNodeAsync(stage.Value, _ => throw unknown));
        Assert.False(stage.Value.HasNode);
    }

    private MachineClient Start(string? joinKey = "key", MachineState? saved = null)
    {
        var options = _host.Options("https://a.invalid", "https://b.invalid");
        (options.JoinKey, options.SavedState, options.Logger) = (joinKey, saved, _log);
        return new(_key, options);
    }

    private async Task<MachineClient> ConnectAsync()
    {
        var machine = Start();
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the first list");
        return machine;
    }

    private async Task TriggerAsync(MachineClient machine, string route)
    {
        if (route is Value) machine.Publish("at", "1");
        if (route is Peers) await _host.CloseAsync();
        if (route is not Renewal) return;

        // A new lifetime makes the client read the clock again, even if it had not yet set its timer.
        _host.Lifetime--;
        await PassAsync(machine, seconds: 10);
    }

    // The page keeps the stream alive.
    private async Task PassAsync(MachineClient machine, double seconds)
    {
        _host.Time.Advance(TimeSpan.FromSeconds(seconds));
        var cursor = await _host.SendPageAsync();
        await Wait.UntilAsync(() => machine.Current.Cursor == cursor, "the page");
    }
}
