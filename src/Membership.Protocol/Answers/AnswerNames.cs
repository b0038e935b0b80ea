using System.Text.Json;
using Membership.Protocol.Requests;

namespace Membership.Protocol.Answers;

/// <summary>The names of fields that only answers have.</summary>
internal static class AnswerNames
{
    public const string Error = "error";
    public const string Code = "code";
    public const string Detail = "detail";
    public const string Field = "field";
    public const string Step = "step";
    public const string Condition = "condition";
    public const string Reason = "reason";
    public const string ExpiresAt = "expires_at";
    public const string Leader = "leader";
    public const string RetryAfterMs = "retry_after_ms";
    public const string Settle = "settle";
    public const string Oldest = "oldest";
    public const string Revision = "revision";
    public const string More = "more";

    /// <summary>The <see cref="Field"/> of an error whose cause is the state version of the cluster.</summary>
    internal const string StateVersion = "state_version";
    public const string Index = "index";
}
