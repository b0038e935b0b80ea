using System.Buffers;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Membership.Web.Authentication;

/// <summary>Answers a refused signature with problem details, also when the route names further schemes.</summary>
/// <remarks>
/// ASP.NET Core challenges each scheme of a route in turn, and a challenge throws once the response has started. So the body waits in the buffer of the
/// response. The status is set again when the response starts, because a scheme for people may redirect to its login page.
/// </remarks>
internal static class RefusalAnswer
{
    /// <summary>Writes the answer without starting the response. Only the first refusal of a request is written.</summary>
    public static async Task WriteAsync(HttpContext context, Refusal refusal)
    {
        if (context.Features.Get<Refusal>() is not null) return;
        context.Features.Set(refusal);
        var (response, body) = (context.Response, context.Features.GetRequiredFeature<IHttpResponseBodyFeature>());
        using var details = new MemoryStream();
        var buffer = new StreamResponseBodyFeature(details);
        context.Features.Set<IHttpResponseBodyFeature>(buffer);
        try
        {
            await new Problem(refusal.Code.ToName(), refusal.Status, refusal.Detail) { RetryAfter = refusal.RetryAfter }.ExecuteAsync(context);
            await buffer.CompleteAsync();
        }
        finally
        {
            context.Features.Set(body);
        }

        response.OnStarting(() =>
        {
            response.StatusCode = refusal.Status;
            response.Headers.Remove(HeaderNames.Location);
            return Task.CompletedTask;
        });
        body.Writer.Write(details.ToArray());
    }
}
