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
    public const string Leader = "leader";
    public const string Oldest = "oldest";
    public const string Truncated = "truncated";
    public const string IgnoredFields = "ignored_fields";
    public const string Revision = "revision";
    public const string Next = "next";
    public const string More = "more";
    public const string Address = "address";
    public const string Role = "role";
    public const string Existing = "existing";
    public const string KeyVersion = "key_version";
    public const string TaskExec = "task_exec";
    public const string MaxMembers = "max_members";
    public const string AllowedPorts = "allowed_ports";
    public const string Description = "description";
    public const string Tags = "tags";
    public const string Managed = "managed";
    public const string Index = "index";
}

/// <summary>The names of the fields of an event. They are encoded once, because a busy replica writes tens of thousands of events a second.</summary>
internal static class EventNames
{
    public static readonly JsonEncodedText Revision = JsonEncodedText.Encode(AnswerNames.Revision);
    public static readonly JsonEncodedText Time = JsonEncodedText.Encode("time");
    public static readonly JsonEncodedText Actor = JsonEncodedText.Encode("actor");
    public static readonly JsonEncodedText ActorRole = JsonEncodedText.Encode("actor_role");
    public static readonly JsonEncodedText RequestId = JsonEncodedText.Encode(FieldNames.RequestId);
    public static readonly JsonEncodedText Action = JsonEncodedText.Encode("action");
    public static readonly JsonEncodedText Attributes = JsonEncodedText.Encode("attributes");
}
