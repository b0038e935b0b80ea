namespace Membership.Protocol.Machines;

/// <summary>The JSON names that only the machine routes use.</summary>
/// <remarks>
/// A stream's pages are those of <c>watch_peers</c>, and a rotation has the fields of <c>rotate_node_key</c>, so the command table has those.
/// </remarks>
internal static class MachineFields
{
    // An enrolment request, as the web defaults of System.Text.Json write an Enrolment.
    public const string EnrolmentPublicKey = "publicKey";
    public const string EnrolmentJoinKey = "joinKey";
    public const string EnrolmentProof = "proof";
    public const string EnrolmentHostName = "hostName";

    // An enrolment response, which also has Node, Network and Address.
    public const string KeyNotApplied = "key_not_applied";

    // The field of a page with the machine's own record.
    public const string Machine = "machine";

    // A peer, and the machine's own record.
    public const string Node = "node";
    public const string PublicKey = "public_key";
    public const string Networks = "networks";
    public const string Values = "values";
    public const string ValuesTruncated = "values_truncated";

    // The further fields of an event.
    public const string CatchingUp = "catching_up";
    public const string Kept = "kept";
    public const string KeptCursor = "kept_cursor";

    // An item of Networks, which also has Values and ValuesTruncated.
    public const string Network = "network";
    public const string Role = "role";
    public const string Tags = "tags";
    public const string Address = "address";
    public const string MemberName = "member_name";

    // The further field of the machine's own record.
    public const string HostName = "host_name";

    // The further fields of an item of Networks in the machine's own record.
    public const string Name = "name";
    public const string AddressRange = "address_range";
    public const string ExpiresAt = "expires_at";
    public const string Suspended = "suspended";
    public const string AwaitsApproval = "awaits_approval";

    // Its items have Node and Address.
    public const string AddressConflicts = "address_conflicts";
}
