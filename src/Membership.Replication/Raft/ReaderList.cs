using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Membership.Replication.Storage;

namespace Membership.Replication.Raft;

/// <summary>The readers that this replica's state lists, with their addresses.</summary>
/// <remarks>A restore can make a listed reader one of the first voters. Such a replica counts as a voter only. Thread-safe.</remarks>
internal sealed class ReaderList(MembershipStore store, ReplicaDirectory directory)
{
    private volatile Parsed _parsed = new(null, ImmutableDictionary<string, ReplicaAddress>.Empty);

    /// <summary>All readers, ordered by id.</summary>
    public IEnumerable<ReplicaAddress> All => store.Readers.Select(reader => Find(reader.Id)).OfType<ReplicaAddress>();

    /// <summary>Returns a reader by its id; null when the replica is not a reader.</summary>
    public ReplicaAddress? Find(string? replicaId) =>
        replicaId is not null && Addresses.TryGetValue(replicaId, out var address) && !directory.Voters.Contains(replicaId) ? address : null;

    // Each call of a reader needs the list, so the addresses are parsed only after a change.
    private ImmutableDictionary<string, ReplicaAddress> Addresses
    {
        get
        {
            var (listed, parsed) = (store.Readers, _parsed);
            if (ImmutableCollectionsMarshal.AsArray(listed) == parsed.Listed) return parsed.Addresses;
            var addresses = listed.Select(ToAddress).OfType<ReplicaAddress>().ToImmutableDictionary(reader => reader.Id);
            _parsed = new(ImmutableCollectionsMarshal.AsArray(listed), addresses);
            return addresses;
        }
    }

    private static ReplicaAddress? ToAddress(ListedReader reader) => ReplicaAddress.TryParseEndPoint(reader.Address) is { } at ? new(reader.Id, at) : null;

    private sealed record Parsed(ListedReader[]? Listed, ImmutableDictionary<string, ReplicaAddress> Addresses);
}
