namespace ThreeNodeCluster;

/// <summary>The configuration of the hosts. The demo passes it on the command line; a deployment would put the same keys into appsettings.json.</summary>
internal sealed class HostSettings(string folder, IReadOnlyDictionary<string, ReplicaPorts> ports, bool pilot)
{
    public const string ClusterId = "three-node-cluster";

    // An open directory, and the defaults of RegistryOptions.BePilotCompatible.
    private static readonly string[] PilotCompatibility =
    [
        "--Registry:DirectoryAccess=Open",
        "--Registry:LegacySignatures=true",
        "--Registry:Registration=Proof",
        "--Registry:NetworkAdminCountsAsOwner=true",
        "--Registry:StockWords=true",
    ];

    public string SecretFile => Path.Combine(folder, "cluster-secret");

    public string AdminTokensFile => Path.Combine(folder, "admin-tokens");

    public string[] For(string id, string dataFolder, bool bootstrap) =>
    [
        $"--Urls=http://{ports[id].Http}",
        $"--Membership:ClusterId={ClusterId}",
        $"--Membership:ReplicaId={id}",
        $"--Membership:DataFolder={dataFolder}",
        $"--Membership:Bootstrap={bootstrap}",
        .. ports.Keys.SelectMany(AddressOf),

        // Small enough that the demo's writes trigger snapshots.
        $"--Membership:SnapshotBytes={256 * 1024}",

        // With the defaults, replicas on a busy machine can start one election after another.
        "--Membership:ElectionTimeoutMinMs=1000",
        "--Membership:ElectionTimeoutMaxMs=2000",

        $"--Registry:EndPoint={ports[id].Wire}",
        $"--Registry:SecretFile={SecretFile}",
        $"--Registry:AdminTokensFile={AdminTokensFile}",
        .. pilot ? PilotCompatibility : [],

        "--Logging:Console:FormatterName=simple",
        "--Logging:Console:FormatterOptions:SingleLine=true",
        "--Logging:Console:FormatterOptions:TimestampFormat=HH:mm:ss.fff ",
    ];

    private string[] AddressOf(string id, int index) =>
    [
        $"--Membership:Replicas:{index}:Id={id}",
        $"--Membership:Replicas:{index}:Raft={ports[id].Raft}",
        $"--Membership:Replicas:{index}:Peer={ports[id].Peer}",
    ];
}
