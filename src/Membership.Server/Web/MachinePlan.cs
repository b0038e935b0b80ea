using System.Net;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;
using Membership.Replication;
using Membership.Server.Settings;
using Membership.Web;
using Membership.Web.Machines;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Server.Web;

/// <summary>The routes for machines, which share the ports of the HTTP API.</summary>
/// <param name="Hosts">The names by which machines reach the server.</param>
/// <param name="Addresses">The range of a new registry's addresses; null for none.</param>
internal sealed record MachinePlan(IReadOnlyList<string> Hosts, IPNetwork? Addresses)
{
    private const string HostsSetting = "machines";
    private const string AddressesSetting = "machine-addresses";

    private MachineRouteOptions Options => new() { AddressRange = Addresses };

    /// <summary>Creates the plan from the settings, or returns null when the server has no routes for machines.</summary>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    public static MachinePlan? Make(IConfiguration settings)
    {
        if (settings[HostsSetting] is null && settings[AddressesSetting] is null) return null;
        string[] hosts = [.. ReplicaSettings.Require(settings, HostsSetting).Split(',', StringSplitOptions.TrimEntries).Select(ReadHost)];
        if (settings["http"] is null && settings["https"] is null) throw new FormatException($"{HostsSetting}: the routes need a port. Set https or http");
        return new(hosts, settings[AddressesSetting] is { } range ? ReadRange(range) : new MachineRouteOptions().AddressRange);
    }

    /// <summary>Returns the names that a certificate does not cover, without their ports. An agent that uses one fails its TLS handshake.</summary>
    public IEnumerable<string> FindUncovered(X509Certificate2 certificate) =>
        Hosts.Select(host => new Uri($"http://{host}").IdnHost).Distinct().Where(name => !certificate.MatchesHostname(name));

    /// <summary>Reports the range from the replica's start on. The routes are mapped later, and the other hosts must not agree without this one.</summary>
    public void Announce(IServiceProvider program) => program.GetRequiredService<MachineHost>().Add(new HostOptions(Options).Describe);

    /// <summary>Adds node signatures to the services of the web server.</summary>
    /// <param name="web">The services of the web server.</param>
    /// <param name="program">The services with the registry.</param>
    public void AddTo(IServiceCollection web, IServiceProvider program)
    {
        web.AddSingleton(program.GetRequiredService<MembershipReplica>());
        web.AddSingleton(program.GetRequiredService<IMembership>());
        web.AddSingleton(program.GetService<TimeProvider>() ?? TimeProvider.System);

        // AddAuthentication would also add data protection, which writes a key ring to the home folder.
        // The default names no scheme, because the only one would otherwise check the requests of the HTTP API too.
        web.AddWebEncoders().AddAuthenticationCore(options => options.DefaultAuthenticateScheme = "none");
        new AuthenticationBuilder(web).AddNodeSignatures(options =>
        {
            foreach (var host in Hosts) options.Hosts.Add(host);
        });
    }

    /// <summary>Adds the routes. Signatures cover the host and the scheme, so the headers of a proxy must have been applied before.</summary>
    public void Map(WebApplication web)
    {
        web.UseAuthentication();
        web.UseAuthorization();
        web.MapMembershipMachines(Options);
    }

    // Accepts only the spelling that a client sends, because no other could match a request.
    private static string ReadHost(string text)
    {
        var isUrl = Uri.TryCreate($"http://{text}", UriKind.Absolute, out var url);
        string[] spellings = isUrl ? [url!.Host, $"{url.Host}:{url.Port}"] : [];
        return spellings.Contains(text, StringComparer.OrdinalIgnoreCase)
            ? text
            : throw new FormatException($"{HostsSetting}: '{text}' is not a host name with an optional port, such as vpn.example.com or [2001:db8::1]:8443");
    }

    private static IPNetwork? ReadRange(string text) =>
        AddressRanges.TryParse(text, out var range, out var problem) ? range : throw new FormatException($"{AddressesSetting}: '{text}' {problem}");
}
