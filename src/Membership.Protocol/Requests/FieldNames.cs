namespace Membership.Protocol.Requests;

/// <summary>The names of fields that many commands share.</summary>
internal static class FieldNames
{
    public const string Type = "type";
    public const string Call = "call";
    public const string AnyOrder = "any_order";
    public const string TraceParent = "traceparent";
    public const string EndPoints = "endpoints";
    public const string ConnectionId = "connection_id";
    public const string RememberSigner = "remember_signer";
    public const string RememberedSigner = "remembered_signer";
    public const string RequestId = "request_id";
    public const string Settled = "settled";
    public const string IdempotencyKey = "idempotency_key";
    public const string AuditReason = "audit_reason";
    public const string Steps = "steps";
    public const string Conditions = "conditions";
    public const string DryRun = "dry_run";
    public const string AdminToken = "admin_token";
    public const string Signature = "signature";
    public const string Signer = "signer";
    public const string Cluster = "cluster";
    public const string IssuedAt = "issued_at";
    public const string NodeId = "node_id";
    public const string NetworkId = "network_id";
    public const string Target = "target_node_id";
    public const string PublicKey = "public_key";
    public const string ExternalId = "external_id";
    public const string JoinRule = "join_rule";
    public const string Token = "token";
    public const string NetworkAdminToken = "network_admin_token";
    public const string Enterprise = "enterprise";
    public const string Name = "name";
    public const string Rules = "rules";
    public const string ExprPolicy = "expr_policy";
    public const string ExpiresAt = "expires_at";
    public const string Lifetime = "lifetime_s";
    public const string MemberLifetime = "member_lifetime_s";
    public const string Key = "key";
    public const string KeyId = "key_id";
}
