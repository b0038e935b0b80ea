using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Pilot;

/// <summary>A request of a stock client, and what the Pilot registry answered. <c>calls.json</c> holds these calls in the order in which they were sent.</summary>
/// <param name="Step">The name of the call.</param>
/// <param name="Request">
/// The request. "key of alice" stands for the public key of alice, and "alice signs TEXT" for her signature of the text.
/// </param>
/// <param name="Answer">The answer; null for a refusal. "(number)" and "(text)" stand for values that change, such as times.</param>
/// <param name="Refused">For a refusal, the words in the error by which a client recognizes the reason. Empty if the error hides the reason.</param>
/// <param name="Differs">The differences of this registry's answer. Each has the name of its reason in <c>calls.json</c>.</param>
internal sealed partial record PilotCall(string Step, JsonObject Request, JsonObject? Answer, string? Refused, Dictionary<string, string>? Differs)
{
    private static readonly JsonSerializerOptions Names = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };
    private static readonly CallFile Recorded =
        JsonSerializer.Deserialize<CallFile>(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Pilot", "calls.json")), Names)!;

    public static IReadOnlyList<PilotCall> All => Recorded.Calls;

    /// <summary>The reasons of all differences: the first column of rows of reference/pilot.md.</summary>
    public static IEnumerable<string> Reasons => All.SelectMany(call => call.Differs ?? []).Select(difference => difference.Value).Distinct()
        .Select(name => Recorded.Reasons[name]);

    /// <summary>Returns the request with keys and signatures.</summary>
    public string ToJson()
    {
        var request = (JsonObject)Request.DeepClone();
        foreach (var (name, value) in Request)
        {
            if (value?.GetValueKind() == JsonValueKind.String) request[name] = Fill((string)value!);
        }

        return request.ToJsonString();
    }

    /// <summary>Replaces the names of keys by the keys, and the description of a signature by the signature.</summary>
    public static string Fill(string text)
    {
        text = KeyName().Replace(text, match => KeyOf(match.Groups["who"].Value).PublicKey.ToString());
        return Signature().Match(text) is { Success: true } signature
            ? KeyOf(signature.Groups["who"].Value).SignText(signature.Groups["text"].Value)
            : text;
    }

    private static NodeKey KeyOf(string name) => NodeKey.FromSeed(SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    [GeneratedRegex("key of (?<who>[a-z]+)")]
    private static partial Regex KeyName();

    [GeneratedRegex("^(?<who>[a-z]+) signs (?<text>.*)$")]
    private static partial Regex Signature();

    private sealed record CallFile(Dictionary<string, string> Reasons, PilotCall[] Calls);
}
