using System.Globalization;
using Membership.Client;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Authentication;

/// <summary>One signature of a request (RFC 9421). Components with parameters, such as <c>@query-param</c>, are not supported.</summary>
/// <param name="Input">The member of <c>Signature-Input</c>: the covered components, and the parameters.</param>
/// <param name="Bytes">The signature.</param>
internal sealed record MessageSignature(FieldItem Input, byte[] Bytes)
{
    /// <summary>The key that <c>keyid</c> states; null when it is not a public key.</summary>
    public PublicKey? Key => Parameter("keyid") is ['"', .. var text, '"'] && PublicKey.TryParse(text, out var key) ? key : null;

    private IEnumerable<string> Components => Input.Items.Select(item => item.Value.Trim('"'));

    /// <summary>Returns the signatures of a request. A proxy may have added its own.</summary>
    /// <exception cref="MalformedHeaderException">A header is malformed.</exception>
    public static List<MessageSignature> ReadAll(HttpRequest request)
    {
        var signatures = StructuredFields.Parse(request, SignatureBase.SignatureHeader);
        return
        [
            .. from input in StructuredFields.Parse(request, SignatureBase.InputHeader)
            let bytes = signatures.GetValueOrDefault(input.Key)?.Bytes
            where bytes is not null
            select new MessageSignature(input.Value, bytes),
        ];
    }

    /// <summary>Returns a parameter in its canonical form, so a string has its quotes; null when it is absent.</summary>
    public string? Parameter(string name) => Input.Parameters.GetValueOrDefault(name);

    /// <summary>Returns a parameter in Unix seconds; null when it is absent or not a number.</summary>
    public long? TimeOf(string name) => long.TryParse(Parameter(name), NumberStyles.None, CultureInfo.InvariantCulture, out var time) ? time : null;

    /// <summary>Returns the reason why the signature cannot authenticate the request, even if it is valid; null for none.</summary>
    public string? FindFault(HttpRequest request)
    {
        if (TimeOf("created") is null) return "The signature needs the parameter created, in Unix seconds.";
        if (Parameter("alg") is not (null or "\"ed25519\"") and var algorithm) return $"The algorithm must be ed25519, not {algorithm}.";
        foreach (var (item, name) in Input.Items.Zip(Components))
        {
            if (item.Parameters.Count > 0) return $"The component {item} is not supported, because it has a parameter.";
            if (item.Value != $"\"{name.ToLowerInvariant()}\"") return $"The component {item} must be a string in lower case.";
            if (ValueOf(name, request) is null)
                return name is ['@', ..] ? $"The component {item} is not supported." : $"The request lacks the signed header {item}.";
        }

        if (Components.CountBy(name => name).FirstOrDefault(group => group.Value > 1).Key is { } repeated) return $"The signature covers {repeated} twice.";
        return FindUncovered(request) is { } uncovered ? $"The signature must cover {uncovered}." : null;
    }

    /// <summary>Returns the bytes that were signed. The request must have all covered components.</summary>
    public byte[] BaseOf(HttpRequest request) => SignatureBase.Of(Components.Select(name => (name, ValueOf(name, request)!)), Input.ToString());

    private static string? ValueOf(string component, HttpRequest request) => component switch
    {
        "@method" => request.Method,
        "@scheme" => request.Scheme,
        "@authority" => SignedTarget.AuthorityOf(request),
        "@path" => SignedTarget.PathOf(request),
        "@query" => request.QueryString.HasValue ? request.QueryString.Value : "?",
        "@request-target" => SignedTarget.PathOf(request) + request.QueryString.Value,
        "@target-uri" => $"{request.Scheme}://{ValueOf("@authority", request)}{ValueOf("@request-target", request)}",
        _ => request.Headers[component] is { Count: > 0 } lines ? string.Join(", ", lines.Select(line => line?.Trim())) : null,
    };

    private string? FindUncovered(HttpRequest request)
    {
        string[] target = Components.Contains("@target-uri") ? []
            : Components.Contains("@request-target") ? ["@authority"]
            : request.QueryString.HasValue ? ["@authority", "@path", "@query"]
            : ["@authority", "@path"];
        return target.Prepend("@method").Concat(SignatureBase.Headers.Where(request.Headers.ContainsKey)).Except(Components).FirstOrDefault();
    }
}
