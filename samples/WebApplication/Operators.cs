using System.Security.Cryptography;
using System.Text;

namespace SmallRegistry;

/// <summary>Stands in for the login of your operators: a bearer token from the setting <c>OperatorToken</c>. Without it, nobody is admitted.</summary>
internal static class Operators
{
    public static async ValueTask<object?> RequireTokenAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var token = context.HttpContext.RequestServices.GetRequiredService<IConfiguration>()["OperatorToken"];
        var shown = Encoding.UTF8.GetBytes(context.HttpContext.Request.Headers.Authorization.ToString());
        var isOperator = !string.IsNullOrEmpty(token) && CryptographicOperations.FixedTimeEquals(shown, Encoding.UTF8.GetBytes($"Bearer {token}"));
        return isOperator ? await next(context) : Results.Unauthorized();
    }
}
