using Membership.Replication.Certificates;
using Membership.Replication.Peers;
using Microsoft.Extensions.Configuration;

namespace Membership.Server.Settings;

/// <summary>Reads the certificates that the settings name. The file of a certificate may also contain its private key.</summary>
internal static class TlsFiles
{
    /// <summary>Returns the TLS settings for connections between replicas, or null.</summary>
    /// <exception cref="FormatException">A setting is missing.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static ReplicaTls? ReadPeers(IConfiguration settings)
    {
        if (settings["tls-certificate"] is null && settings["tls-key"] is null && settings["tls-authority"] is null) return null;
        var certificate = ReplicaSettings.Require(settings, "tls-certificate");
        return ReplicaTls.FromPemFiles(certificate, KeyFile(settings, "tls-key") ?? certificate, ReplicaSettings.Require(settings, "tls-authority"));
    }

    /// <summary>Returns the certificate for clients, or null.</summary>
    /// <remarks>With the same files as for <paramref name="peers"/>, clients get a changed certificate only when replicas get it.</remarks>
    /// <exception cref="FormatException">A setting is missing.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static CertificateFiles? ReadWire(IConfiguration settings, ReplicaTls? peers = null) =>
        settings["wire-tls-certificate"] is null && settings["wire-tls-key"] is null ? null
            : settings["wire-tls-certificate"] == settings["tls-certificate"] && settings["wire-tls-key"] == settings["tls-key"] ? peers?.Certificate
            : new(ReplicaSettings.Require(settings, "wire-tls-certificate"), KeyFile(settings, "wire-tls-key"));

    private static string? KeyFile(IConfiguration settings, string name) => settings[name] is null ? null : ReplicaSettings.Require(settings, name);
}
