using System.ComponentModel;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>A command that changes the state. Its fields are validated and hold no secret, because log entries store them.</summary>
/// <remarks>
/// Each mutation has a file of its own with its fields, its checks in the order of the command's page, and its change. A new mutation also needs a
/// number in <see cref="MutationKind"/>, a row in <c>MutationTable</c>, a test scenario and a golden file.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record Mutation
{
    /// <summary>The work of validating a new public key, which falls to the replica that accepts the request.</summary>
    private protected const int WorkUnitsOfNewKey = 20;

    /// <summary>The kind of this mutation.</summary>
    public abstract MutationKind Kind { get; }

    /// <summary>
    /// A text for the audit trail: up to 256 UTF-8 bytes without control characters; null for none. A transaction has one reason for all its steps.
    /// </summary>
    public string? AuditReason { get; init; }

    /// <summary>
    /// The person that the sender acts for, with the limits of <see cref="AuditReason"/>; null for none. Audit records and events keep the name. It gives no
    /// rights.
    /// </summary>
    public string? OnBehalfOf { get; init; }

    /// <summary>True when the mutation has a reason or a name for the audit trail.</summary>
    internal bool IsAnnotated => AuditReason is not null || OnBehalfOf is not null;

    /// <summary>Returns the state version that the mutation needs. With an earlier version, the mutation is rejected.</summary>
    public uint SinceVersion() => Math.Max(
        Math.Max(MutationTable.Find(Kind)!.SinceVersion, FieldsSinceVersion),
        OnBehalfOf is not null ? StateVersions.People : AuditReason is not null ? StateVersions.Lifetimes : 0);

    /// <summary>The state version that the values of the fields need.</summary>
    internal virtual uint FieldsSinceVersion => 0;

    /// <summary>The network and the member that the mutation is about.</summary>
    internal abstract MutationSubject Subject { get; }

    /// <summary>The key to which the mutation gives a node; null for none. This key may sign the request, and later steps may name its node.</summary>
    internal virtual PublicKey? RegisteredKey => null;

    /// <summary>The minimum that the mutation is charged against its caller's work budget.</summary>
    internal virtual int WorkUnits => 1;

    /// <summary>True when the response contains a secret. A retry returns it again, so events must not reveal the request id.</summary>
    internal virtual bool ReturnsSecret => false;

    /// <summary>Returns the first fault that does not depend on the state, such as node 0 or the backbone; null when there is none.</summary>
    internal virtual ShapeFault? CheckShape() => null;

    /// <summary>Returns true when a join token was replaced after the mutation's proof of it was computed. The proof then says nothing about the token.</summary>
    internal virtual bool HasStaleProof(MutationContext c) => false;

    /// <summary>Writes the fields as one array.</summary>
    internal abstract void WriteFields(ref FieldWriter w);

    /// <summary>Returns what the mutation would add to this state, which decides whether it still runs when the state is full.</summary>
    internal abstract CapacityNeed NeedIn(Draft state);

    /// <summary>Returns true when the mutation can change roles or succession in all networks of its node, so that these must be swept first.</summary>
    /// <remarks>Otherwise, a successor that queries have already shown could lose its role.</remarks>
    internal virtual bool AffectsAllNetworks(Draft state) => false;

    /// <summary>
    /// Checks everything in the order of the command's page, then changes the state and emits the events. When a check fails, returns its code
    /// and changes nothing.
    /// </summary>
    internal abstract Code Apply(MutationContext c);
}

/// <summary>The network and the member that the fields of a mutation name.</summary>
/// <param name="Network">
/// The network; null for a mutation of a node, of the cluster, or of a network that does not exist yet. Proposals are queued by network, so that a
/// busy network does not delay the others.
/// </param>
/// <param name="Member">
/// The member whose records the mutation will read; null when there is none. <see cref="Entries.Lookahead"/> loads them in advance.
/// </param>
internal readonly record struct MutationSubject(NetworkId? Network, NodeId? Member = null);
