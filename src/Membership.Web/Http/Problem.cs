using System.Text.Json.Serialization;
using Membership.Client;
using Membership.Protocol.Answers;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web.Http;

/// <summary>A rejection as problem details (RFC 9457). The application's <see cref="IProblemDetailsService"/> writes them, if it has one.</summary>
internal sealed class Problem(Code? code, int status, string detail) : IResult
{
    /// <summary>The name of the code, which a newer replica can send even if this library does not know it.</summary>
    private string? CodeName { get; init; } = code?.ToName();

    /// <summary>Members in addition to the code. Those without a value are omitted.</summary>
    public (string Name, object? Value)[] Members { get; init; } = [];

    /// <summary>The time after which the request can succeed; null when it is unknown.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Returns the problem of a rejected request. It omits the message of the exception, which can have the addresses of replicas.</summary>
    public static Problem Of(MembershipRequestException e) => new(e.Code, e.Code.ToHttpStatus(), TextOf(e))
    {
        CodeName = e.CodeName,
        Members =
        [
            (AnswerNames.Field, e.Field), (AnswerNames.Step, e.Step), (AnswerNames.Condition, e.Condition),
            (AnswerNames.ExpiresAt, e.ExpiresAt?.ToUnixTimeSeconds()),
        ],
        RetryAfter = e.RetryAfter,
    };

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var details = new ProblemDetails { Status = status, Detail = detail };
        foreach (var (name, value) in Members.Prepend((AnswerNames.Code, CodeName)).Where(member => member.Item2 is not null))
            details.Extensions[name] = value;
        HttpAdmission.SetRetryAfter(httpContext.Response, status, RetryAfter);
        HttpAdmission.CloseIfUnavailable(httpContext, code);
        var result = TypedResults.Problem(details);
        if (httpContext.RequestServices.GetService<IProblemDetailsService>() is not null) return result.ExecuteAsync(httpContext);

        // Without that service, the JSON options of a Native AOT program do not know the type.
        httpContext.Response.StatusCode = status;
        return httpContext.Response.WriteAsJsonAsync(result.ProblemDetails, ProblemJson.Default.ProblemDetails, result.ContentType);
    }

    // Other details are withheld, because they can reveal the host's own transaction steps, or the machines of the cluster.
    private static string TextOf(MembershipRequestException e) =>
        e is { Code: { } known, Detail: { } cause } && (known == Code.StateFull || e.Field == AnswerNames.StateVersion || e.ExpiresAt is not null)
            ? $"{known.ToText()}: {cause}"
            : e.Code?.ToText() ?? "rejected";
}

/// <summary>Writes problem details without reflection.</summary>
[JsonSerializable(typeof(ProblemDetails))]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(long))]
internal sealed partial class ProblemJson : JsonSerializerContext;
