using System.Collections.Immutable;
using Membership.Protocol.Tokens;

namespace Membership.Pilot;

/// <summary>Configures an import from a Pilot registry: the new cluster secret, and how to resolve problems in the file.</summary>
public sealed class PilotImportOptions
{
    /// <summary>The new cluster's secret, used to derive the verifiers that are stored in place of tokens.</summary>
    public required ClusterSecret Secret { get; init; }

    /// <summary>Imports the file even if its checksum does not match, for example after you have edited it.</summary>
    public bool IgnoreChecksum { get; init; }

    /// <summary>Imports the file even if a restriction cannot be carried over, such as an invalid expression policy. The notes name each one.</summary>
    public bool AcceptWiderAccess { get; init; }

    /// <summary>Assigns owners to networks that have no members. Each node is added to its network as the owner.</summary>
    public IReadOnlyDictionary<NetworkId, NodeId> Owners { get; init; } = ImmutableDictionary<NetworkId, NodeId>.Empty;

    /// <summary>Selects the key to keep for each node that has more than one in the file.</summary>
    public IReadOnlyDictionary<NodeId, PublicKey> Keys { get; init; } = ImmutableDictionary<NodeId, PublicKey>.Empty;

    /// <summary>The clock that decides which keys have expired, and which dates are invalid because they are in the future.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;
}
