using System.Net;
using Examples.Standalone;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Manual;

/// <summary>Runs the production guide's agent against a host that fails one request.</summary>
[Trait("Category", "Extended")]
public sealed class AgentRecipeTests
{
    [Theory]
    [InlineData("/cluster-id", "refused")]
    [InlineData("/cluster-id", "timeout")]
    [InlineData("/cluster-id", "502")]
    [InlineData("/enrol", "refused")]
    [InlineData("/enrol", "timeout")]
    [InlineData("/enrol", "429")]
    [InlineData("/enrol", "504")]
    public async Task The_agent_retries_a_transient_failure(string path, string failure) => Assert.Equal(new NodeId(7), await EnrolAsync(path, failure));

    [Theory]
    [InlineData("/cluster-id", HttpStatusCode.NotFound)]
    [InlineData("/enrol", HttpStatusCode.Forbidden)]
    public async Task The_agent_stops_at_a_rejection(string path, HttpStatusCode status) =>
        Assert.Equal(status, (await Assert.ThrowsAsync<HttpRequestException>(() => EnrolAsync(path, $"{(int)status}"))).StatusCode);

    [Fact]
    public async Task The_agent_stops_when_it_is_cancelled() =>
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => EnrolAsync("/enrol", "timeout", new(canceled: true)));

    private static async Task<NodeId> EnrolAsync(string path, string failure, CancellationToken cancel = default)
    {
        using var key = NodeKey.FromSeed(new byte[NodeKey.SeedBytes]);
        using var http = new HttpClient(new FailingHost(path, failure)) { BaseAddress = new("http://localhost/") };
        return await new Agent(http, key, "a-join-key").EnrolAsync(cancel);
    }

    private sealed class FailingHost(string path, string failure) : HttpMessageHandler
    {
        private bool _hasFailed;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(Respond(request.RequestUri!.AbsolutePath));

        private HttpResponseMessage Respond(string requested)
        {
            if (_hasFailed || requested != path) return new() { Content = new StringContent(requested == "/enrol" ? "7" : "alpha") };
            _hasFailed = true;
            return failure switch
            {
                "refused" => throw new HttpRequestException(HttpRequestError.ConnectionError),
                "timeout" => throw new TaskCanceledException(null, new TimeoutException()),
                _ => new(Enum.Parse<HttpStatusCode>(failure)),
            };
        }
    }
}
