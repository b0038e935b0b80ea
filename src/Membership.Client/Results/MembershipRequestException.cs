using Membership.Protocol.Answers;

namespace Membership.Client;

/// <summary>
/// Thrown when a caller requires a result and the request did not succeed: by <see cref="ClientOutcome{T}.Require"/> and by the methods that
/// enumerate lists and events.
/// </summary>
/// <remarks>May I retry? See <see cref="MayRetry"/>.</remarks>
public sealed class MembershipRequestException : Exception
{
    internal MembershipRequestException(Rejection reason, RequestId? requestId, string? remedy = null)
        : base($"The request failed with {reason.CodeName}{(reason.Details is { } details ? $": {details}" : "")}. {remedy ?? Remedies.For(reason)}")
    {
        Code = reason.Code;
        CodeName = reason.CodeName;
        Field = reason.Field;
        Detail = reason.Detail;
        Step = reason.Step;
        Condition = reason.Condition;
        ExpiresAt = reason.ExpiresAt;
        MayRetry = reason.MayRetry;
        Failures = reason.Failures;
        RetryAfter = reason.RetryAfter;
        RequestId = requestId;
    }

    /// <summary>Reports a lasting problem of a machine that no request has caused.</summary>
    internal MembershipRequestException(Code code, string message)
        : base(message) => (Code, CodeName, Failures) = (code, code.ToName(), []);

    /// <summary>The code; null for a code that this library does not know.</summary>
    public Code? Code { get; }

    /// <summary>The name of the code.</summary>
    public string? CodeName { get; }

    /// <summary>With <see cref="Membership.Code.InvalidArgument"/>: the invalid field. Otherwise null.</summary>
    public string? Field { get; }

    /// <inheritdoc cref="Rejected{T}.Detail"/>
    public string? Detail { get; }

    /// <inheritdoc cref="Rejected{T}.Step"/>
    public int? Step { get; }

    /// <inheritdoc cref="Rejected{T}.Condition"/>
    public int? Condition { get; }

    /// <inheritdoc cref="Rejected{T}.ExpiresAt"/>
    public DateTimeOffset? ExpiresAt { get; }

    /// <summary>True when nothing happened and the same request can be sent again. False for an unknown outcome.</summary>
    public bool MayRetry { get; }

    /// <summary>The replicas that could not be used, each with its last failure. See <see cref="Rejected{T}.Failures"/>.</summary>
    public IReadOnlyList<ConnectionFailure> Failures { get; }

    /// <summary>The id of the mutation; null for a query.</summary>
    public RequestId? RequestId { get; }

    /// <inheritdoc cref="ErrorAnswer.RetryAfter"/>
    internal TimeSpan? RetryAfter { get; }
}

/// <summary>The reason why a request was rejected.</summary>
internal sealed record Rejection(Code? Code, string? CodeName, string? Field)
{
    private readonly Uncompared<TimeSpan?> _retryAfter;

    /// <summary>The replicas that could not be used, each with its last failure.</summary>
    public IReadOnlyList<ConnectionFailure> Failures { get; init; } = [];

    /// <summary>The explanation that the replica has added to the code; null for none.</summary>
    public string? Detail { get; init; }

    /// <summary>The index of the rejected step of a transaction.</summary>
    public int? Step { get; init; }

    /// <summary>The index of the failed condition of a transaction.</summary>
    public int? Condition { get; init; }

    /// <summary>The expiry of the guest whose request was rejected.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc cref="ErrorAnswer.RetryAfter"/>
    public TimeSpan? RetryAfter { get => _retryAfter.Value; init => _retryAfter = new(value); }

    /// <summary>Details in addition to the code; null for none.</summary>
    public string? Details
    {
        get
        {
            if (Failures.Count > 0) return string.Join("; ", Failures);
            var (place, detail) = (Step is not null ? $"step {Step}" : Condition is not null ? $"condition {Condition}" : null, Detail?.TrimEnd('.') ?? Field);
            return place is null || detail is null ? place ?? detail : $"{place}, {detail}";
        }
    }

    public bool MayRetry => Code.Row().MayRetry;

    /// <summary>True when another attempt of the same request may have another result.</summary>
    public bool IsTransient => Code.Row().Kind is CodeKind.Busy or CodeKind.Unknown;

    public static Rejection From(Answer answer) => new(answer.Code, answer.CodeName, answer.Field)
    {
        Detail = answer.Text(AnswerNames.Detail),
        Step = (int?)answer.Number(AnswerNames.Step),
        Condition = (int?)answer.Number(AnswerNames.Condition),
        ExpiresAt = answer.Number(AnswerNames.ExpiresAt) is <= uint.MaxValue and { } seconds ? DateTimeOffset.FromUnixTimeSeconds((long)seconds) : null,
    };

    public static Rejection From(ErrorAnswer error) => new(error.Code, error.Code.ToName(), error.Field)
    {
        Detail = error.Detail,
        Step = error.Step,
        Condition = error.Condition,
        ExpiresAt = error.ExpiresAt,
        RetryAfter = error.RetryAfter,
    };

    public static Rejection From(Code code) => new(code, code.ToName(), null);

    public bool Equals(Rejection? other) => RecordContent<Rejection>.Equal(this, other);

    public override int GetHashCode() => RecordContent<Rejection>.Hash(this);
}
