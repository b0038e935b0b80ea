using System.Net;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;

namespace Membership.Server.Web;

/// <summary>The addresses at which the replica serves its commands over HTTP.</summary>
/// <param name="Http">The address without TLS; null for none.</param>
/// <param name="Https">The address with TLS; null for none.</param>
/// <param name="Machines">The routes for machines; null for none.</param>
internal sealed record CommandPorts(IPEndPoint? Http, IPEndPoint? Https, MachinePlan? Machines)
{
    /// <summary>Reads the settings. Returns null when they name neither address.</summary>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    public static CommandPorts? Make(IConfiguration settings)
    {
        var machines = MachinePlan.Make(settings);
        if (settings["http"] is null && settings["https"] is null) return null;
        ReplicaSettings.Require(settings, "listen-wire");
        if (settings["https"] is not null) ReplicaSettings.Require(settings, "wire-tls-certificate");
        return new(Read("http"), Read("https"), machines);

        IPEndPoint? Read(string setting) => settings[setting] is { } text ? WebPorts.ReadAddress(setting, text) : null;
    }
}
