using System.Globalization;
using System.Text.RegularExpressions;
using Membership.Client;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Membership.Web.Authentication;

/// <summary>One signature of a request (RFC 9421). Components with parameters, such as <c>@query-param</c>, are not supported.</summary>
/// <param name="Input">The member of <c>Signature-Input</c> as it was sent. Signers write the canonical form, and any other form fails the verification.</param>
/// <param name="Components">The names of the covered components.</param>
/// <param name="Parameters">The parameters as they were sent, so a string has its quotes.</param>
/// <param name="Bytes">The signature.</param>
internal sealed partial record MessageSignature(string Input, string[] Components, Dictionary<string, string> Parameters, byte[] Bytes)
{
    /// <summary>The key that <c>keyid</c> states; null when it is not a public key.</summary>
    public PublicKey? Key => Parameters.GetValueOrDefault("keyid") is ['"', .. var text, '"'] && PublicKey.TryParse(text, out var key) ? key : null;

    /// <summary>Returns the well-formed signatures of a request. A proxy may have added its own.</summary>
    public static IEnumerable<MessageSignature> ReadAll(HttpRequest request)
    {
        var signatures = StructuredFields.Parse(request.Headers[SignatureBase.SignatureHeader]);
        foreach (var (label, input) in StructuredFields.Parse(request.Headers[SignatureBase.InputHeader]))
        {
            if (InputForm().Match(input) is not { Success: true, Groups: var groups } || StructuredFields.BytesOf(signatures.GetValueOrDefault(label)) is not { } bytes) continue;
            var (components, parameters) = (groups["component"].Captures.Select(name => name.Value).ToArray(), new Dictionary<string, string>());
            if (components.Distinct().Count() == components.Length
                && groups["key"].Captures.Zip(groups["value"].Captures).All(pair => parameters.TryAdd(pair.First.Value, pair.Second.Value)))
            {
                yield return new(input, components, parameters, bytes);
            }
        }
    }

    /// <summary>Returns a parameter in Unix seconds; null when it is absent or not a number.</summary>
    public long? TimeOf(string name) => long.TryParse(Parameters.GetValueOrDefault(name), NumberStyles.None, CultureInfo.InvariantCulture, out var time) ? time : null;

    /// <summary>Returns a component that the signature must cover and does not; null when it covers all.</summary>
    public string? FindUncovered(HttpRequest request)
    {
        string[] target = Components.Contains("@target-uri") ? [] : request.QueryString.HasValue ? ["@authority", "@path", "@query"] : ["@authority", "@path"];
        return target.Prepend("@method").Concat(SignatureBase.Headers.Where(request.Headers.ContainsKey)).Except(Components).FirstOrDefault();
    }

    /// <summary>Returns the bytes that were signed; null when the request lacks a covered component.</summary>
    public byte[]? BaseOf(HttpRequest request)
    {
        var values = Array.ConvertAll(Components, name => ValueOf(name, request));
        return values.Contains(null) ? null : SignatureBase.Of(Components.Zip(values)!, Input);
    }

    private static string? ValueOf(string component, HttpRequest request) => component switch
    {
        "@method" => request.Method,
        "@scheme" => request.Scheme,
        "@authority" => SignatureBase.AuthorityOf(request.Host.ToUriComponent(), request.Scheme),
        "@path" => PathOf(request),
        "@query" => request.QueryString.HasValue ? request.QueryString.Value : "?",
        "@request-target" => PathOf(request) + request.QueryString.Value,
        "@target-uri" => $"{request.Scheme}://{ValueOf("@authority", request)}{ValueOf("@request-target", request)}",
        _ => request.Headers[component] is { Count: > 0 } lines ? string.Join(", ", lines.Select(line => line?.Trim())) : null,
    };

    // The signer has signed the path with its own percent-encoding, which only the raw target keeps.
    private static string PathOf(HttpRequest request) => request.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget is ['/', ..] raw
        ? raw.Split('?', 2)[0]
        : (request.PathBase + request.Path).ToUriComponent();

    [GeneratedRegex("""^\((?>"(?<component>@?[a-z0-9_-]+)"(?: |(?=\))))*\)(?>;(?<key>[a-z*][a-z0-9_.*-]*)=(?<value>[0-9]{1,15}|"(?:[ !#-\[\]-~]|\\["\\])*"))*\z""")]
    private static partial Regex InputForm();
}
