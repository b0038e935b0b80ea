using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Membership;
using Membership.Client;
using Membership.Protocol.Signing;

namespace WireGuardAgent;

internal sealed record Enrolled(NodeId Node, NetworkId Network, string Address);

internal sealed record Tunnel(string Key, string Endpoint);

internal sealed record PeerConfig(uint Node, string Config);

internal sealed record OwnConfig(string[] Addresses);

/// <summary>An event of the stream. An event with a code ends the stream, and has no other field.</summary>
internal sealed record Page(bool Reset, bool Partial, PeerConfig[] Peers, uint[] Removed, string Cursor, OwnConfig? Self, string? Code);

/// <summary>Calls the routes of the sample WebApplication with signed requests.</summary>
internal sealed class Service : IDisposable
{
    // The service sends an event at least every 10 s. A longer silence means that the connection is broken.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(25);

    // When a whole fleet connects at once, its TLS handshakes queue up. With a shorter limit, the machines would abandon and repeat them without end.
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(20);

    private readonly NodeKey _key;
    private readonly ServiceClock _clock;
    private readonly HttpClient _http;

    // The service does not know the key of a machine that enrols, and would count its signature as a refusal.
    private readonly HttpClient _unsigned;

    public Service(Uri address, NodeKey key, HttpMessageHandler connections, TimeProvider time)
    {
        (_key, _clock) = (key, new(time));
        (_http, _unsigned) = (new(new NodeSigningHandler(key, connections) { Time = _clock }), new(connections, disposeHandler: false));

        // If the proxy offers HTTP/2, the stream and the renewals share one connection.
        foreach (var client in (HttpClient[])[_http, _unsigned])
            (client.BaseAddress, client.Timeout, client.DefaultRequestVersion) = (address, AnswerMax, HttpVersion.Version20);
    }

    /// <summary>The tunnel that the service has stored.</summary>
    public Tunnel? Published { get; private set; }

    public async Task<(Enrolled Me, bool IsKeyApplied, bool IsSuspended)> EnrolAsync(string cluster, string joinKey, CancellationToken stop)
    {
        Published = null;
        using var answer = await RequireAsync(_unsigned.PostAsJsonAsync("enrol", Enrolment.Create(_key, joinKey, cluster, _clock.GetUtcNow()), stop));
        var (node, network, address, keyNotApplied, suspended) = (await answer.Content.ReadFromJsonAsync<Admission>(stop))!;
        return (new(node, network, address), !keyNotApplied, suspended);
    }

    public async Task PublishAsync(Tunnel tunnel, CancellationToken stop)
    {
        using var answer = await RequireAsync(_http.PutAsJsonAsync("me/tunnel", tunnel, stop));
        Published = tunnel;
    }

    public async Task RenewAsync(CancellationToken stop) => (await RequireAsync(_http.PostAsync("me/renewal", content: null, stop))).Dispose();

    public async IAsyncEnumerable<Page> FollowAsync(NetworkId network, string? cursor, [EnumeratorCancellation] CancellationToken stop)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"networks/{network}/wireguard/peers") { Version = _http.DefaultRequestVersion };
        if (cursor is not null) request.Headers.Add("Last-Event-ID", cursor);
        using var silence = new CancellationTokenSource(SilenceMax, TimeProvider.System);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop, silence.Token);
        using var answer = await RequireAsync(_http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ends.Token));
        var events = SseParser.Create(await answer.Content.ReadAsStreamAsync(ends.Token),
            (_, data) => JsonSerializer.Deserialize<Page>(data, JsonSerializerOptions.Web)!);
        await foreach (var item in events.EnumerateAsync(ends.Token))
        {
            silence.CancelAfter(SilenceMax);
            yield return item.Data.Code is { } code ? throw new RefusedException(code, $"The service ends the stream with {code}.") : item.Data;
        }
    }

    public void Dispose()
    {
        _unsigned.Dispose();
        _http.Dispose();
    }

    private async Task<HttpResponseMessage> RequireAsync(Task<HttpResponseMessage> request)
    {
        var answer = await request;
        if (answer.IsSuccessStatusCode) return answer;
        using (answer)
        {
            // An answer of a proxy has no code.
            var isJson = answer.Content.Headers.ContentType?.MediaType is "application/json" or "application/problem+json";
            using var silence = new CancellationTokenSource(AnswerMax, TimeProvider.System);
            var refusal = isJson ? await answer.Content.ReadFromJsonAsync<Refusal>(silence.Token) : null;
            var isForClock = refusal?.Code is "request_expired" or "request_from_future";
            if (isForClock && answer.Headers.Date is { } now) _clock.Set(now);
            throw new RefusedException(refusal?.Code, $"The service answers {(int)answer.StatusCode} {refusal?.Code}. {refusal?.Detail}")
            {
                IsLasting = !isForClock && (int)answer.StatusCode is >= 400 and < 500 and not 429,
                RetryAfter = answer.Headers.RetryAfter?.Delta ?? TimeSpan.Zero,
            };
        }
    }

    private sealed record Admission(NodeId Node, NetworkId Network, string Address, bool KeyNotApplied, bool Suspended);

    private sealed record Refusal(string? Code, string? Detail);

    // Signatures need the service's time. The clock of a machine can be minutes off.
    private sealed class ServiceClock(TimeProvider own) : TimeProvider
    {
        private TimeSpan _offset;

        public override DateTimeOffset GetUtcNow() => own.GetUtcNow() + _offset;

        public void Set(DateTimeOffset now) => _offset = now - own.GetUtcNow();
    }
}

/// <summary>The service, or a proxy before it, has refused a request.</summary>
internal sealed class RefusedException(string? code, string message) : Exception(message)
{
    /// <summary>True when the node is gone, has another key, or lacks a required membership, role or tag. No other refusal ends the tunnels.</summary>
    public bool EndsAccess => code is "unknown_signer" or "stale_credential" or "node_not_found" or "not_a_member";

    /// <summary>True when the machine's peers are from another registry, as after a start of the service on an empty folder.</summary>
    public bool IsOtherRegistry => code is "wrong_cluster";

    /// <summary>True when the same request would be refused again.</summary>
    public bool IsLasting { get; init; }

    /// <summary>How long the service asks the machine to wait before it retries.</summary>
    public TimeSpan RetryAfter { get; init; }
}
