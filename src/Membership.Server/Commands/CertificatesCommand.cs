using System.Security.Cryptography;
using Membership.Replication;
using Membership.Replication.Certificates;

namespace Membership.Server.Commands;

/// <summary>The command <c>make-certificates</c>, which creates an authority and certificates for replicas, and extends an existing set.</summary>
internal static class CertificatesCommand
{
    /// <summary>The first word of the command line.</summary>
    public const string Name = "make-certificates";

    private const string Forget = "--forget-authority-key";

    private const string Usage = $"""
        usage: membership-server {Name} DIR ID[=HOST,…] … [{Forget}]

        Creates a certificate authority (CA) in DIR, and issues a certificate and key for each replica. The certificate covers the replica's id, localhost and
        each HOST, which is an IP address or name that clients connect to.

        To add replicas or hosts, or to renew certificates, rerun the command with the same DIR. Renewed certificates keep their names. The CA key stays in
        DIR as {ReplicaAuthority.KeyFile}, which only its owner can read.

          {Forget}   deletes the CA key, so you cannot issue or renew certificates from this CA later
        """;

    /// <summary>Runs the command and returns the exit code.</summary>
    /// <param name="args">The arguments after the name.</param>
    public static int Run(string[] args)
    {
        if (args is ["--help"])
        {
            Console.WriteLine(Usage);
            return 0;
        }

        var keepsKey = !args.Contains(Forget);
        if (args.Where(arg => arg != Forget).ToArray() is not [var folder, .. var replicas] || replicas is [] || args.Any(arg => arg != Forget && arg.StartsWith('-')))
        {
            Console.Error.WriteLine(Usage);
            return ReplicaExitCode.WrongUsage;
        }

        try
        {
            foreach (var issued in ReplicaAuthority.Issue(folder, replicas.Select(Parse), DateTimeOffset.UtcNow, keepsKey)) Console.WriteLine(Describe(issued));
            Console.WriteLine(keepsKey
                ? $"{Path.Combine(folder, ReplicaAuthority.KeyFile)} can create certificates that every replica trusts. Do not copy it to the replicas' machines."
                : "The authority's key was deleted, so this set cannot be extended.");
            return 0;
        }
        catch (Exception e) when (e is ArgumentException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            Console.Error.WriteLine(e.Message);
            return ReplicaExitCode.WrongUsage;
        }
    }

    private static string Describe(IssuedCertificate issued)
    {
        var hosts = issued.Hosts is [] ? $"this machine only (for others, add a host, such as {issued.ReplicaId}=10.0.0.1)" : string.Join(", ", issued.Hosts);
        return $"{issued.CertificateFile}: valid until {issued.ValidUntil:yyyy-MM-dd}, for clients at {hosts}";
    }

    /// <summary>Parses <c>ID</c> or <c>ID=HOST,HOST</c>.</summary>
    public static ReplicaHosts Parse(string replica)
    {
        var parts = replica.Split('=', 2);
        return new(parts[0], parts is [_, var hosts] ? hosts.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries) : []);
    }
}
