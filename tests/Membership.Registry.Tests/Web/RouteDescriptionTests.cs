using System.Text.Json.Serialization.Metadata;
using Membership.Client;
using Membership.Registry.Tests.Handlers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Web;

/// <summary>The enrolment and peer routes in API Explorer, from which a host generates its OpenAPI document.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class RouteDescriptionTests(SharedReplica shared)
{
    [Fact]
    public async Task Both_routes_are_described()
    {
        await using var app = await StartAsync(new DefaultJsonTypeInfoResolver());
        Assert.Equal(typeof(Enrolment), Assert.Single(Find(app, "POST").ParameterDescriptions).Type);
        var peers = Find(app, "GET");
        Assert.Equal([("tenant", "Path"), ("network", "Path")], peers.ParameterDescriptions.Select(parameter => (parameter.Name, parameter.Source.Id)));
        Assert.Equal("text/event-stream", peers.SupportedResponseTypes.Single().ApiResponseFormats.Single().MediaType);
    }

    [Fact]
    public async Task The_body_is_omitted_when_the_host_cannot_generate_its_schema()
    {
        await using var app = await StartAsync(JsonTypeInfoResolver.Combine());
        Assert.Empty(Find(app, "POST").ParameterDescriptions);
    }

    [Fact]
    public async Task A_wrong_content_type_still_gets_the_error_of_the_endpoint()
    {
        await using var app = await StartAsync(new DefaultJsonTypeInfoResolver());
        using var response = await app.Http.PostAsync("/enrol", new StringContent("{}"));
        Assert.Contains("send application/json", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private static ApiDescription Find(ServedApplication app, string method) => app.Services.GetRequiredService<IApiDescriptionGroupCollectionProvider>()
        .ApiDescriptionGroups.Items.SelectMany(group => group.Items).Single(route => route.HttpMethod == method);

    private Task<ServedApplication> StartAsync(IJsonTypeInfoResolver resolver) => ServedApplication.StartAsync(
        shared.Host,
        web =>
        {
            web.MapMembershipEnrolment("/enrol", _ => Task.FromResult<IResult>(TypedResults.Ok()));
            web.MapGroup("/{tenant}").MapMembershipPeers("/peers/{network}", [], peer => peer.Node.Value);
        },
        add: services => services.AddEndpointsApiExplorer().ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolver = resolver));
}
