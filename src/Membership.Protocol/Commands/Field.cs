using System.Collections.Immutable;
using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;

namespace Membership.Protocol.Commands;

/// <summary>The fields of all requests and answers, in alphabetical order: the name, the type, the meaning and an example.</summary>
internal static class Field
{
    public static readonly Field<bool> Accept = new("accept", FieldTypes.Flag, "True to accept the invite, false to decline it.", "true");
    public static readonly Field<bool> Accepted = new("accepted", FieldTypes.Flag, "True when the node has joined.", "true");
    public static readonly Field<string> Action = new("action", FieldTypes.Text, "The event type. Later releases may add types.", Quoted("network.joined"));
    public static readonly Field<ImmutableArray<string>> Actions = new("actions", FieldTypes.Texts, "The event types to send.", """["network.joined"]""");
    public static readonly Field<string> Actor = new("actor", FieldTypes.Text, "The caller that made the change.", Quoted("node:2"));
    public static readonly Field<string> ActorRole = new(
        "actor_role", FieldTypes.Text, "The caller's role in the network, if that authorized the command. Otherwise node, key, admin or system.",
        Quoted("node"));
    public static readonly Field<NodeAddress> Address = new("address", FieldTypes.Address, "The address of the node in the network.", Quoted("1:0001.0000.0002"));
    public static readonly Field<string> AddressAdvice = new(
        "address_advice", FieldTypes.Text, "How this host's address options differ from the stored range, and what to do.",
        Quoted("its option has 10.8.0.0/16, but it serves the stored range 100.64.0.0/10"));
    public static readonly Field<string> AdminToken = new(
        "admin_token", FieldTypes.Token, "A registry or network admin token, as an alternative to the header.", Quoted("secret"));
    public static readonly Field<NodeId> AdminTokenSetBy = new(
        "admin_token_set_by", FieldTypes.AnyNode, "The node that set the network admin token. Visible only to callers that manage the network.", "1");
    public static readonly Field<string> AdminTokens = new("admin_tokens", FieldTypes.Text, "Equal on replicas that have the same admin tokens.", Quoted("5d0c1a7e"));
    public static readonly Field<string> After = new("after", FieldTypes.Text, "The value of next in the previous page.", Quoted("12"));
    public static readonly Field<long> AgeMs = new(
        "age_ms", FieldTypes.Long, "How stale a reader may be, in ms. Present only in a reader's status and its responses to stale reads.", "120");
    public static readonly Field<string> Alg = new("alg", FieldTypes.Text, "The signature algorithm.", Quoted("EdDSA"));
    public static readonly Field<bool> AllowReturn = new(
        "allow_return", FieldTypes.Flag, "True to record no removal, so that the machine can use its join keys again.", "true");
    public static readonly Field<ImmutableArray<ushort>> AllowedPorts = new(
        "allowed_ports", new ListType<ushort>(new NumberType<ushort>(0, ushort.MaxValue)), "The ports that members may use. An empty list allows all.", "[22,443]");
    public static readonly Field<long> Applied = new("applied", FieldTypes.Long, "The last applied log index.", "40");
    public static readonly Field<bool> Approval = new(
        "approval", FieldTypes.Flag, "True if the join rule is approval. The field join_rule is then invite.", "true");
    public static readonly Field<bool> Approve = new("approve", FieldTypes.Flag, "True to approve the request, false to decline it.", "true");
    public static readonly Field<bool> ArePeers = new("are_peers", FieldTypes.Flag, "True when the nodes are peers in one of their networks.", "true");
    public static readonly Field<ulong> AtRevision = new(
        "at_revision", FieldTypes.ULong, "Pins all pages to one revision. Send 0 for the first page, and that page's revision for the rest.", "12");
    public static readonly Field<object> Attributes = new(
        "attributes", new AttributesType(), "The details, which depend on the action.", """{"node_id":2,"network_id":1,"role":"member"}""");
    public static readonly Field<string> AuditReason = new(
        "audit_reason", FieldTypes.Note, "A reason to record in the audit trail, up to 256 bytes.", Quoted("ticket 4711"));
    public static readonly Field<bool> AwaitsApproval = new(
        "awaits_approval", FieldTypes.Flag, "True if the member is suspended until a manager approves it, because its join key requires that.", "true");
    public static readonly Field<bool> AwaitsSteps = new(
        "awaits_steps", FieldTypes.Flag, "True while the member has no peers, because a host has yet to run its enrolment steps.", "true");
    public static readonly Field<ReadOnlyMemory<byte>> Bytes = new("bytes", FieldTypes.Base64, "The content as bytes, in base64.", Quoted("AQID"));
    public static readonly Field<ulong> Call = new("call", FieldTypes.ULong, "Echoes the request's call field. Needed only by wire protocol clients.", "1");
    public static readonly Field<uint> Capacity = new("capacity", FieldTypes.UInt, "The number of usable addresses.", "4194302");
    public static readonly Field<RemovalCause> Cause = new(
        "cause", FieldTypes.RemovalCause, "The reason: kicked, deregistered, expired, left, removed or suspended. Later releases add causes.",
        Quoted("kicked"));
    public static readonly Field<string> Certificate = new(
        "certificate", FieldTypes.Text, "A JWT with the claims iss, aud, sub, iat, exp, network, public_key, role, tags and revision.", Quoted("e30.e30.AQID"));
    public static readonly Field<long> CertificateUntil = new(
        "certificate_until", FieldTypes.Long, "The earliest certificate expiry, in Unix ms.", "1795436000000");
    public static readonly Field<string> Check = new(
        "check", TextType.OneOf("exists", "absent", "unchanged", "leader"), "What must hold: exists, absent, unchanged or leader.", Quoted("exists"));
    public static readonly Field<string> ClaimedName = new(
        "claimed_name", FieldTypes.Text, "The host name that a waiting machine claims. Nothing verifies it.", Quoted("laptop"));
    public static readonly Field<bool> Cleared = new("cleared", FieldTypes.Flag, "True when the policy was removed.", "true");
    public static readonly Field<string> ClientAddress = new("client_address", FieldTypes.Text, "The address at which the replica serves clients.", Quoted("10.0.0.1:7001"));
    public static readonly Field<long> Clock = new("clock", FieldTypes.Long, "The replica's clock, in Unix ms.", "1763900000000");
    public static readonly Field<string> Cluster = new(
        "cluster", FieldTypes.Text, "The cluster id. If a request includes it, any other cluster rejects that request.", Quoted("ops"));
    public static readonly Field<long> ClusterTime = new("cluster_time", FieldTypes.Long, "The time of the last applied entry, in Unix ms.", "1763900000000");
    public static readonly Field<string> Code = new(
        "code", FieldTypes.Text, "The error code, which determines the HTTP status. Later releases may add codes.", Quoted("network_not_found"));
    public static readonly Field<long> Commit = new("commit", FieldTypes.Long, "The last committed log index.", "40");
    public static readonly Field<int> Condition = new("condition", FieldTypes.Int, "The zero-based index of the transaction condition that failed.", "0");
    public static readonly NamedField Conditions = new("conditions", "The transaction takes effect only if all of these hold.", "[]");
    public static readonly Field<bool> Confirm = new(
        "confirm", FieldTypes.Flag, "True to confirm that the clocks are correct, which lets the cluster delete the expired records on hold.", "false");
    public static readonly NamedField Conflicts = new(
        "conflicts", "Up to ten peers that a machine does not get, because it has their address for another node.");
    public static readonly Field<int> ConnectionsPercent = new(
        "connections_percent", FieldTypes.Int, "Utilization of the replica's connection or stream limit, in percent.", "40");
    public static readonly Field<string> ConnectionId = new(
        "connection_id", FieldTypes.Text, "The connection id. Requested only by wire protocol clients.", Quoted("5d0c1a7e"));
    public static readonly Field<string> Consistency = new(
        "consistency", TextType.OneOf("linearizable", "leader", "stale"), "The read consistency level. Defaults to linearizable.", Quoted("linearizable"));
    public static readonly Field<uint> Count = new("count", FieldTypes.UInt, "The number of pre-assigned roles.", "1");
    public static readonly Field<long> Created = new("created", FieldTypes.Seconds, "The creation time, in Unix seconds.", "1763900000");
    public static readonly Field<NodeId> CreatorNodeId = new("creator_node_id", FieldTypes.AnyNode, "The member that created the key.", "1");
    public static readonly Field<string> Crv = new("crv", FieldTypes.Text, "The curve of the key.", Quoted("Ed25519"));
    public static readonly Field<string> Cursor = new(
        "cursor", FieldTypes.Text, "The position in a peer stream. To resume, send the last page's cursor.",
        Quoted("AAAAAAAAAA1dDBp-n4bQgQAAAZqwpQsAAAABmrClCwAAAAAA"));
    public static readonly Field<string> Cycle = new("cycle", FieldTypes.Text, "The time between two cycles, a minute or more.", Quoted("24h"));
    public static readonly Field<ReadOnlyMemory<byte>> Data = new("data", FieldTypes.Base64, "A snapshot chunk, in base64.", Quoted("AQID"));
    public static readonly NamedField Declarations = new("declarations", "The value declarations.");
    public static readonly Field<string> Description = new("description", FieldTypes.Text, "The network's description.", Quoted("Gateways"));
    public static readonly Field<string> Detail = new("detail", FieldTypes.Text, "Details about this occurrence of the error.", Quoted("no leader is known"));
    public static readonly Field<bool> Details = new("details", FieldTypes.Flag, "For network 0: adds the key and the external id of each node.", "true");
    public static readonly Field<string> Digest = new("digest", FieldTypes.Text, "A hash of the whole state, hexadecimal.", Quoted("9f86d081884c7d659a2feaa0c55ad015"));
    public static readonly NamedField EarlierRemoval = new("earlier_removal", "The removal of a waiting machine's key pair from this network.");
    public static readonly Field<bool> Enabled = new("enabled", FieldTypes.Flag, "The new value.", "true");
    public static readonly Field<bool> Enrols = new("enrols", FieldTypes.Flag, "True when the join key also registers nodes.", "true");
    public static readonly Field<ImmutableArray<string>> EndPoints = new(
        "endpoints", FieldTypes.Texts, "The voters' addresses. Requested only by wire protocol clients.", """["10.0.0.1:7001"]""");
    public static readonly Field<bool> Enterprise = new("enterprise", FieldTypes.Flag, "True when the network has roles, invites and policies.", "false");
    public static readonly NamedField Entries = new("entries", "The newest audit records.");
    public static readonly Field<string> Error = new("error", FieldTypes.Text, "The error message.", Quoted("network not found"));
    public static readonly NamedField Events = new("events", "The events, in revision order.");
    public static readonly Field<bool> Exact = new("exact", FieldTypes.Flag, "False to ignore the case of ASCII letters in external_id. Default true.", "true");
    public static readonly Field<bool> Existing = new("existing", FieldTypes.Flag, "True when the record existed before the change.", "false");
    public static readonly Field<long> ExpiresAt = new(
        "expires_at", FieldTypes.Seconds, "The expiry, in Unix seconds. In a request, 0 means no expiry.", "1795436000");
    public static readonly Field<long> ExpiresInS = new("expires_in_s", FieldTypes.Long, "Seconds until the expiry, or 0 for no expiry.", "3600");
    public static readonly Field<bool> ExpiresSoon = new(
        "expires_soon", FieldTypes.Flag, "True during the last week of an enrolling key that lasts a month or more and has been used.", "true");
    public static readonly Field<string> BrokenInvariants = new(
        "broken_invariants", FieldTypes.Text, "The first few invariants that the replica's state is known to break.",
        Quoted("I1: network 7 has 2 members and 0 owners"));
    public static readonly Field<string> FileProblem = new(
        "file_problem", FieldTypes.Text, "Why the replica would not start with its token or certificate files as they are now.",
        Quoted("AdminTokensFile is '/etc/membership/tokens', which holds no token: write one a line."));
    public static readonly Field<long> ExpiryHoldMs = new(
        "expiry_hold_ms", FieldTypes.Long, "How much longer expired records are held after a long gap in cluster time, in ms.", "3600000");
    public static readonly Field<Setter> ExpirySetBy = new(
        "expiry_set_by", FieldTypes.Setter, "Who last set or cleared the membership's expiry: admin, network_token, join_key or node:ID.", Quoted("admin"));
    public static readonly Field<JsonValue> ExprPolicy = new(
        "expr_policy", FieldTypes.Document(() => Schemas.Map(true)), "The expression policy of the network.", """{"version":1,"rules":[{"name":"all"}]}""");
    public static readonly Field<string> ExternalId = new("external_id", FieldTypes.Text, "The name of the node in your own system, up to 256 bytes.", Quoted("alice"));
    public static readonly Field<int> FailuresTolerated = new(
        "failures_tolerated", FieldTypes.Int, "How many more voter failures the cluster can survive.", "1");
    public static readonly Field<string> InvalidField = new("field", FieldTypes.Text, "The invalid field.", Quoted("name"));
    public static readonly Field<long> Fill = new("fill", FieldTypes.Long, "The number of links that a cycle adds.", "1");
    public static readonly Field<string> FillHow = new("fill_how", FieldTypes.Text, "How a cycle chooses new links: random.", Quoted("random"));
    public static readonly Field<uint> First = new("first", FieldTypes.UInt, "The lowest number of the range.", "1");
    public static readonly Field<bool> Follow = new("follow", FieldTypes.Flag, "True to receive a stream of pages as server-sent events.", "true");
    public static readonly Field<ImmutableArray<PublicKey>> FormerKeys = new(
        "former_keys", new ListType<PublicKey>(FieldTypes.Key), "The node's former keys.", """["jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4="]""");
    public static readonly Field<string> FoundingId = new(
        "founding_id", FieldTypes.Text, "A random id generated when the cluster was bootstrapped.", Quoted("9c41d07be2a3f568"));
    public static readonly Field<ulong> FromRevision = new("from_revision", FieldTypes.ULong, "The first revision to include.", "1");
    public static readonly Field<string> FullestRoom = new(
        "fullest_room", FieldTypes.Text, "The shared quota with the highest utilization.", Quoted("caller_outcomes"));
    public static readonly Field<int> FullestRoomPercent = new("fullest_room_percent", FieldTypes.Int, "That quota's utilization, in percent.", "12");
    public static readonly Field<bool> Gone = new(
        "gone", FieldTypes.Flag, "True if the replica no longer has the events. Read the current state, and watch from its revision.", "true");
    public static readonly Field<string> Grace = new("grace", FieldTypes.Text, "How long a new link is protected from pruning.", Quoted("1h"));
    public static readonly Field<bool> HasExprPolicy = new("has_expr_policy", FieldTypes.Flag, "True when the network has an expression policy.", "true");
    public static readonly Field<ReadOnlyMemory<byte>> Hash = new("hash", FieldTypes.Hex, "The hash of this record, hexadecimal.", Quoted("9f86d081"));
    public static readonly Field<ImmutableArray<string>> Health = new("health", FieldTypes.Texts, "The replica's health problems.", "[]");
    public static readonly Field<int> HealthyVoters = new(
        "healthy_voters", FieldTypes.Int, "The number of voters that respond, can vote and report no problems.", "3");
    public static readonly Field<uint> HeldVersion = new("held_version", FieldTypes.UInt, "The state version at which the replica holds the cluster.", "8");
    public static readonly Field<string> HistoryOf = new(
        "history_of", FieldTypes.Text, "The cluster that from_revision came from. After a restore, the response has gone set to true.", Quoted("ops"));
    public static readonly Field<NetworkId> Id = new("id", FieldTypes.Network, "The id of the network.", "1");
    public static readonly Field<string> IdempotencyKey = new(
        "idempotency_key", FieldTypes.Text, "Makes a write safe to retry for 24 hours. Send 1 to 256 bytes here or in the Idempotency-Key header.",
        Quoted("order-7"));
    public static readonly Field<long> Index = new("index", FieldTypes.Long, "The log index of the snapshot.", "40");
    public static readonly Field<bool> IncludeSelf = new(
        "include_self", FieldTypes.Flag, "True to return the node itself in self. A change to its values then resets the list.", "true");
    public static readonly Field<NodeId> InviterId = new("inviter_id", FieldTypes.AnyNode, "The inviting node.", "1");
    public static readonly NamedField Invites = new("invites", "The invites.");
    public static readonly Field<string> IpAddress = new("ip_address", FieldTypes.Text, "The member's IP address.", Quoted("100.64.0.1"));
    public static readonly Field<ulong> IssuedAt = new("issued_at", FieldTypes.ULong, "When the client created the request, in Unix seconds.", "1763900000");
    public static readonly Field<JoinRule> JoinRule = new("join_rule", FieldTypes.JoinRule, "Who may join: open, token, invite or approval.", Quoted("open"));
    public static readonly Field<NodeId> JoinTokenSetBy = new(
        "join_token_set_by", FieldTypes.AnyNode, "The node that set the join token. Visible only to callers that manage the network.", "1");
    public static readonly Field<long> JoinedAt = new("joined_at", FieldTypes.Seconds, "When the member joined, in Unix seconds.", "1763900000");
    public static readonly Field<JsonValue> Json = new("json", new JsonType(_ => [], takesNull: true), "The content as any JSON value.", """{"zone":"eu"}""");
    public static readonly Field<string> Key = new("key", FieldTypes.Token, "A join key, including its secret.", Quoted("mjk_1_70123_9f86d081884c7d659a2feaa0c55ad015"));
    public static readonly Field<uint> KeyId = new("key_id", FieldTypes.UInt, "The id of the join key, or the number of the signing key.", "70123");
    public static readonly Field<ImmutableArray<uint>> KeyIds = new(
        "key_ids", new ListType<uint>(FieldTypes.UInt), "The live join keys that the machine is blocked from using, now or starting at refused_from.",
        "[70123]");
    public static readonly Field<bool> KeyNotApplied = new(
        "key_not_applied", FieldTypes.Flag, "True if some of the join key's lifetimes or tags were not applied to the node.", "true");
    public static readonly Field<string> KeyProof = new(
        "key_proof", FieldTypes.Text,
        "TIME:SIGNATURE, with Unix seconds and the key's signature of enrol_node_at:TIME:CLUSTER:PUBLIC_KEY:KEY in base64. "
            + "It is not needed if this key signs the request.",
        Quoted("1763900000:ixldrVor1wZYOGCy1KoATe/YeiXUMnYzbpxYqjyLcIcKZv+I2V0NgyU1erFezlJjuvd1eLZT/6eKry6N6EOhDw=="));
    public static readonly Field<uint> KeyVersion = new("key_version", FieldTypes.UInt, "The version of the node's key, starting at 1.", "1");
    public static readonly Field<uint> Moved = new("moved", FieldTypes.UInt, "The number of members whose address has changed.", "0");
    public static readonly Field<long> OwnStateBytesMax = new(
        "own_state_bytes_max", FieldTypes.Long, "This replica's own state size limit. The cluster uses the lowest among its voters.", "39845888");
    public static readonly Field<string> OnBehalfOf = new(
        "on_behalf_of", FieldTypes.Note, "The person that a registry admin acts for, up to 256 bytes. It grants no permissions.", Quoted("user-17"));
    public static readonly Field<string> Range = new(
        "range", FieldTypes.Text, "The IPv4 or IPv6 range of the machines' addresses in CIDR notation, or none.", Quoted("10.8.0.0/16"));
    public static readonly Field<bool> RequireNew = new(
        "require_new", FieldTypes.Flag, "True to fail with key_in_use if the key is already registered.", "true");
    public static readonly Field<bool> RequiresApproval = new(
        "requires_approval", FieldTypes.Flag, "True when the machines that the join key admits wait for approval.", "true");
    public static readonly Field<string> SignatureKeyId = new("keyid", FieldTypes.Text, "The id of the signing node, in decimal.", Quoted("1001"));
    public static readonly NamedField Keys = new("keys", "The keys.");
    public static readonly Field<string> Kid = new("kid", FieldTypes.Text, "The key id that certificates refer to.", Quoted("ops:0"));
    public static readonly Field<string> Kty = new("kty", FieldTypes.Text, "The type of the key.", Quoted("OKP"));
    public static readonly Field<string> Label = new("label", FieldTypes.Note, "A label for the key, up to 256 bytes.", Quoted("build machines"));
    public static readonly Field<long> Lag = new("lag", FieldTypes.Long, "The number of committed entries that the replica has not applied.", "0");
    public static readonly Field<long> LagMs = new("lag_ms", FieldTypes.Long, "The time since the replica was last known to be current.", "0");
    public static readonly Field<uint> Last = new("last", FieldTypes.UInt, "The highest number of the range.", "254");
    public static readonly Field<long> LastSeen = new(
        "last_seen", FieldTypes.Seconds, "When the node last renewed, with or without a lease, in Unix seconds.", "1763900000");
    public static readonly Field<string> Leader = new("leader", FieldTypes.Text, "The id of the leader.", Quoted("a"));
    public static readonly Field<long> LeaseGraceMs = new("lease_grace_ms", FieldTypes.Long, "The remaining grace period of ephemeral nodes after an outage.", "86400000");
    public static readonly Field<bool> LeaseOverdue = new("lease_overdue", FieldTypes.Flag, "True for only the nodes that have stopped renewing.", "true");
    public static readonly Field<int> Length = new("length", new NumberType<int>(1, SnapshotRead.LengthMax), "The number of bytes to read.", "65536");
    public static readonly Field<long> LifetimeS = new(
        "lifetime_s", new NumberType<long>(0, uint.MaxValue), "An ephemeral node's lease duration in seconds, at least 30. 0 makes the node permanent.", "300");
    public static readonly Field<Setter> LifetimeSetBy = new(
        "lifetime_set_by", FieldTypes.Setter, "Who last set or cleared the node's lifetime: admin, join_key or node:ID.", Quoted("join_key"));
    public static readonly Field<int> Limit = new("limit", FieldTypes.PageSize, "The maximum number of items per page.", "100");
    public static readonly Field<long> Links = new("links", FieldTypes.Long, "The number of links per member.", "3");
    public static readonly Field<bool> Managed = new("managed", FieldTypes.Flag, "True when the network has rules.", "true");
    public static readonly Field<int> Max = new("max", FieldTypes.PageSize, "The maximum number of events per page.", "100");
    public static readonly Field<uint> MaxBytes = new("max_bytes", FieldTypes.UInt, "The size limit of a value. 0 means the default.", "256");
    public static readonly Field<uint> MaxLagMs = new("max_lag_ms", FieldTypes.UInt, "The maximum staleness that a stale read accepts, in ms.", "1000");
    public static readonly Field<uint> MaxMembers = new("max_members", FieldTypes.UInt, "The member limit, or 0 for unlimited.", "50");
    public static readonly Field<long> MemberLifetimeS = new(
        "member_lifetime_s", new NumberType<long>(0, uint.MaxValue), "The lifetime in seconds of memberships granted by this key, or 0 for no expiry.", "3600");
    public static readonly Field<string> MemberName = new(
        "name", FieldTypes.Text, "The member's name: a DNS label in lower case that is not all digits.", Quoted("laptop"));
    public static readonly Field<ImmutableArray<string>> MemberTags = new("member_tags", FieldTypes.Texts, "The tags of the member.", """["gateway"]""");
    public static readonly Field<uint> Members = new("members", FieldTypes.UInt, "The number of members.", "2");
    public static readonly Field<ulong> MinRevision = new(
        "min_revision", FieldTypes.ULong, "The query waits until the replica has applied this revision.", "12");
    public static readonly Field<bool> More = new("more", FieldTypes.Flag, "True when more follows.", "false");
    public static readonly Field<string> Name = new("name", FieldTypes.Text, "The name of the network or of the value.", Quoted("ops"));
    public static readonly Field<bool> Nested = new("nested", FieldTypes.Flag, "True to include the values of the scopes within this one.", "true");
    public static readonly Field<string> NetworkAdminToken = new(
        "network_admin_token", FieldTypes.Token, "A token that manages only this network. An empty string clears it.", Quoted("a-long-random-text"));
    public static readonly Field<NetworkId> NetworkId = new("network_id", FieldTypes.Network, "The id of the network. Network 0, the backbone, has all nodes.", "1");
    public static readonly NamedField Networks = new("networks", "The networks.");
    public static readonly Field<string> NewKeyProof = new(
        "new_key_proof", FieldTypes.Text, "The new key's signature of rotate_node_key:CLUSTER:NODE:PUBLIC_KEY, in base64.",
        Quoted("ixldrVor1wZYOGCy1KoATe/YeiXUMnYzbpxYqjyLcIcKZv+I2V0NgyU1erFezlJjuvd1eLZT/6eKry6N6EOhDw=="));
    public static readonly Field<NodeId> NewOwner = new("new_owner", FieldTypes.AnyNode, "The new owner, or 0 for the registry.", "2");
    public static readonly Field<NodeId> NewOwnerId = new("new_owner_id", FieldTypes.Node, "The member that becomes the owner.", "2");
    public static readonly Field<PageCursor> Next = new("next", FieldTypes.Cursor, "Present when another page follows. Send it as after.", Quoted("12"));
    public static readonly Field<ulong> NextRevision = new("next_revision", FieldTypes.ULong, "The from_revision of the next request.", "13");
    public static readonly Field<NodeId> NodeId = new("node_id", FieldTypes.AnyNode, "The id of the node. In a command that needs a role, the acting node.", "2");
    public static readonly Field<long> NodeLifetimeS = new(
        "node_lifetime_s", new NumberType<long>(0, uint.MaxValue), "Makes the nodes that the key registers ephemeral, with this lifetime in seconds.", "300");
    public static readonly Field<bool> NodeSuspended = new("node_suspended", FieldTypes.Flag, "True when the node is suspended in all its networks.", "true");
    public static readonly NamedField Nodes = new("nodes", "The members.");
    public static readonly Field<long> NotSeenSince = new(
        "not_seen_since", FieldTypes.Seconds, "Selects the nodes that were last seen before this time, in Unix seconds.", "1763900000");
    public static readonly Field<ulong> Number = new("number", FieldTypes.ULong, "The position of the record in the audit trail.", "7");
    public static readonly Field<long> Offset = new("offset", FieldTypes.Long, "The position in the snapshot.", "0");
    public static readonly Field<NodeId> OldOwner = new("old_owner", FieldTypes.AnyNode, "The former owner, or 0 for the registry.", "1");
    public static readonly Field<bool> OwnedByRegistry = new(
        "owned_by_registry", FieldTypes.Flag, "True when the registry owns the network, so that no member is its owner.", "true");
    public static readonly Field<ulong> RetryAfterMs = new(
        "retry_after_ms", FieldTypes.ULong,
        "How long to wait before retrying, in ms. Sent with rate_limited and too_many_sessions, and with overloaded when load is shed.", "250");
    public static readonly Field<ulong> Oldest = new("oldest", FieldTypes.ULong, "The oldest revision whose records or events are all retained.", "5");
    public static readonly Field<long> OwnExpiresAt = new(
        "own_expires_at", FieldTypes.Seconds, "The expiry of the membership itself, in Unix seconds. Present only when its node expires earlier.", "1795436000");
    public static readonly Field<PeerRules> Pairs = new(
        "pairs", FieldTypes.PeerRules, "Up to 256 tag pairs whose members are peers. A * matches any member, and an empty list means no peers.",
        """["laptop:server"]""");
    public static readonly Field<bool> Partial = new("partial", FieldTypes.Flag, "True when the list continues on the next page.", "false");
    public static readonly Field<string> Payload = new("payload", FieldTypes.Text, "The request with its claims as JSON, in base64.", Quoted("e30="));
    public static readonly Field<string> PayloadType = new(
        "payloadType", TextType.OneOf(SignedEnvelope.PayloadType), "The type of the payload.", Quoted(SignedEnvelope.PayloadType));
    public static readonly Field<string> PeerAddress = new(
        "peer_address", FieldTypes.Text, "The second address of the replica. With one address, it equals raft_address.", Quoted("10.0.0.1:7002"));
    public static readonly Field<PeerRules> PeerRules = new(
        "peer_rules", FieldTypes.PeerRules, "The tag pairs whose members are peers. If absent, all members are peers.", """["laptop:server"]""");
    public static readonly NamedField Peers = new("peers", "The peers, ordered by id.");
    public static readonly Field<bool> PeersRead = new(
        "peers_read", FieldTypes.Flag, "True if peers can read the value. The field readers is then holder.", "true");
    public static readonly Field<ReadOnlyMemory<byte>> PreviousHash = new("previous_hash", FieldTypes.Hex, "The hash of the previous record, hexadecimal.", Quoted("2c26b46b"));
    public static readonly Field<long> Prune = new("prune", FieldTypes.Long, "The number of links that a cycle removes.", "1");
    public static readonly Field<string> PruneBy = new("prune_by", FieldTypes.Text, "How a cycle chooses links to remove: score, age or activity.", Quoted("score"));
    public static readonly Field<PublicKey> PublicKey = new(
        "public_key", FieldTypes.Key, "The node's Ed25519 key: 32 bytes in base64.", Quoted("6kpsY+KcUgq+9VB7Ey7F+ZVHdq6+vnuSQh7qaRRG0iw="));
    public static readonly Field<bool> Quiet = new(
        "quiet", FieldTypes.Flag, "True if writes to the value emit no events, so that watchers do not see them.", "false");
    public static readonly Field<string> RaftAddress = new(
        "raft_address", FieldTypes.Text, "The address that other replicas connect to.", Quoted("10.0.0.1:7002"));
    public static readonly Field<bool> Reader = new("reader", FieldTypes.Flag, "True when the cluster lists the replica as a reader.", "true");
    public static readonly Field<ValueAccess> Readers = new(
        "readers", FieldTypes.Access("admins", "holder", "viewers", "peers"), "Who can read the value: admins, holder, peers or viewers.", Quoted("admins"));
    public static readonly Field<string> Reason = new("reason", FieldTypes.Text, "Why the replica is unavailable, such as no_vote.", Quoted("no_vote"));
    public static readonly NamedField Records = new("records", "The audit records.");
    public static readonly Field<long> RefusedFrom = new(
        "refused_from", FieldTypes.Seconds, "The machine's former expiry, in Unix seconds. Present only while it is in the future.", "1795436000");
    public static readonly Field<long> RegisteredAt = new("registered_at", FieldTypes.Seconds, "When the node registered, in Unix seconds.", "1763900000");
    public static readonly Field<string> RememberSigner = new("remember_signer", FieldTypes.Text, "The connection that should remember the signer.", Quoted("5d0c1a7e"));
    public static readonly Field<NodeId> RememberedSigner = new(
        "remembered_signer", FieldTypes.AnyNode, "The signer that the connection remembers. Requested only by wire protocol clients.", "2");
    public static readonly NamedField Removals = new("removals", "The removals, ordered by public key.");
    public static readonly Field<ImmutableArray<NodeId>> Removed = new("removed", new ListType<NodeId>(FieldTypes.AnyNode), "The nodes that are no longer peers.", "[3]");
    public static readonly Field<long> RemovedAt = new("removed_at", FieldTypes.Seconds, "When the machine departed, in Unix seconds.", "1763900000");
    public static readonly Field<string> Renewal = new("renewal", FieldTypes.Text, "Present when a certificate needs renewal: soon or urgent.", Quoted("soon"));
    public static readonly Field<long> RenewedAt = new(
        "renewed_at", FieldTypes.Seconds, "When an ephemeral node last renewed, in Unix seconds. Absent until its first renewal.", "1763900000");
    public static readonly Field<string> Replica = new("replica", FieldTypes.Text, "The id of the replica.", Quoted("a"));
    public static readonly NamedField Replicas = new("replicas", "The replicas.");
    public static readonly Field<string> RequestId = new(
        "request_id", FieldTypes.Text, "Makes a write safe to retry: 16 hex digits that identify the client, then 16 that increase with each write.",
        Quoted("00112233445566770000000000000001"));
    public static readonly Field<NodeId> RequesterId = new("requester_id", FieldTypes.AnyNode, "The signing node, for a stock client of the Pilot Protocol.", "2");
    public static readonly NamedField Requests = new("requests", "The join requests.");
    public static readonly Field<bool> Reset = new("reset", FieldTypes.Flag, "True if this page starts a new list that replaces the previous one.", "true");
    public static readonly Field<ulong> Revision = new("revision", FieldTypes.ULong, "The revision of the state or of the record.", "12");
    public static readonly Field<bool> Revoke = new(
        "revoke", FieldTypes.Flag, "True to revoke the previous keys immediately, which invalidates their certificates.", "false");
    public static readonly Field<Role> Role = new("role", FieldTypes.Role, "The role in the network: owner, admin or member.", Quoted("member"));
    public static readonly NamedField Roles = new("roles", "The roles that nodes with these external ids get when they join.", """[{"external_id":"alice","role":"admin"}]""");
    public static readonly Field<JsonValue> Rules = new(
        "rules", FieldTypes.Document(() => Schemas.Named("Rules")), "The rules of a managed network.", """{"links":3,"cycle":"24h"}""");
    public static readonly Field<ImmutableArray<string>> Scopes = new(
        "scopes", FieldTypes.Texts, "The kinds of scope in which the value can be set: cluster, node, network or member. Empty for all.", """["node"]""");
    public static readonly Field<string> OtherSecretId = new(
        "other_secret_id", FieldTypes.Text, "The id of the second cluster secret during a rotation.", Quoted("60303ae2"));
    public static readonly Field<string> SecretId = new("secret_id", FieldTypes.Text, "Equal on replicas that have the same secret.", Quoted("1b4f0e98"));
    public static readonly NamedField Self = new("self", "With include_self: the node itself with its own values, on each page that begins a new list.");
    public static readonly Field<uint> SetBackS = new("set_back_s", FieldTypes.UInt, "How far cluster time was set back, in seconds.", "0");
    public static readonly Field<string> Settled = new(
        "settled", FieldTypes.Text, "The sequence number up to which the client has received all write responses, as 16 hex digits.",
        Quoted("0000000000000000"));
    public static readonly Field<string> Sha256 = new("sha256", FieldTypes.Text, "The hash of the whole snapshot, hexadecimal.", Quoted("9f86d081"));
    public static readonly Field<string> Sig = new(
        "sig", FieldTypes.Text, "The Ed25519 signature of the DSSE encoding of the payload, in base64.",
        Quoted("Q4tJnXuA9LYZrA8esxPzwyjUWwa1EDbbJJDiqDimq0P3uN3tVwqAOvtYHg5JD1Xio+n63lG7Y8irqfMkurQ6Cw=="));
    public static readonly Field<string> Signature = new("signature", FieldTypes.Text, "The signature of a stock client of the Pilot Protocol.", Quoted("AQID"));
    public static readonly NamedField Signatures = new("signatures", "The signature of the node.");
    public static readonly Field<NodeId> Signer = new("signer", FieldTypes.AnyNode, "The signing node. It is 0 in register_node.", "1001");
    public static readonly Field<long> Size = new("size", FieldTypes.Long, "The size of the snapshot in bytes.", "4096");
    public static readonly Field<long> Snapshot = new("snapshot", FieldTypes.Long, "The log index of the newest snapshot.", "0");
    public static readonly Field<string> Source = new("source", FieldTypes.Text, "The replica from which a reader copies the log.", Quoted("b"));
    public static readonly Field<long> StateBytes = new("state_bytes", FieldTypes.Long, "The state size, in bytes.", "1048576");
    public static readonly Field<long> StateBytesMax = new("state_bytes_max", FieldTypes.Long, "The state size limit, in bytes.", "39845888");
    public static readonly Field<string> Status = new("status", FieldTypes.Text, "Present as already_invited when the invite existed.", Quoted("already_invited"));
    public static readonly Field<int> Step = new("step", FieldTypes.Int, "The zero-based index of a transaction step.", "0");
    public static readonly NamedField Steps = new(
        "steps", "The writes, which are applied in order.",
        """[{"type":"create_network","name":"ops","join_rule":"open"},{"type":"join_network","node_id":2,"network_id":{"step":0}}]""");
    public static readonly Field<bool> Stored = new("stored", FieldTypes.Flag, "False until a host or an admin has stored a range.", "true");
    public static readonly Field<bool> Suspended = new(
        "suspended", FieldTypes.Flag, "True if the member or node is suspended, and so has no peers or permissions.", "true");
    public static readonly Field<ImmutableArray<string>> Tags = new(
        "tags", new ListType<string>(FieldTypes.Text, FieldTypes.ItemsKeptMax), "The tags of the member.", """["gateway"]""");
    public static readonly Field<Setter> TagsSetBy = new(
        "tags_set_by", FieldTypes.Setter, "Who last set the member's tags: admin, network_token, join_key or node:ID.", Quoted("node:1"));
    public static readonly Field<NodeId> Target = new("target_node_id", FieldTypes.AnyNode, "The target node.", "2");
    public static readonly Field<bool> TaskExec = new("task_exec", FieldTypes.Flag, "True when the node executes tasks.", "false");
    public static readonly Field<bool> Temporary = new("temporary", FieldTypes.Flag, "True if the membership has its own expiry.", "true");
    public static readonly Field<long> Term = new("term", FieldTypes.Long, "The Raft term.", "3");
    public static readonly Field<ReadOnlyMemory<byte>> Text = new("text", FieldTypes.Utf8, "The content as a string.", Quoted("eu-west"));
    public static readonly Field<long> Time = new("time", FieldTypes.Milliseconds, "The cluster time of the change, in Unix ms.", "1763900000000");
    public static readonly Field<long> Timestamp = new("timestamp", FieldTypes.Seconds, "The time of the invite or of the request, in Unix seconds.", "1763900000");
    public static readonly Field<string> Token = new("token", FieldTypes.Token, "The join token of the network.", Quoted("a-long-random-text"));
    public static readonly Field<bool> Truncated = new("truncated", FieldTypes.Flag, "True when the request covers revisions whose records are no longer all kept.", "true");
    public static readonly Field<string> Type = new("type", FieldTypes.Text, "The name of the command.", Quoted("join_network"));
    public static readonly Field<bool> Unique = new(
        "unique", FieldTypes.Flag, "True if no two values with this name may be equal. Member values are unique within their network.", "false");
    public static readonly Field<string> Use = new("use", FieldTypes.Text, "The purpose of the key.", Quoted("sig"));
    public static readonly Field<uint> Used = new("used", FieldTypes.UInt, "The number of nodes that the key has admitted.", "0");
    public static readonly Field<bool> ToRegistry = new("to_registry", FieldTypes.Flag, "True to hand the network to the registry.", "true");
    public static readonly Field<uint> Uses = new("uses", FieldTypes.UInt, "How many nodes the key can admit, or 0 for unlimited.", "1");
    public static readonly NamedField Value = new("value", "The value.");
    public static readonly Field<string> ValueName = new(
        "value_name", FieldTypes.Text, "The member value that holds each machine's offset in the range.", Quoted("address.number"));
    public static readonly Field<ImmutableArray<string>> ValueNames = new(
        "value_names", new ListType<string>(FieldTypes.Text, FieldTypes.ItemsKeptMax), "Up to 16 value names to include.", """["endpoint"]""");
    public static readonly NamedField Values = new("values", "The values.");
    public static readonly Field<bool> ValuesTruncated = new("values_truncated", FieldTypes.Flag, "True if values beyond 160 KiB were omitted.", "false");
    public static readonly Field<uint> Version = new("version", FieldTypes.UInt, "The state version.", "7");
    public static readonly Field<bool> Voter = new("voter", FieldTypes.Flag, "True if the cluster configuration lists the replica as a voter.", "true");
    public static readonly Field<int> Voters = new("voters", FieldTypes.Int, "The number of voters.", "3");
    public static readonly Field<int> WaitMs = new("wait_ms", new NumberType<int>(0, 30_000), "How long to wait for an event, in ms.", "10000");
    public static readonly Field<int> WeakTokens = new("weak_tokens", FieldTypes.Int, "The number of tokens that are easy to guess.", "0");
    public static readonly Field<ValueAccess> Writers = new(
        "writers", FieldTypes.Access("admins", "holder"), "Who can write the value: admins or holder.", Quoted("admins"));
    public static readonly Field<PublicKey> X = new("x", FieldTypes.UrlKey, "The public key, in base64url.", Quoted("6kpsY-KcUgq-9VB7Ey7F-ZVHdq6-vnuSQh7qaRRG0iw"));

    private static string Quoted(string text) => $"\"{text}\"";
}
