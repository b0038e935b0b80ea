using Membership.Protocol.Tokens;
using Membership.Registry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Membership.Web.Dashboard;

/// <summary>Says where this replica's configuration has the admin token behind an actor such as <c>admin:1914492815</c>. It never returns a token.</summary>
internal sealed class TokenLabels(IServiceProvider services)
{
    /// <summary>Returns the places by actor. Read them for each response, because the token file can change.</summary>
    public Dictionary<string, string> Read()
    {
        Dictionary<string, string> labels = [];
        if (services.GetService<ClusterSecret>() is not { } secret) return labels;
        foreach (var (token, label) in Places(services.GetRequiredService<IOptions<RegistryOptions>>().Value))
        {
            // A token has one id for each secret.
            labels.TryAdd($"{Actor.Admin(secret.AdminTokenId(token))}", label);
            if (secret.Other is { } other) labels.TryAdd($"{Actor.Admin(other.AdminTokenId(token))}", label);
        }

        return labels;
    }

    private static IEnumerable<(string Token, string Label)> Places(RegistryOptions options)
    {
        foreach (var (index, token) in options.AdminTokens.Index()) yield return (token, $"AdminTokens[{index}]");
        if (options.AdminTokensFile is not { } file) yield break;
        foreach (var token in file.Tokens) yield return (token, $"line {file.LineOf(token)} of {Path.GetFileName(file.FilePath)}");
    }
}
