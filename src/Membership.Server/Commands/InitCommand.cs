using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.Replication;
using Membership.Replication.Certificates;
using Membership.Replication.Peers;
using Membership.Replication.Storage;
using Membership.Server.Settings;

namespace Membership.Server.Commands;

/// <summary>The command <c>init</c>, which writes all files that the machines of a new cluster need.</summary>
internal static class InitCommand
{
    /// <summary>The first word of the command line.</summary>
    public const string Name = "init";

    private const string Certificates = "tls";
    private const int ClientPort = 7001;
    private const int ReplicaPort = 7002;
    private const int HttpsPort = 8443;

    private const string Usage = $"""
        usage: membership-server {Name} DIR CLUSTER ID=HOST[,HOST…] …

        Generates the files for a new cluster of one, three or five replicas in DIR: the cluster secret, an admin token, TLS certificates, and one ID.json
        settings file per replica. Clients and other replicas connect to a replica's first HOST, an IP address or name. Its certificate covers all its HOSTs.
        """;

    private static readonly JsonSerializerOptions Format = new() { WriteIndented = true };

    /// <summary>Runs the command and returns the exit code.</summary>
    /// <param name="args">The arguments after the name.</param>
    public static int Run(string[] args)
    {
        if (args is ["--help"])
        {
            Console.WriteLine(Usage);
            return 0;
        }

        if (args is not [var folder, var cluster, _, ..] || args.Any(arg => arg.StartsWith('-')))
        {
            Console.Error.WriteLine(Usage);
            return ReplicaExitCode.WrongUsage;
        }

        try
        {
            ReplicaHosts[] replicas = [.. args[2..].Select(CertificatesCommand.Parse)];
            Check(folder, cluster, replicas);
            var issued = ReplicaAuthority.Issue(Path.Combine(folder, Certificates), replicas, DateTimeOffset.UtcNow);
            NewSecrets.CreateIn(folder);
            foreach (var replica in replicas)
            {
                var settings = SettingsOf(cluster, replica, replicas).ToJsonString(Format) + "\n";
                DurableFile.Replace(Path.Combine(folder, FileOf(replica)), Encoding.UTF8.GetBytes(settings));
            }

            Console.WriteLine(NextSteps(folder, replicas, issued));
            return 0;
        }
        catch (Exception e) when (e is ArgumentException or FormatException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            Console.Error.WriteLine(e.Message);
            return ReplicaExitCode.WrongUsage;
        }
    }

    // The replica's own rules check the ids and the addresses.
    private static void Check(string folder, string cluster, ReplicaHosts[] replicas)
    {
        if (replicas.FirstOrDefault(replica => replica.Hosts is []) is { } homeless)
            throw new FormatException($"'{homeless.ReplicaId}' has no host: write {homeless.ReplicaId}=10.0.0.1");
        if (!VoterCounts.CanFound(replicas.Length)) throw new FormatException($"A cluster begins with one, three or five replicas, not with {replicas.Length}.");
        var options = new MembershipReplicaOptions { ClusterId = cluster, ReplicaId = replicas[0].ReplicaId, DataFolder = folder, Bootstrap = true };
        foreach (var replica in replicas) options.Replicas.Add(new(replica.ReplicaId, ReplicaSettings.ParseEndPoint(replica.ReplicaId, AddressOf(replica, ReplicaPort))));
        (options.RaftListenEndPoint, options.AllowPlaintextBeyondLoopback) = (new(IPAddress.Any, ReplicaPort), true);
        if (ReplicaOptionRules.FindProblems(options).FirstOrDefault() is { } problem) throw new FormatException(problem);
        var files = replicas.Select(FileOf).Append(NewSecrets.SecretFile).Select(file => Path.Combine(folder, file));
        if (files.FirstOrDefault(Path.Exists) is { } present) throw new IOException($"'{present}' exists, and may belong to a cluster: use another folder.");
    }

    private static JsonObject SettingsOf(string cluster, ReplicaHosts self, ReplicaHosts[] all)
    {
        var certificate = $"{Certificates}/{DevelopmentCertificates.CertificateFile(self.ReplicaId)}";
        var key = $"{Certificates}/{DevelopmentCertificates.KeyFile(self.ReplicaId)}";

        // The address of a name can change, so such a replica listens on all addresses of its machine, with IPv6 and IPv4.
        var listen = IPAddress.TryParse(self.Hosts[0], out var address) ? address : IPAddress.IPv6Any;
        var settings = new JsonObject
        {
            ["id"] = self.ReplicaId,
            ["cluster"] = cluster,
            ["replicas"] = new JsonArray([.. all.Select(replica => (JsonNode)$"{replica.ReplicaId}={AddressOf(replica, ReplicaPort)}")]),
            ["data"] = "/var/lib/membership",
            ["listenWire"] = $"{new IPEndPoint(listen, ClientPort)}",
            ["https"] = $"{new IPEndPoint(listen, HttpsPort)}",
            ["metrics"] = "127.0.0.1:9464",
            ["secretFile"] = NewSecrets.SecretFile,
            ["adminTokensFile"] = NewSecrets.TokensFile,
            ["tlsCertificate"] = certificate,
            ["tlsKey"] = key,
            ["tlsAuthority"] = $"{Certificates}/ca.pem",
            ["wireTlsCertificate"] = certificate,
            ["wireTlsKey"] = key,
        };
        if (address is null) (settings["listen"], settings["clientAddress"]) = ($"{new IPEndPoint(listen, ReplicaPort)}", AddressOf(self, ClientPort));
        return settings;
    }

    private static string NextSteps(string folder, ReplicaHosts[] replicas, IReadOnlyList<IssuedCertificate> issued) => $"""
        The files are in {Path.GetFullPath(folder)}. Copy one of these lines of files to each machine:

          {string.Join("\n  ", issued.Select(FilesOf))}

        Do not copy tls/{ReplicaAuthority.KeyFile}, because it can create certificates that every replica trusts. To create the cluster, start each replica once
        with --bootstrap, in the folder of its files. Leave the flag out of every later start, and out of service units:

          membership-server --config ID.json --bootstrap

        Then check the cluster, in such a folder:

          export MEMBERSHIP_ENDPOINTS={string.Join(',', replicas.Select(replica => AddressOf(replica, ClientPort)))}
          membership health --token-file tokens --tls-authority tls/ca.pem

        The certificates expire on {issued[0].ValidUntil:yyyy-MM-dd}, and {CertificatesCommand.Name} renews them.
        """;

    private static string FilesOf(IssuedCertificate issued) =>
        $"{issued.ReplicaId}.json secret tokens tls/ca.pem tls/{Path.GetFileName(issued.CertificateFile)} tls/{Path.GetFileName(issued.KeyFile)}";

    private static string FileOf(ReplicaHosts replica) => $"{replica.ReplicaId}.json";

    private static string AddressOf(ReplicaHosts replica, int port) =>
        IPAddress.TryParse(replica.Hosts[0], out var address) ? $"{new IPEndPoint(address, port)}" : $"{replica.Hosts[0]}:{port}";
}
