using System.Collections.Immutable;

namespace Membership.State;

/// <summary>The size with which each record counts towards the state's limit: an estimate of its memory, including its entries in indexes.</summary>
/// <remarks>The sizes belong to the state version, because replicas with different sizes would refuse different requests.</remarks>
internal static class RecordBytes
{
    public const int FreedId = 40;
    public const int FormerKey = 160;
    public const int Invite = 320;
    public const int JoinRequest = 120;
    public const int RemovedPair = 120;
    public const int KeptExpiry = 180;
    public const int Session = 700;
    public const int Signature = 16;
    public const int Renewal = 120;
    public const int Suspension = 16;
    public const int Reader = 1_000;
    public const int MachineSettings = 400;
    public const int Claim = 24;
    public const int MemberName = 64;
    public const int PendingEnrolment = 100;

    /// <summary>A node's size includes its last seen time, so that a renewal never grows the state.</summary>
    public const int Seen = 0;

    /// <summary>The size of an idempotency key, and of each further unit of <see cref="KeyedOutcome.Weight"/>.</summary>
    public const int IdempotencyKey = 400;

    /// <summary>The size of the expiry of a node or of a membership.</summary>
    public const int Expiry = 64;

    /// <summary>The size of the index entries of a membership that expires, by itself or with its node.</summary>
    public const int ExpiringMember = 64;

    /// <summary>The size of a name that values use, besides its text.</summary>
    public const int ValueName = 48;

    public static int Of(Network network) =>
        400 + Of(network.Name) + Of(network.Policy.Description) + 2 * network.Policy.AllowedPorts.Length
        + (network.JoinToken is null ? 0 : 100) + (network.AdminToken is null ? 0 : 100)
        + (network.Rules is { } rules ? 100 + Of(rules.Cycle.Text) + Of(rules.Grace?.Text ?? "") : 0)
        + (network.PeerRules.IsDefault ? 0 : 48 + network.PeerRules.Pairs.Sum(static pair => 16 + Of(pair.First) + Of(pair.Second)));

    public static int Of(PoolKey pool) => 160 + Of(pool.Name);

    public static int OfPolicy(ReadOnlyMemory<byte> document) => 64 + document.Length;

    public static int Of(PreAssignment assignment) => 100 + 2 * Of(assignment.ExternalId);

    public static int Of(Node node) => 200 + Of(node.ExternalId) + Of(node.UsedJoinKeys);

    public static int Of(in Member member) => 100 + (MemberMap.HasDetails(member) ? 48 : 0) + Of(member.Tags);

    public static int Of(ValueDeclaration declaration) => 100 + Of(declaration.Name);

    public static int Of(in ValueRow row) => 128 + row.Bytes.Length;

    public static int Of(JoinKeyRow key) => 250 + Of(key.Label) + Of(key.Tags) + Of(key.ExternalId);

    public static int Of(Removal removal) => 220 + Of(removal.Keys);

    public static int Of(in StoredOutcome outcome) => 200 + (outcome.Transaction is { } transaction ? 80 + 20 * transaction.Steps.Length : 0);

    public static int Of(string text) => text.Length == 0 ? 0 : 28 + 2 * text.Length;

    private static int Of(ImmutableArray<UsedJoinKey> keys) => keys.IsEmpty ? 0 : 24 + keys.Sum(static used => used.IsShort ? 8 : 24);

    private static int Of(ImmutableArray<string> tags)
    {
        var bytes = tags.IsEmpty ? 0 : 24;
        foreach (var tag in tags) bytes += 8 + Of(tag);
        return bytes;
    }
}
