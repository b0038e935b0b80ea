using System.ComponentModel;
using System.Runtime.InteropServices;

namespace Membership;

/// <summary>The outcome of one mutation: success with its results, or a rejection with its code.</summary>
/// <param name="Code"><see cref="Code.Ok"/>, or the reason for the rejection.</param>
/// <param name="Revision">
/// The revision at which the mutation was first accepted or rejected. A retry returns the same revision. The revision is 0 when nothing was proposed.
/// </param>
/// <param name="Results">
/// The results. On a rejection all fields are empty, except that the rejection of a guest has its expiry in <see cref="MutationResults.Number"/>. An empty network id
/// looks like the id of the backbone. Prefer <see cref="Answer"/>, which is null on a rejection.
/// </param>
/// <param name="Repeated">True for the stored outcome of an earlier attempt with the same request id.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct Outcome(Code Code, ulong Revision, MutationResults Results = default, bool Repeated = false)
{
    /// <summary>True when the mutation succeeded.</summary>
    public bool IsOk => Code == Code.Ok;

    /// <summary>The <see cref="Results"/> of a successful mutation; null when the mutation was rejected or its outcome is unknown.</summary>
    public MutationResults? Answer => IsOk ? Results : null;

    /// <summary>The results of a transaction's steps, or the step or condition that was rejected; null for other mutations.</summary>
    public TransactionOutcome? Transaction { get; init; }
}

/// <summary>
/// The results of a mutation that are stored in its outcome. The other fields of an answer come from the request or the current state, or are computed from
/// ids.
/// </summary>
/// <param name="Node">The node that was created, found or replaced (<c>node_id</c>, <c>old_owner</c>).</param>
/// <param name="Network">The network that was created, or that of a join key which has not taken effect (<c>key_not_applied</c>).</param>
/// <param name="Role">The role that was assigned.</param>
/// <param name="Number">
/// The key version (<c>key_version</c>), the number of pre-assigned roles (<c>count</c>), the seconds by which time was set back (<c>set_back_s</c>),
/// an expiry in Unix seconds (<c>expires_at</c>), the id of a join key or a signing key (<c>key_id</c>), or an allocated number (<c>number</c>).
/// </param>
/// <param name="Flag">
/// True when the object existed before (<c>existing</c>, <c>already_invited</c>). For <c>renew_node</c>, true when the outcome was not stored because the
/// caller's deduplication memory is full.
/// </param>
/// <remarks>Source: reference/retries.md.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct MutationResults(
    NodeId Node = default, NetworkId Network = default, Role Role = default, uint Number = 0, bool Flag = false)
{
    // All commands share the five stored fields. The members below name what each command keeps in them.

    /// <summary>True when the object existed before the mutation.</summary>
    internal bool Existed { get => Flag; init => Flag = value; }

    /// <summary>True for a renewal that ran without deduplication, so that a retry would renew the lease again.</summary>
    internal bool OutcomeNotStored { get => Flag; init => Flag = value; }

    /// <summary>An expiry in Unix seconds; 0 for none. In a rejection, the expiry of the guest that was denied.</summary>
    internal uint ExpiresAt { get => Number; init => Number = value; }

    /// <summary>The id of the new join key or signing key.</summary>
    internal uint KeyId { get => Number; init => Number = value; }

    /// <summary>The version of the node's new key.</summary>
    internal uint KeyVersion { get => Number; init => Number = value; }

    /// <summary>The number of pre-assigned roles.</summary>
    internal uint RoleCount { get => Number; init => Number = value; }

    /// <summary>The seconds by which cluster time was set back.</summary>
    internal uint SetBackS { get => Number; init => Number = value; }

    /// <summary>The number that <c>allocate_value</c> assigned or found.</summary>
    internal uint Allocated { get => Number; init => Number = value; }

    /// <summary>The number of members whose address a new range has changed.</summary>
    internal uint Moved { get => Number; init => Number = value; }

    /// <summary>True when an enrolled member keeps tags or lifetimes that differ from those of its join key.</summary>
    internal bool KeyNotApplied => !Network.IsBackbone;

    /// <summary>Sets <see cref="KeyNotApplied"/>, which is stored as the id of the key's network.</summary>
    internal MutationResults WithKeyNotApplied(NetworkId network) => this with { Network = network };
}
