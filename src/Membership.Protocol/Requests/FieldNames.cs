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
    public const string Steps = "steps";
    public const string Conditions = "conditions";
    public const string DryRun = "dry_run";
    public const string AdminToken = "admin_token";
    public const string Signature = "signature";
    public const string Signer = "signer";
    public const string Cluster = "cluster";
    public const string IssuedAt = "issued_at";
}
