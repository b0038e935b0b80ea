using System.Reflection;
using Membership.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Membership.Web.OpenApi;

/// <summary>Adds the routes for machines to the host's own OpenAPI document, without changing how requests are routed or read.</summary>
internal static class RouteDescriptions
{
    // API Explorer skips a plain RequestDelegate. It needs a handler's signature, and a ParameterInfo for each route parameter.
    private static readonly MethodInfo Signature = new Action<string>(static _ => { }).Method;

    public static void DescribeEnrolment(EndpointBuilder route)
    {
        Describe(route, "Enrols a machine with a join key.");

        // With source-generated JSON, a type that the host has not registered would fail its whole document.
        var json = route.ApplicationServices.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions;
        if (json.TypeInfoResolver?.GetTypeInfo(typeof(Enrolment), json) is null) return;

        // OpenAPI assumes JSON. Naming the content type would make routing reject other types before the endpoint can return its own error.
        route.Metadata.Add(new AcceptsMetadata([], typeof(Enrolment)));
    }

    public static void DescribePeers(EndpointBuilder route)
    {
        Describe(route, "Streams a node's peers and their changes as server-sent events. The node must sign the request.");
        route.Metadata.Add(new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(string), ["text/event-stream"]));
    }

    public static void DescribeSigned(EndpointBuilder route, string summary)
    {
        Describe(route, $"{summary} The node must sign the request.");
        route.Metadata.Add(new ProducesResponseTypeMetadata(StatusCodes.Status204NoContent, typeof(void)));
    }

    private static void Describe(EndpointBuilder route, string summary)
    {
        route.Metadata.Add(Signature);
        route.Metadata.Add(new EndpointSummaryAttribute(summary));
        foreach (var parameter in ((RouteEndpointBuilder)route).RoutePattern.Parameters)
            route.Metadata.Add(new RouteParameter(parameter.Name, parameter.IsOptional));
    }

    private sealed record RouteParameter(string Name, bool IsOptional) : IParameterBindingMetadata
    {
        public bool HasTryParse => false;

        public bool HasBindAsync => false;

        public ParameterInfo ParameterInfo => Signature.GetParameters()[0];
    }
}
