using Membership.Protocol.Commands;
using Membership.Protocol.Forms;

namespace Membership.Client;

/// <summary>A call with everything that its client adds.</summary>
internal readonly record struct Outgoing(Call Call, ClientIdentity Identity)
{
    public QueryOptions? Options { get; init; }

    public AuditNotes Notes { get; init; }

    /// <summary>The cluster that a request without a signature names; null for none.</summary>
    public string? Cluster { get; init; }

    /// <summary>The node in whose name a query asks, because the connection remembers that node.</summary>
    public NodeId? RememberedSigner { get; init; }

    /// <summary>The id of the connection that should remember the signer.</summary>
    public string? RememberOn { get; init; }

    public bool WantsEndPoints { get; init; }
}
