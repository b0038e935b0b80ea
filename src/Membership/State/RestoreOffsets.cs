using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Membership.State;

/// <summary>Keeps the revisions and node ids of a restored cluster apart from those of the lost one, and from other restores of the same backup.</summary>
/// <remarks>
/// The offsets come from the new cluster's id, so all its replicas agree on them. They need no record in the state, so they work for backups of any state
/// version. An <em>era</em> is a block of a trillion revisions. A restore moves into a later era, and starts at an offset within it.
/// </remarks>
internal static class RestoreOffsets
{
    private const ulong Era = 1_000_000_000_000;

    // Revisions stay exact in JSON for at least 140 restores, and node ids below 2^31 for at least 100.
    private const ulong ErasMax = 64;
    private const uint NodeIdsMin = 1_000_000;
    private const uint NodeIdsMax = 20_000_000;

    // A replica does not lag this far, unless it was down for days. A needless gap then only makes a watcher read the state again.
    private const ulong LeadMax = 1_000_000_000;

    /// <summary>Returns the number of node ids that a restore skips.</summary>
    public static uint OfNodeIds(string clusterId) => NodeIdsMin + (uint)(HashOf(clusterId, part: 0) % (NodeIdsMax - NodeIdsMin));

    /// <summary>Returns the revision at which a restore into a cluster leaves a state with this revision.</summary>
    public static ulong RevisionAfter(ulong revision, string clusterId) =>
        StartOfEra(revision) + (Era * (1 + (HashOf(clusterId, part: 1) % ErasMax))) + WithinEra(clusterId);

    /// <summary>Returns the revision at which the last restore left the state; 0 for a cluster that was never restored.</summary>
    public static ulong LastRestore(MembershipState state)
    {
        var start = StartOfEra(state.Revision);
        if (start == 0) return 0;

        // Release 2.0.0 restored to the start of an era.
        var shifted = start + WithinEra(state.ClusterId ?? "");
        return shifted <= state.Revision ? shifted : start;
    }

    /// <summary>Returns the first revision of the era that has this one.</summary>
    public static ulong StartOfEra(ulong revision) => revision - (revision % Era);

    /// <summary>Returns true when a cursor is so far ahead of a state that it must be from another restore. An empty replica cannot tell.</summary>
    public static bool IsAhead(ulong cursor, ulong revision) => revision > 0 && cursor > revision + LeadMax;

    // Leaves half of the era to the new cluster.
    private static ulong WithinEra(string clusterId) => HashOf(clusterId, part: 2) % (Era / 2);

    private static ulong HashOf(string clusterId, int part) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(clusterId)).AsSpan(part * sizeof(ulong)));
}
