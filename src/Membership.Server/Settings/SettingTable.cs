namespace Membership.Server.Settings;

/// <summary>All settings of the server. The readers of settings, the help and the manual use this table.</summary>
internal static class SettingTable
{
    /// <summary>The settings, in the order of the help.</summary>
    public static readonly IReadOnlyList<Setting> All =
    [
        new("dev", null, "starts a cluster of one on loopback, with HTTP and the page. The folder membership-dev keeps its data, secret and token"),
        new("config", "FILE", "a JSON file with more settings, or the appsettings.json of a host"),
        new("id", "ID", "the id of this replica: 1 to 64 characters of a-z, 0-9 and -", "Membership:ReplicaId"),
        new("cluster", "ID", "the id of the cluster: 1 to 64 characters of a-z, 0-9 and -", "Membership:ClusterId"),
        new("replicas", "LIST", "all replicas, including this one: ID=HOST:PORT,… or, with two addresses, ID=RAFT/PEER,…", "Membership:Replicas"),
        new("data", "DIR", "the data folder", "Membership:DataFolder") { IsPrivate = true },
        new("bootstrap", null, "creates a cluster of one, three or five replicas; set it only for their first start", "Membership:Bootstrap"),
        new("reader", null, "runs a reader: a replica without a vote, which copies the log after 'membership cluster add-reader'", "Membership:Reader"),
        new("reader-sources", "LIST", "the ids of the replicas from which a reader prefers to copy the log: ID,… (default: any voter)", "Membership:ReaderSources"),
        new("listen", "HOST:PORT", "the listen address for other replicas (default: this replica's address in the list)", "Membership:RaftListenEndPoint"),
        new("listen-peers", "HOST:PORT", "the second listen address of a replica with two addresses (default: PEER)", "Membership:PeerListenEndPoint"),
        new("listen-wire", "HOST:PORT", "the listen address for clients; without it the replica serves no clients", "Registry:EndPoint"),
        new("client-address", "HOST:PORT", "the address that clients learn for this replica (default: the listen address)", "Registry:ClientAddress"),
        new("wire-tls-certificate", "FILE", "the certificate (PEM) for clients, who then use TLS", "Registry:Certificate:CertificateFile"),
        new("wire-tls-key", "FILE", "the private key of this certificate (PEM)", "Registry:Certificate:KeyFile") { IsPrivate = true },
        new("insecure-plaintext", null, "accepts credentials from other machines without TLS", "Registry:InsecurePlaintext"),
        new("legacy-enrolments", "BOOL", "false refuses the proofs of enrolment of 0.6, which never expire (default true)", "Registry:LegacyEnrolments"),
        new("registration", "WHO", "who registers nodes: admin (default), or proof for every client that proves its key", "Registry:Registration"),
        new(
            "registrations-per-minute", "N", "the number of nodes that the clients of one address may register in a minute by proof (default 10)",
            "Registry:RegistrationsPerMinute"),
        new("directory", "WHO", "who sees a network that is not open: members (default), or open for everyone", "Registry:DirectoryAccess"),
        new("compat", "pilot", "accepts the membership commands of Pilot Protocol clients. Their daemons also need a Pilot registry"),
        new("secret-file", "FILE", "the cluster secret, 32 bytes outside the data folder; --listen-wire needs it", "Registry:SecretFile") { IsPrivate = true },
        new("admin-tokens-file", "FILE", "the admin tokens, one per line; # begins a comment line", "Registry:AdminTokensFile") { IsPrivate = true },
        new("read-only-tokens-file", "FILE", "tokens that may only read and take backups, in the same form", "Registry:ReadOnlyTokensFile") { IsPrivate = true },
        new("snapshot-bytes", "N", "the growth of the log in bytes after which a snapshot is taken (default 67108864)", "Membership:SnapshotBytes"),
        new("state-bytes", "N", "the size at which the state refuses to grow (default: a fifth of the heap)", "Membership:StateBytesMax"),
        new("caller-bytes", "N", "the size of the values that one node or network token may set (default: at most 16 MiB)", "Membership:CallerBytesMax"),
        new(
            "hold-state-version", "N",
            "keeps the state version from rising above N; a return needs 12 for 0.8, 11 for 0.7, 10 for 0.6, 9 for 0.5, and 8 for 0.4",
            "Membership:HoldStateVersion"),
        new(
            "tls-certificate", "FILE", "this replica's certificate (PEM) for other replicas, with any intermediate certificates",
            "Membership:Tls:CertificateFile"),
        new("tls-key", "FILE", "the private key of this certificate (PEM)", "Membership:Tls:KeyFile") { IsPrivate = true },
        new("tls-authority", "FILE", "the authority of all replicas' certificates (PEM)", "Membership:Tls:AuthorityFile"),
        new("election-ms", "MIN-MAX", "the election timeout (default 300-600)"),
        new("metrics", "HOST:PORT", "serves /metrics for Prometheus, /health/live and /health/ready, without credentials"),
        new("http", "[HOST:]PORT", "serves clients over HTTP (default host: 127.0.0.1). Credentials from other machines need TLS"),
        new("https", "[HOST:]PORT", "serves clients over HTTPS, with the certificate for clients (default host: 127.0.0.1)"),
        new("page", "PORT", "serves a read-only page for operators on 127.0.0.1:PORT, which shows everything that an admin may see"),
        new("page-demands-token", null, "the page requires an admin token or a read-only token as the password"),
        new("otlp", "URL", "the base URL of an OTLP collector, such as http://host:4318; /v1/metrics, /v1/traces and /v1/logs are appended"),
        new("log-level", "LEVEL", "trace, debug, information (default), warning, error or critical"),
        new("log-format", "FORMAT", "text (default), or json for one object per line"),
        new("backups", "DIR", "the folder for verified backups"),
        new("backup-every", "TIME", "the time between backups, such as 30m, 6h (default) or 1d"),
        new("backups-kept", "N", "the number of this replica's backups to keep (default 28)"),
    ];

    private static readonly Dictionary<string, Setting> ByName = All.ToDictionary(setting => setting.Name);

    /// <summary>Returns the setting with this name on the command line, or null.</summary>
    public static Setting? Find(string name) => ByName.GetValueOrDefault(name);
}
