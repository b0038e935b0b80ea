using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Testing;
using Membership.Web;
using Membership.Web.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using static Membership.Registry.Tests.Web.SignedService;

namespace Membership.Registry.Tests.Web;

/// <summary>The forms of RFC 9421 that other signers send, and the addresses that proxies pass on.</summary>
[Trait("Category", "Extended")]
public sealed class SignatureFormTests
{
    private const string Covered = "\"@method\" \"@authority\" \"@path\" \"content-digest\"";
    private static readonly string Hash = Convert.ToBase64String(SHA256.HashData("hi"u8));

    // Each form is valid, and stands beside its canonical form.
    private static readonly (string Sent, string Canonical)[] Values =
    [
        ("", ""), ("=?1", ""), ("=?0", "=?0"), ("=007", "=7"), ("=-12", "=-12"), ("=1.50", "=1.5"), ("=2.0", "=2.0"), ("=\"a, \\\"b;\"", "=\"a, \\\"b;\""),
        ("=*a:/b", "=*a:/b"), ("=:aGk:", "=:aGk=:"), ("=::", "=::"), ("=@1700000000", "=@1700000000"), ("=%\"%c3%a4\"", "=%\"%c3%a4\""),
    ];

    [Fact]
    public async Task Each_valid_form_of_the_headers_is_accepted_and_no_damaged_one_causes_an_error_of_the_server()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var (key, random) = ((await AddMemberAsync(cluster)).Key, new Random(Seed.Value));
        for (var i = 0; i < 100; i++)
        {
            var extra = random.GetItems(Values, random.Next(3)).Select((value, n) => ($";{Spaces()}p{n}{value.Sent}", $";p{n}{value.Canonical}")).ToList();
            var digest = $"{Member("md5")}sha-256=:{(random.Next(2) == 0 ? Hash : Hash.TrimEnd('='))}:{string.Concat(extra.Select(pair => pair.Item1))}";
            var request = Sign(key, cluster.Time, Covered, digest, string.Concat(extra.Select(pair => pair.Item2)));
            var input = request.Headers["Signature-Input"].Split(";p0")[0];
            input = input.Replace("(", $"({Spaces()}", StringComparison.Ordinal).Replace(")", $"{Spaces()})", StringComparison.Ordinal);
            input = $"{Member("other")}{input}{string.Concat(extra.Select(pair => pair.Item1))}";
            Assert.Equal((input, digest, "1:hi"), (input, digest, await service.AskAsync(request.With("Signature-Input", input))));

            var (header, mark) = (random.GetItems<string>(["Signature-Input", "Signature"], 1)[0], random.GetItems<char>("\"\\(),;=:?@%.- 9A", 1)[0]);
            var damaged = request.Headers[header].Insert(random.Next(request.Headers[header].Length), $"{mark}");
            Assert.DoesNotMatch("^5", await service.AskAsync(request.With(header, damaged)));
        }

        string Spaces() => new(' ', random.Next(3));

        string Member(string name) => random.Next(2) == 0 ? "" : $"{name}{random.GetItems(Values, 1)[0].Sent}{Spaces()},{Spaces()}";
    }

    [Theory]
    [InlineData("Signature")]
    [InlineData("Signature-Input")]
    [InlineData("Content-Digest")]
    public async Task No_replaced_character_of_a_header_causes_an_error_of_the_server(string header)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var key = (await AddMemberAsync(cluster)).Key;
        var valid = Sign(key, cluster.Time, Covered, parameters: ";p=:aGk=:");
        var text = header is "Content-Digest" ? $"sha-256=:{Hash}:" : valid.Headers[header];
        foreach (var damaged in text.Select((_, at) => text.Remove(at, 1).Insert(at, "B")))
        {
            var request = header is "Content-Digest" ? Sign(key, cluster.Time, Covered, damaged) : valid.With(header, damaged);
            Assert.DoesNotMatch("^5", await service.AskAsync(request));
        }
    }

    [Fact]
    public async Task The_signatures_of_other_parties_neither_hide_that_of_the_node_nor_make_it_unknown()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var (key, late) = ((await AddMemberAsync(cluster)).Key, new FakeTimeProvider(cluster.Time.GetUtcNow().AddHours(-1)));

        Assert.Equal("1:hi", await service.AskAsync(Beside(Covered, Sign(key, cluster.Time, Covered))));
        Assert.Equal("1:hi", await service.AskAsync(Beside("\"@query-param\";name=\"a\"", Sign(key, cluster.Time, Covered))));
        Assert.Equal("401 request_expired", await service.AskAsync(Beside(Covered, Sign(key, late, Covered))));
        Assert.Equal("401 unknown_signer", await service.AskAsync(Beside("\"@path\"", Sign(cluster.NewKey(), cluster.Time, Covered))));

        Recorded Beside(string components, Recorded own)
        {
            var other = Sign(cluster.NewKey(), cluster.Time, components).Headers;
            return own.With("Signature-Input", $"x{other["Signature-Input"]}, {own.Headers["Signature-Input"]}")
                .With("Signature", $"x{other["Signature"]}, {own.Headers["Signature"]}");
        }
    }

    [Fact]
    public async Task A_refusal_names_its_cause()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster.Leader);
        var key = (await AddMemberAsync(cluster)).Key;
        var valid = Sign(key, cluster.Time, Covered);
        string[] components = ["\"@query-param\";name=\"a\"", "\"content-digest\";sf", "\"@status\"", "\"x-absent\"", "\"Host\""];

        foreach (var component in components) await NamesAsync(component, Sign(key, cluster.Time, $"{Covered} {component}"));
        await NamesAsync("repeats the key nonce", Sign(key, cluster.Time, Covered, parameters: ";nonce=1"));
        await NamesAsync("\"rsa-pss-sha512\"", Sign(key, cluster.Time, Covered, parameters: ";alg=\"rsa-pss-sha512\""));
        await NamesAsync("content-digest is malformed", Sign(key, cluster.Time, Covered, digest: "sha-256=:a:"));
        await NamesAsync($"the authority '{Host}:81' and the path '/echo/a%20b'", (valid with { Target = "/echo/a%20b" }).With("Host", $"{Host}:81"));
        await NamesAsync("the authority 'xn--a'", valid.With("Host", "xn--a"));
        await NamesAsync("has not applied X-Forwarded-Prefix", (valid with { Target = "/echo/b" }).With("X-Forwarded-Prefix", "/vpn"));

        async Task NamesAsync(string cause, Recorded request)
        {
            using var answer = await service.SendAsync(request);
            var problem = await answer.Content.ReadFromJsonAsync<JsonElement>();
            Assert.Equal("signature_invalid", problem.GetProperty("code").GetString());
            Assert.Contains(cause, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void The_signed_path_is_found_however_a_proxy_and_the_host_divide_it()
    {
        var random = new Random(Seed.Value);
        for (var i = 0; i < 500; i++)
        {
            var prefix = random.GetItems<string>(["/vpn", "/a", "/%C3%A4"], random.Next(3));
            var rest = random.GetItems<string>(["/vpn", "/a", "/b%2Fc", "/%40", "/%c3%a4", "/"], random.Next(1, 4));
            var (context, kept) = (new DefaultHttpContext(), random.Next(rest.Length + 1));
            context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = $"{string.Concat(rest)}?a=/b";
            context.Request.PathBase = PathString.FromUriComponent(string.Concat([.. prefix, .. rest[..kept]]));
            context.Request.Path = PathString.FromUriComponent(string.Concat(rest[kept..]));

            Assert.Equal(string.Concat([.. prefix, .. rest]), SignedTarget.PathOf(context.Request));
        }
    }

    [Theory]
    [InlineData("wss", "A.example:443", "a.example")]
    [InlineData("ws", "a.example:80", "a.example")]
    [InlineData("wss", "a.example:80", "a.example:80")]
    public void A_WebSocket_has_the_default_port_of_its_scheme(string scheme, string host, string authority) =>
        Assert.Equal(authority, SignatureBase.AuthorityOf(host, scheme));

    [Theory]
    [InlineData(HttpProtocols.Http1, "1.1")]
    [InlineData(HttpProtocols.Http2, "2.0")]
    public async Task A_signed_WebSocket_opens(HttpProtocols protocol, string version)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(
            services => services.Configure<KestrelServerOptions>(kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.Protocols = protocol))
                .UseMembershipTestReplica(cluster.Leader).AddAuthentication().AddNodeSignatures(),
            MapSocket);
        using var http = new HttpClient(new NodeSigningHandler((await AddMemberAsync(cluster)).Key, new SocketsHttpHandler()));

        Assert.Equal("1", await AskSocketAsync(new($"ws://{service.Address.Authority}/socket"), http, Version.Parse(version)));
    }

    /// <summary>Adds a WebSocket that sends the id of its node.</summary>
    internal static void MapSocket(WebApplication web)
    {
        web.UseWebSockets();
        web.Map("/socket", async (HttpContext context) =>
        {
            using var socket = await context.WebSockets.AcceptWebSocketAsync();
            await socket.SendAsync(Encoding.UTF8.GetBytes($"{context.User.GetNode()}"), WebSocketMessageType.Text, endOfMessage: true, default);
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, default);
        }).RequireAuthorization();
    }

    internal static async Task<string> AskSocketAsync(Uri address, HttpClient http, Version version)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        using var socket = new ClientWebSocket { Options = { HttpVersion = version, HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact } };
        await socket.ConnectAsync(address, http, limit.Token);
        var bytes = new byte[16];
        return Encoding.UTF8.GetString(bytes, 0, (await socket.ReceiveAsync(bytes, limit.Token)).Count);
    }

    private static Recorded Sign(NodeKey key, TimeProvider time, string components, string? digest = null, string parameters = "")
    {
        digest ??= $"sha-256=:{Hash}:";
        var input = $"({components});created={time.GetUtcNow().ToUnixTimeSeconds()};keyid=\"{key.PublicKey}\";nonce=\"{Guid.NewGuid()}\"{parameters}";
        var signature = key.SignText(
            $"\"@method\": POST\n\"@authority\": {Host}\n\"@path\": /echo\n\"content-digest\": {digest}\n\"@signature-params\": {input}");
        return new Recorded(HttpMethod.Post, "/echo", new() { ["Host"] = Host, ["Content-Digest"] = digest }, "hi")
            .With("Signature-Input", $"a={input}").With("Signature", $"a=:{signature}:");
    }
}
