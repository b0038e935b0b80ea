using Membership.Client;
using Membership.Protocol.Machines;
using Membership.Registry;
using Membership.Web;
using Membership.Web.Authentication;
using Membership.Web.Http;
using Membership.Web.Machines;
using Membership.Web.OpenApi;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds all routes that a <see cref="MachineClient"/> uses to a web application.</summary>
public static class MembershipMachineEndpoints
{
    /// <summary>
    /// Serves a machine's whole life: enrolment with an address and a name, lease renewal, the peer stream, its own values, logout and key rotation. The host
    /// needs a replica and <c>AddNodeSignatures</c>.
    /// </summary>
    /// <remarks>
    /// The join key is the only credential of an enrolment, even under a fallback policy, and the node's signature that of all other routes. A peer has every
    /// declared value that the machine may read, except quiet ones. A machine can publish those whose writers are <c>Holder</c>.
    /// All routes except the renewal require HTTPS beyond loopback.
    /// </remarks>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="options">The first address range and the host's additions; null for the defaults.</param>
    /// <returns>The routes, so that the application can add conventions to them.</returns>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="InvalidOperationException">The application has no registry, or no node signatures.</exception>
    public static IEndpointConventionBuilder MapMembershipMachines(this IEndpointRouteBuilder endpoints, MachineRouteOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        RequiredServices.Require<RegistryHandlers>(endpoints, "AddMembership");
        RequiredServices.Require<NodeSignatureHandler>(endpoints, "AddAuthentication().AddNodeSignatures");
        var machines = new MachineEndpoint(endpoints.ServiceProvider, options ?? new());
        var routes = endpoints.MapGroup("");
        MembershipEnrolmentEndpoints.MapEnrolment(routes, MachineRoutes.Enrolment, machines.EnrolAsync, warnsOfFallback: false);
        MembershipEnrolmentEndpoints.MapRenewal(routes, MachineRoutes.Renewal, machines.RenewAsync);
        MembershipPeerEndpoints.Map(routes, MachineRoutes.Peers, new(machines.Rendering));
        Map(HttpMethods.Put, MachineRoutes.Value, machines.PublishAsync, "Sets a value of a node.");
        Map(HttpMethods.Put, MachineRoutes.Key, machines.RotateAsync, "Replaces the key of a node.").WithMetadata(RoutePolicy.AdmitsAnyNode);
        Map(HttpMethods.Put, MachineRoutes.HostName, machines.ClaimAsync, "Stores the host name of a node.").WithMetadata(RoutePolicy.AdmitsAnyNode);
        Map(HttpMethods.Post, MachineRoutes.Logout, machines.LeaveAsync, "Deregisters a node.").WithMetadata(RoutePolicy.AdmitsAnyNode);
        return routes;

        IEndpointConventionBuilder Map(string method, string pattern, RequestDelegate serve, string summary)
        {
            var route = routes.MapMethods(pattern, [method], serve);
            route.Add(builder => RouteDescriptions.DescribeSigned(builder, summary));
            return route.WithMetadata(RoutePolicy.NeedsTls).RequireNodeSignature();
        }
    }
}
