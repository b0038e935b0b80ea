using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;
using Membership.Protocol.Frames;

namespace PilotFront.Cluster;

/// <summary>
/// Sends requests of clients to the replicas without changing a byte, because their signatures cover the bytes. Clients share a small pool of connections,
/// and wait for a free one.
/// </summary>
/// <param name="replicas">The replicas. Every replica passes changes to the leader.</param>
/// <param name="tls">The TLS options; null for plain text.</param>
internal sealed class ReplicaRelay(IReadOnlyList<ReplicaEndPoint> replicas, ClientTls? tls) : IAsyncDisposable
{
    // More connections would not be faster, and hundreds of TLS handshakes at once would all time out.
    private const int PoolSize = 16;

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // After these codes nothing has happened, so another replica can have the request.
    private static readonly HashSet<string?> MayRetry = ["not_leader", "unavailable", "overloaded"];

    private readonly ConcurrentBag<Upstream>[] _idle = [.. replicas.Select(_ => new ConcurrentBag<Upstream>())];
    private readonly SemaphoreSlim _places = new(PoolSize);
    private volatile int _current;

    /// <summary>Sends a request, and returns the answer of the first replica that serves.</summary>
    /// <param name="request">The content of the client's frame.</param>
    /// <param name="isQuery">True when the request can be sent again after a lost answer.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>The answer. After a lost answer to a change, this is an error with the code <c>outcome_unknown</c>.</returns>
    /// <exception cref="IOException">No replica serves. The request had no effect.</exception>
    public async Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, bool isQuery, CancellationToken cancel)
    {
        if (!await _places.WaitAsync(AnswerLimit, cancel)) return ErrorFrame.Write(Code.Overloaded);
        try
        {
            return await AskAnyAsync(request, isQuery, cancel);
        }
        finally
        {
            _places.Release();
        }
    }

    private async Task<byte[]> AskAnyAsync(ReadOnlyMemory<byte> request, bool isQuery, CancellationToken cancel)
    {
        var end = DateTime.UtcNow + RetryLimit;
        for (var attempt = 1; ; attempt++)
        {
            var at = _current;
            var isSent = false;
            byte[]? refusal = null;
            try
            {
                var link = await TakeAsync(at, cancel);
                isSent = true;
                refusal = await AskAsync(link, at, request);
                if (!MayRetry.Contains(CodeOf(refusal))) return refusal;
            }
            catch (IOException) when (isSent && !isQuery)
            {
                return ErrorFrame.Write(Code.OutcomeUnknown);
            }
            catch (IOException) when (DateTime.UtcNow < end)
            {
                // The next replica may serve.
            }

            if (refusal is not null && DateTime.UtcNow >= end) return refusal;
            _current = (at + 1) % replicas.Count;
            if (attempt % replicas.Count == 0) await Task.Delay(Pause, cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var link in _idle.SelectMany(links => links)) await link.DisposeAsync();
        _places.Dispose();
    }

    private async Task<Upstream> TakeAsync(int at, CancellationToken cancel)
    {
        while (_idle[at].TryTake(out var idle))
        {
            if (!idle.IsStale) return idle;
            await idle.DisposeAsync();
        }

        return await Upstream.OpenAsync(replicas[at], TlsOptions(replicas[at].Host), Frame.BytesMax, cancel);
    }

    private async Task<byte[]> AskAsync(Upstream link, int at, ReadOnlyMemory<byte> request)
    {
        var isWhole = false;
        try
        {
            // A client that disconnects must not cost the pool a connection.
            var answer = await link.AskAsync(request, AnswerLimit, CancellationToken.None);
            isWhole = true;
            return answer;
        }
        finally
        {
            if (isWhole) _idle[at].Add(link);
            else await link.DisposeAsync();
        }
    }

    private SslClientAuthenticationOptions? TlsOptions(string host) => tls is null ? null : new()
    {
        TargetHost = host,
        EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
        CertificateChainPolicy = MakePolicy(tls.Authorities!),
    };

    private static X509ChainPolicy MakePolicy(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    private static string? CodeOf(byte[] answer) => JsonNode.Parse(answer)?["code"]?.GetValue<string>();
}
