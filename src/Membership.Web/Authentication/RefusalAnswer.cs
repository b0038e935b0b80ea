using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Membership.Web.Authentication;

/// <summary>Answers a refused signature with problem details.</summary>
internal static class RefusalAnswer
{
    /// <summary>Returns true when the request has its answer. Behind middleware that copies the body, the response has not started even then.</summary>
    public static bool IsWritten(HttpContext context) => context.Features.Get<Refusal>() is not null;

    /// <summary>Writes the whole body. Middleware that replaces the body would miss bytes that are not flushed.</summary>
    public static async Task WriteAsync(HttpContext context, Refusal refusal)
    {
        context.Features.Set(refusal);
        context.Response.Headers.Remove(HeaderNames.Location);
        await new Problem(refusal.Code, refusal.Status, refusal.Detail) { RetryAfter = refusal.RetryAfter }.ExecuteAsync(context);
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }
}
