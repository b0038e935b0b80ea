using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;
using Membership.Protocol.Machines;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Membership.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Machines;

/// <summary>Which host and which address the machine client chooses, and what it says to them and about them.</summary>
public sealed class MachinePathTests : IDisposable
{
    private const string Name = "a.invalid";

    private static readonly IPAddress[] Addresses = [IPAddress.Parse("127.0.0.2"), IPAddress.IPv6Loopback, IPAddress.Loopback];
    private static readonly string[] ThreeHosts = ["https://a.invalid", "https://b.invalid", "https://c.invalid"];

    private readonly NodeKey _key = Handlers.TestNode.NewKey();
    private readonly ScriptedHost _host = new() { Lifetime = 0 };

    public void Dispose()
    {
        _key.Dispose();
        _host.Dispose();
    }

    [Theory]
    [InlineData("silent")]
    [InlineData("wrong certificate")]
    [InlineData("lagging")]
    public async Task It_tries_each_address_of_a_name(string fault)
    {
        _host.IsSilent = request => fault == "silent" && request.RequestUri!.Host != "127.0.0.1";
        _host.Reject = request => request.RequestUri!.Host == "127.0.0.1" ? null
            : fault == "lagging" ? ScriptedHost.Coded(HttpStatusCode.ServiceUnavailable, "unavailable")
            : throw new HttpRequestException(HttpRequestError.SecureConnectionError);
        var options = _host.Options("https://bücher.invalid:8443");
        options.LookUp = (_, _) => Task.FromResult(Addresses);
        await using var machine = new MachineClient(_key, options);

        await _host.Time.RunUntilAsync(() => _host.StreamHost is not null, TimeSpan.FromSeconds(1), "the stream");

        Assert.Equal(["bücher.invalid", "[::1]", "127.0.0.1"], _host.Requests.Take(3).Select(request => request.Uri.Host));
        Assert.All(_host.Requests.Skip(1).Take(2), request => Assert.Contains("Host: xn--bcher-kva.invalid:8443", request.Headers, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_late_timeout_at_a_former_address_does_not_end_the_use_of_the_present_one()
    {
        var options = _host.Options();
        options.LookUp = (_, _) => Task.FromResult(Addresses);
        var path = new HostPath(new($"https://{Name}/"), options);
        using HttpRequestMessage first = await DirectAsync(), second = await DirectAsync();

        path.Failed(first, new OperationCanceledException());
        using var retry = await DirectAsync();
        path.Failed(second, new OperationCanceledException());
        using var next = await DirectAsync();

        Assert.Equal(["[::1]", "[::1]"], [retry.RequestUri!.Host, next.RequestUri!.Host]);

        async Task<HttpRequestMessage> DirectAsync()
        {
            var request = new HttpRequestMessage(HttpMethod.Get, path.Url);
            await path.DirectAsync(request, CancellationToken.None);
            return request;
        }
    }

    // "." is the name itself, and a number is an index into its addresses.
    [Theory]
    [InlineData("timeout timeout timeout timeout", "1 2 . 1")]
    [InlineData("closed refused rejected", ". . .")]
    [InlineData("timeout closed refused rejected", "1 1 2 .")]
    public async Task Only_a_failure_that_the_address_may_have_caused_leads_to_the_next(string failures, string expected)
    {
        var options = _host.Options();
        options.LookUp = (_, _) => Task.FromResult(Addresses);
        var path = new HostPath(new($"https://{Name}/"), options);
        var choices = new List<string>();
        foreach (var failure in failures.Split(' '))
        {
            using HttpRequestMessage failed = new(HttpMethod.Get, path.Url), next = new(HttpMethod.Get, path.Url);
            await path.DirectAsync(failed, CancellationToken.None);
            path.Failed(failed, failure switch
            {
                "timeout" => new OperationCanceledException(),
                "closed" => new IOException(),
                "refused" => new HttpRequestException(HttpRequestError.ConnectionError),
                _ => new MembershipRequestException(Rejection.From(Code.SignatureInvalid), requestId: null),
            });
            await path.DirectAsync(next, CancellationToken.None);
            choices.Add(IPAddress.TryParse(next.RequestUri!.IdnHost, out var address) ? $"{Array.IndexOf(Addresses, address)}" : ".");
            Assert.Equal(Name, next.Headers.Host ?? next.RequestUri.Host);
        }

        Assert.Equal(expected, string.Join(' ', choices));
    }

    [Theory]
    [InlineData(""","enrolledIn":3,"machine":{"networks":[{"network":2,"name":"n","role":"member","tags":[],"values":{}}]}""", "/3/peers")]
    [InlineData(""","machine":{"networks":[{"network":2,"name":"n","role":"member","tags":[],"values":{}}]}""", "/2/peers")]
    [InlineData("", "/9/peers")]
    public async Task A_route_names_the_network_of_the_enrolment_or_else_of_the_own_record_or_else_of_the_key(string fields, string path)
    {
        _host.IsSilent = _ => true;
        var options = _host.Options($"https://{Name}");
        (options.PeersRoute, options.JoinKey) = ("{network}/peers", $"mjk_9_1_{new string('0', 32)}");
        options.SavedState = MachineState.FromJson($$"""{"cursor":"saved"{{fields}}}""");
        await using var machine = new MachineClient(_key, options);

        await Wait.UntilAsync(() => _host.Count(path) == 1, "the stream");
    }

    [Fact]
    public async Task A_failed_lookup_leaves_the_name_to_the_handler_and_a_working_path_needs_none()
    {
        var lookUps = 0;
        _host.Reject = _ => _host.Requests.Count == 1 ? new(HttpStatusCode.BadGateway) : null;
        var options = _host.Options($"https://{Name}");
        options.LookUp = (_, _) => throw new SocketException((int)SocketError.HostNotFound, $"{Interlocked.Increment(ref lookUps)}");
        await using var machine = new MachineClient(_key, options);

        await _host.Time.SkipPauseAsync();

        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the list");
        Assert.Equal((1, Name), (lookUps, _host.StreamHost));
    }

    [Fact]
    public async Task An_enrolment_that_does_not_name_the_node_of_a_route_is_reported()
    {
        _host.Reject = _ => new() { Headers = { { MachineHeaders.Cluster, "" } } };
        var options = _host.Options($"https://{Name}");
        options.PeersRoute = "{node}/peers";
        await using var machine = new MachineClient(_key, options);

        Assert.IsType<InvalidOperationException>(await Wait.ForAsync(() => machine.Current.Failure, "the failure"));
        Assert.All(_host.Requests, request => Assert.Equal("/enrol", request.Uri.AbsolutePath));
    }

    [Fact]
    public async Task The_default_handler_follows_no_redirect_and_keeps_no_cookie()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var proxy = builder.Build();
        var cookies = 0;
        proxy.Run(http =>
        {
            Interlocked.Add(ref cookies, http.Request.Cookies.Count);
            http.Response.Cookies.Append("sticky", "a");
            http.Response.Redirect("/login");
            return Task.CompletedTask;
        });
        await proxy.StartAsync();
        await using var machine = new MachineClient(_key, new() { Hosts = [new(proxy.Urls.Single())], JoinKey = "key" });

        var failure = await Wait.ForAsync(() => machine.Current.Failure, "the redirect");
        using var response = await machine.Http.GetAsync("own");

        Assert.Contains("/enrol responded with 302", failure.Message, StringComparison.Ordinal);
        Assert.Equal(("/own", 0), (response.RequestMessage!.RequestUri!.AbsolutePath, cookies));
    }

    [Fact]
    public async Task Silent_name_servers_do_not_block_a_name_that_only_a_proxy_resolves()
    {
        _host.Reject = _ => _host.Requests.Count == 1 ? new(HttpStatusCode.BadGateway) : null;
        var options = _host.Options($"https://{Name}");
        options.LookUp = (_, _) => new TaskCompletionSource<IPAddress[]>().Task;
        await using var machine = new MachineClient(_key, options);

        await _host.Time.RunUntilAsync(() => _host.StreamHost == Name, TimeSpan.FromSeconds(1), "the stream");
    }

    // The certificate is also valid for 127.0.0.1, so the second case passes only if TLS checks the name.
    [Theory]
    [InlineData("r1", true)]
    [InlineData("other", false)]
    public async Task With_a_private_CA_it_gets_past_a_silent_address_and_still_verifies_the_name(string name, bool isInCertificate)
    {
        using var chain = new TestChain();
        using X509Certificate2 root = X509Certificate2.CreateFromPem(chain.Root), between = X509Certificate2.CreateFromPem(chain.Intermediate);
        using var leaf = X509Certificate2.CreateFromPem(chain.Leaf, chain.Key);
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await ServeAsync(cluster, name, leaf);
        var (network, _) = await PeerRouteTests.CreateAsync(cluster, 1);
        var joinKey = (await cluster.Client.CreateJoinKeyAsync(network, new() { Enrols = true })).Require().Key;
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var handler = new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync };
        handler.SslOptions.CertificateChainPolicy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust, CustomTrustStore = { root }, ExtraStore = { between }, RevocationMode = X509RevocationMode.NoCheck,
        };
        var (url, time) = ($"https://{name}:{service.Address.Port}", new FakeTimeProvider(cluster.Time.GetUtcNow()));
        await using var machine = new MachineClient(_key, new()
        {
            Hosts = [new(url)], JoinKey = joinKey, Cluster = cluster.ClusterId, Handler = handler, TimeProvider = time,
            LookUp = (_, _) => Task.FromResult<IPAddress[]>([Addresses[0], IPAddress.Loopback]),
        });

        await Wait.UntilAsync(silent.Pending, "the first connection");
        time.Advance(TimeSpan.FromSeconds(20));
        await Wait.UntilAsync(() => machine.Current.Failure is TimeoutException, "the timeout");

        // The steps end the pause before the retry, and cannot add up to its timeout.
        await time.RunUntilAsync(() => machine.Current is { IsCurrent: true } or { Failure: HttpRequestException }, TimeSpan.FromMilliseconds(1), "the retry");

        Assert.Equal(isInCertificate, machine.Current.IsCurrent);
        if (isInCertificate) Assert.Equal($"{machine.Current.Node}:", await machine.Http.GetStringAsync("echo"));
        else Assert.Matches($"{url}/enrol.*RemoteCertificateNameMismatch", machine.Current.Failure!.Message);

        // The name leads to a socket that never responds, as its first address would.
        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(context.DnsEndPoint.Host == "127.0.0.1" ? context.DnsEndPoint : silent.LocalEndpoint, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    [Fact]
    public async Task Each_request_names_the_product_and_the_stream_asks_for_events()
    {
        await using var machine = new MachineClient(_key, _host.Options($"https://{Name}"));
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the first list");
        using var own = await machine.Http.PostAsync("own", content: null);

        Assert.All(_host.Requests, request => Assert.Matches(@"User-Agent: Membership/\d+\.\d+\.\d+", request.Headers));
        Assert.Contains("Accept: */*", _host.Requests.First().Headers, StringComparison.Ordinal);
        Assert.Contains("Accept: text/event-stream", _host.Requests.ElementAt(1).Headers, StringComparison.Ordinal);
    }

    // .NET reports a reset right after the connect in this way.
    [Fact]
    public async Task A_bare_socket_error_counts_as_a_failed_connection()
    {
        _host.Reject = _ => throw new SocketException((int)SocketError.NotConnected);
        await using var machine = new MachineClient(_key, _host.Options($"https://{Name}"));

        await Wait.UntilAsync(() => machine.Current.Failure is not null, "the failure");

        Assert.Equal(HttpRequestError.ConnectionError, Assert.IsType<HttpRequestException>(machine.Current.Failure).HttpRequestError);
    }

    // .NET nests a certificate error several levels deep.
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_failure_names_its_cause_however_deeply_that_is_nested(int depth)
    {
        var cause = Enumerable.Range(0, depth).Aggregate(new IOException("The cause."), (inner, _) => new("See inner exception.", inner));
        _host.Reject = _ => throw new HttpRequestException(HttpRequestError.SecureConnectionError, "See inner exception.", cause);
        await using var machine = new MachineClient(_key, _host.Options($"https://{Name}"));

        await Wait.UntilAsync(() => machine.Current.Failure is not null, "the failure");

        Assert.Equal($"The request to https://{Name}/enrol failed: The cause.", machine.Current.Failure!.Message);
    }

    [Theory]
    [InlineData("https://user:secret@b.invalid/login?token=secret", "https://b.invalid/login")]
    [InlineData("/login", "https://a.invalid/login")]
    public async Task A_failure_names_the_URL_and_the_target_of_a_redirect_but_no_password(string location, string shown)
    {
        _host.Reject = _ => new(HttpStatusCode.Found) { Headers = { Location = new(location, UriKind.RelativeOrAbsolute) } };
        using var log = new LogLines();
        var options = _host.Options($"https://user:secret@{Name}/vpn");
        options.Logger = log;
        await using var machine = new MachineClient(_key, options);

        await Wait.UntilAsync(() => log.Text is not "", "the warning");

        Assert.Equal($"https://{Name}/vpn/enrol responded with 302, a redirect to {shown}.", machine.Current.Failure?.Message);
        Assert.Contains(machine.Current.Failure!.Message, log.Text, StringComparison.Ordinal);
        var invalid = Assert.Throws<ArgumentException>(() => new MachineClient(_key, _host.Options($"http://user:secret@{Name}")));
        Assert.DoesNotContain("secret", log.Text + invalid.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_presents_its_join_key_again_after_a_proxy_has_rejected_it()
    {
        _host.Reject = request => request.RequestUri!.AbsolutePath == "/enrol" && _host.Count("/enrol") == 1 ? new(HttpStatusCode.Forbidden) : null;
        var options = _host.Options(ThreeHosts);
        options.SavedState = new() { Cursor = "saved" };
        await using var machine = new MachineClient(_key, options);

        await _host.Time.RunUntilAsync(() => machine.Current.Node is not null, TimeSpan.FromSeconds(1), "the enrolment");
    }

    // By chance, one of the six moves is missing in fewer than one of 10^15 runs.
    [Fact]
    public void The_machines_of_each_host_spread_over_all_the_others()
    {
        var moves = new HashSet<(Uri From, Uri To)>();
        for (var machine = 0; machine < 200; machine++)
        {
            using var hosts = new HostHandler(new(_key), _host.Options(ThreeHosts));
            hosts.Leave(hosts.Home);
            moves.Add((hosts.Home.Url, hosts.Current.Url));
        }

        Assert.Equal(6, moves.Count(move => move.From != move.To));
    }

    [Fact]
    public async Task It_returns_to_its_preferred_host_only_when_that_works_and_stays_current()
    {
        await using var machine = new MachineClient(_key, _host.Options(ThreeHosts));
        await Wait.UntilAsync(() => machine.Current.IsCurrent, "the first list");
        var home = _host.StreamHost;
        _host.Reject = request => request.RequestUri!.Host == home ? new(HttpStatusCode.BadGateway) : null;
        await _host.SendAsync("""{"code":"unavailable"}""");
        await _host.Time.RunUntilAsync(() => _host.StreamHost != home && machine.Current.IsCurrent, TimeSpan.FromMilliseconds(1), "the failover");

        await PassUntilAsync(() => _host.Requests.Count(request => request.Uri.Host == home) >= 4, "two trials");
        Assert.Equal(2, _host.Count("/peers"));

        _host.Reject = _ => null;
        await PassUntilAsync(() => _host.StreamHost == home, "the return");
        Assert.Equal(3, _host.Count("/peers"));
        Assert.All(_host.Time.LongDelays, delay => Assert.InRange(delay.TotalMinutes, 2.5, 5));
        Assert.True(_host.Time.LongDelays.Distinct().Count() > 1, "Without jitter, a whole fleet would return at once.");

        // A page after each step keeps the stream alive. One can get lost while the stream moves.
        async Task PassUntilAsync(Func<bool> condition, string what)
        {
            for (var steps = 0; !condition(); steps++)
            {
                Assert.True(steps < 120, $"Twenty minutes have passed without {what}.");
                var streams = _host.Count("/peers");
                _host.Time.Advance(TimeSpan.FromSeconds(10));
                var cursor = await _host.SendPageAsync();
                await Wait.UntilAsync(() => machine.Current.Cursor == cursor || _host.Count("/peers") > streams, "the page");
                Assert.True(machine.Current is { IsCurrent: true, Failure: null });
            }
        }
    }

    private static Task<SignedService> ServeAsync(MembershipTestCluster cluster, string name, X509Certificate2 certificate) => SignedService.StartAsync(
        services => services.UseMembershipTestReplica(cluster.Leader)
            .Configure<KestrelServerOptions>(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate)))
            .AddAuthentication().AddNodeSignatures(options => options.Hosts.Add(name)),
        web =>
        {
            web.MapMembershipEnrolment("/enrol", async machine => TypedResults.Ok((await machine.EnrolAsync()).Node));
            web.MapMembershipRenewal("/me/renewal");
            web.MapMembershipPeers("/peers", [], MachineWorld.Render);
        });
}
