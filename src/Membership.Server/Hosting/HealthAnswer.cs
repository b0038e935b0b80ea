using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Membership.Server.Hosting;

/// <summary>The answer to a health check.</summary>
/// <param name="Status">The worst status.</param>
/// <param name="Checks">The findings and figures of each check.</param>
internal sealed record HealthAnswer(string Status, Dictionary<string, IReadOnlyDictionary<string, object>> Checks)
{
    public static Task WriteAsync(HttpContext context, HealthReport report) => context.Response.WriteAsJsonAsync(
        new HealthAnswer(report.Status.ToString(), report.Entries.ToDictionary(entry => entry.Key, entry => entry.Value.Data)), HealthJson.Web.HealthAnswer);
}

/// <summary>Writes the answer without reflection. The numeric types are those of the figures.</summary>
[JsonSerializable(typeof(HealthAnswer))]
[JsonSerializable(typeof(int))]
[JsonSerializable(typeof(uint))]
[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(ulong))]
internal sealed partial class HealthJson : JsonSerializerContext
{
    /// <summary>Has the format of ASP.NET Core, which leaves quotes in a finding readable.</summary>
    public static HealthJson Web { get; } = new(new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
}
