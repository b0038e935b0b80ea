using System.Runtime.InteropServices;

namespace Membership.Pilot.StateFiles;

/// <summary>The content of a state file, as far as it concerns memberships. Dates are in Unix ms, and 0 when they are missing or unreadable.</summary>
internal sealed class StateFile
{
    // The networks that live nodes list, without the backbone. Each node has a part of this list, in ascending order.
    private readonly List<ushort> _listedNetworks = [];

    /// <summary>The id that the next new node gets; 0 when the ids are used up.</summary>
    public uint NextNode { get; set; }

    /// <summary>The id that the next new network gets; 0 when the ids are used up.</summary>
    public ushort NextNetwork { get; set; }

    /// <summary>The nodes that were alive when the file was written.</summary>
    public List<LiveNode> Nodes { get; } = [];

    /// <summary>The known keys of all nodes. The keys of silent nodes are only here.</summary>
    public List<KnownKey> Keys { get; } = [];

    /// <summary>The networks without the backbone.</summary>
    public List<StoredNetwork> Networks { get; } = [];

    public List<StoredInvite> Invites { get; } = [];

    public List<StoredPreAssignment> PreAssignments { get; } = [];

    /// <summary>The date at which the registry created the backbone.</summary>
    public long FoundedAt { get; set; }

    /// <summary>The latest dates at which nodes joined networks, as far as the audit log has them.</summary>
    public Dictionary<(uint Node, ushort Network), long> JoinDates { get; } = [];

    /// <summary>The dates at which nodes were registered, as far as the audit log has them.</summary>
    public Dictionary<uint, long> RegistrationDates { get; } = [];

    /// <summary>The latest date in the file.</summary>
    public long LatestDate { get; private set; }

    /// <summary>The number of records that the import does not use, with their names.</summary>
    public List<(string Name, long Count)> Unused { get; } = [];

    /// <summary>Refuses a file with more nodes than a state can have. The reader calls this method while it counts, so such a file is refused early.</summary>
    public static void RequireNodeCount(int count)
    {
        if (count > Limits.Production.MaxNodes)
            throw new PilotStateException(PilotStateProblem.TooLarge, $"The file has more than {Limits.Production.MaxNodes} nodes.");
    }

    /// <summary>Records a date that the file contains, and returns it.</summary>
    public long Seen(long date)
    {
        LatestDate = Math.Max(LatestDate, date);
        return date;
    }

    /// <summary>Stores the networks that a node lists.</summary>
    /// <returns>The part of the list that belongs to the node.</returns>
    public Range AddListedNetworks(List<ushort> networks)
    {
        networks.Sort();
        var start = _listedNetworks.Count;
        _listedNetworks.AddRange(networks);
        return start.._listedNetworks.Count;
    }

    public ReadOnlySpan<ushort> ListedNetworks(in LiveNode node) => CollectionsMarshal.AsSpan(_listedNetworks)[node.Networks];
}

/// <summary>A node that was alive when the file was written.</summary>
internal struct LiveNode
{
    public uint Id;

    /// <summary>The current key; null when the file has none, or an unreadable one.</summary>
    public PublicKey? Key;

    public string ExternalId;
    public bool TaskExec;

    /// <summary>True when an e-mail address can take the node over with a new key.</summary>
    public bool HasOwner;

    /// <summary>The date at which the key was registered, or used again after a silence.</summary>
    public long KeyCreated;

    /// <summary>The expiry of the key in Unix ms; 0 when it is unreadable, and null for none.</summary>
    public long? KeyExpires;

    /// <summary>The part of the listed networks that belongs to the node.</summary>
    public Range Networks;
}

/// <summary>A key that the registry knows, and its node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Key">The key; null when it is unreadable.</param>
internal readonly record struct KnownKey(uint Node, PublicKey? Key);

/// <summary>A network with its members.</summary>
internal sealed class StoredNetwork
{
    public ushort Id { get; set; }

    public string Name { get; set; } = "";

    public string JoinRule { get; set; } = "";

    public string Token { get; set; } = "";

    public string AdminToken { get; set; } = "";

    public bool Enterprise { get; set; }

    public long CreatedAt { get; set; }

    /// <summary>The members in join order.</summary>
    public List<uint> Members { get; } = [];

    /// <summary>The roles by node. Plain members can be missing.</summary>
    public Dictionary<uint, Role> Roles { get; } = [];

    public Dictionary<uint, List<string>> Tags { get; } = [];

    public long MaxMembers { get; set; }

    public List<long> AllowedPorts { get; } = [];

    public string Description { get; set; } = "";

    /// <summary>The rules as JSON; empty when there are none.</summary>
    public ReadOnlyMemory<byte> Rules { get; set; }

    /// <summary>The expression policy as JSON; empty when there is none.</summary>
    public ReadOnlyMemory<byte> ExprPolicy { get; set; }
}

/// <summary>An unanswered invite.</summary>
internal readonly record struct StoredInvite(uint Target, ushort Network, uint Inviter, long CreatedAt);

/// <summary>A role that a node with an external id gets when it joins.</summary>
internal readonly record struct StoredPreAssignment(ushort Network, string ExternalId, string Role);
