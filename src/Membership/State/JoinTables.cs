using System.Collections.Immutable;
using Membership.Collections;

namespace Membership.State;

/// <summary>The maps of join keys and join requests. Their times are in cluster time.</summary>
internal struct JoinTables
{
    public OrderedMap<JoinKeyName, JoinKeyRow> Keys;

    /// <summary>The time at which each request was made.</summary>
    public OrderedMap<NodeNetworkKey, long> Requests;

    // The fields below are derived.

    /// <summary>The keys that have an end.</summary>
    public OrderedMap<TimeKey, Present> KeysByEnd;

    public OrderedMap<MemberKey, long> RequestsByNetwork;

    public OrderedMap<TimeKey, Present> RequestsByAge;
}

/// <summary>A join key.</summary>
/// <param name="Verifier">The verifier of the secret.</param>
/// <param name="Label">The label.</param>
/// <param name="Creator">The member that created the key; node 0 when a token did.</param>
/// <param name="CreatedAt">The time of creation.</param>
/// <param name="Revision">The revision of creation.</param>
/// <param name="End">The first time at which the key is invalid; <see cref="EndTables.Never"/> for none.</param>
/// <param name="UsesMax">The number of nodes that the key admits; 0 for any number.</param>
/// <param name="Used">The number of nodes that the key has admitted.</param>
/// <param name="Tags">The tags of the new members.</param>
/// <param name="MemberLifetimeS">The seconds after which each new membership ends; 0 for no end.</param>
internal sealed record JoinKeyRow(
    TokenVerifier Verifier, string Label, NodeId Creator, long CreatedAt, ulong Revision, long End, uint UsesMax, uint Used, ImmutableArray<string> Tags,
    uint MemberLifetimeS)
{
    /// <summary>True when the key also registers nodes.</summary>
    public bool Enrols { get; init; }

    /// <summary>The lifetime of the nodes that the key registers, in seconds; 0 for permanent nodes.</summary>
    public uint NodeLifetimeS { get; init; }
}
