using System.Net;
using System.Text;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Handlers;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Web;

/// <summary>The test vectors of reference/machine-protocol.md, which were computed with Python's package <c>cryptography</c>.</summary>
public sealed class ProtocolVectorTests
{
    private static readonly DateTimeOffset SignedAt = DateTimeOffset.FromUnixTimeSeconds(1_763_900_000);

    [Fact]
    public async Task A_host_accepts_the_signed_request_and_the_library_makes_the_same_signatures()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, "src", "docs", "reference", "machine-protocol.md"));
        var vectors = page.ReplaceLineEndings("\n").Split("## Test vectors")[1].Replace("\\\n  ", "", StringComparison.Ordinal).Split("```");
        var (signatureBase, sent, enrolment, rotation) = (LinesOf(vectors[1]), LinesOf(vectors[3]), LinesOf(vectors[5]), LinesOf(vectors[7]));
        using var key = KeyOf(7);
        using var next = KeyOf(8);
        await using var host = await ReplicaHost.StartAsync(new() { Offset = SignedAt - TimeProvider.System.GetUtcNow() });
        await using var app = await ServedApplication.StartAsync(
            host,
            web => web.MapMembershipMachines(),
            add: services => services.AddAuthentication().AddNodeSignatures(options => options.Hosts.Add("vpn.example.com")));
        var admin = app.Services.GetRequiredService<IMembership>();
        var node = (await admin.RegisterNodeAsync(key.PublicKey)).Require().Node;
        (await admin.CreateNetworkAsync(new() { Creator = node, Name = "fleet" })).Require();
        (await admin.DeclareValueAsync(new("endpoint") { Writers = ValueAccess.Holder })).Require();

        using var request = RequestOf(sent);
        using var response = await app.Http.SendAsync(request);

        Assert.Equal((HttpStatusCode.NoContent, ""), (response.StatusCode, await response.Content.ReadAsStringAsync()));
        Assert.Equal("192.0.2.7:51820", $"{(await admin.GetValueAsync(node, "endpoint")).Require().Content}");
        Assert.Contains($"Signature: node=:{Sign(key, string.Join('\n', signatureBase))}:", sent);
        var joinKey = enrolment[0].Split(':')[^1];
        Assert.Equal(SignedText.EnrolNodeAt(SignedAt.ToUnixTimeSeconds(), ReplicaHost.ClusterId, $"{key.PublicKey}", joinKey), enrolment[0]);
        Assert.Equal(Enrolment.Create(key, joinKey, ReplicaHost.ClusterId, SignedAt).Proof, enrolment[1]);
        Assert.Equal(SignedText.RotateNodeKey(ReplicaHost.ClusterId, node, $"{next.PublicKey}"), rotation[0]);
        Assert.Equal(Sign(next, rotation[0]), rotation[1]);
    }

    // The first line of a block names its language.
    private static string[] LinesOf(string block) => block.TrimEnd('\n').Split('\n')[1..];

    private static NodeKey KeyOf(byte seed) => NodeKey.FromSeed(Enumerable.Repeat(seed, NodeKey.SeedBytes).ToArray());

    private static string Sign(NodeKey key, string text) => Convert.ToBase64String(key.Sign(Encoding.UTF8.GetBytes(text)));

    private static HttpRequestMessage RequestOf(string[] lines)
    {
        var start = lines[0].Split(' ');
        var request = new HttpRequestMessage(HttpMethod.Parse(start[0]), start[1]) { Content = new ByteArrayContent(Encoding.UTF8.GetBytes(lines[^1])) };
        foreach (var header in lines[1..^2].Select(line => line.Split(": ", 2)))
            Assert.True(request.Headers.TryAddWithoutValidation(header[0], header[1]) || request.Content.Headers.TryAddWithoutValidation(header[0], header[1]));
        return request;
    }
}
