using System.Net;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Queries;

namespace Membership.Web;

/// <summary>Configures the routes of <c>MapMembershipMachines</c>. Give all hosts of a cluster the same options.</summary>
public sealed class MachineRouteOptions
{
    /// <summary>The IPv4 or IPv6 range from which each network numbers its machines; null for no addresses. Defaults to 100.64.0.0/10.</summary>
    /// <remarks>
    /// The first and the last address stay unused. The registry stores only a machine's offset in the range, so a new range changes every address.
    /// </remarks>
    public IPNetwork? AddressRange { get; set; } = new(new([100, 64, 0, 0]), 10);

    /// <summary>The name of the member value with a machine's offset in the range. Defaults to <c>address.number</c>.</summary>
    public string AddressValue { get; set; } = "address.number";

    /// <summary>Adds steps to each enrolment, as the argument of <see cref="EnrolmentContext.EnrolAsync"/> does; null for none.</summary>
    public Action<Transaction, NodeId, NetworkId>? AddEnrolmentSteps { get; set; }

    /// <summary>Changes the default JSON of a peer and of the machine itself; null to keep it. It must depend only on the peer, and must not block.</summary>
    /// <remarks>If it throws an exception, the peer counts as removed.</remarks>
    public Action<Peer, JsonObject>? AddFields { get; set; }
}
