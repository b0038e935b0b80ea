using System.CommandLine;
using Membership.Cli.Infrastructure;
using Membership.Client;
using Membership.Protocol.Requests;

namespace Membership.Cli.Connections;

/// <summary>Options of every command that connects to replicas. An option has priority over its environment variable.</summary>
internal static class ConnectionOptions
{
    public static Option<IReadOnlyList<ReplicaEndPoint>?> EndPoints { get; } = new("--endpoints")
    {
        Description = "the replicas' client addresses: host:port,host:port [env MEMBERSHIP_ENDPOINTS]",
        HelpName = "LIST",
        CustomParser = Parsing.Of<IReadOnlyList<ReplicaEndPoint>?>(ParseEndPoints, "host:port,host:port"),
    };

    public static Option<string> Cluster { get; } = new("--cluster")
    {
        Description = "the expected cluster id; any other cluster rejects the command. Required with --key [env MEMBERSHIP_CLUSTER]",
        HelpName = "ID",
    };

    public static SecretOption Token { get; } = new("--token", "admin token of the registry or of a network", "MEMBERSHIP_TOKEN");

    public static Option<string> Key { get; } = new("--key")
    {
        Description = "sign requests with the private key (PEM) in this file [env MEMBERSHIP_KEY]",
        HelpName = "FILE",
    };

    public static Option<NodeId?> Node { get; } = new("--node")
    {
        Description = "the id of the node that owns the key [env MEMBERSHIP_NODE]",
        HelpName = "ID",
        CustomParser = Parsing.Of<NodeId?>(word => IdOrName.ParseNodeId(word), IdOrName.NodeId),
    };

    public static Option<TimeSpan?> Timeout { get; } = new("--timeout")
    {
        Description = "the request timeout, including retries, such as 500ms or 1m (default: 10s)",
        HelpName = "TIME",
        CustomParser = Parsing.OfTime(Parsing.Duration, "a time such as 10s"),
    };

    public static Option<bool> Tls { get; } = new("--tls") { Description = "use TLS, and trust the system's certificate authorities" };

    public static Option<string> Authority { get; } = new("--tls-authority")
    {
        Description = "use TLS, and trust the certificate authority (PEM) in this file [env MEMBERSHIP_TLS_AUTHORITY]",
        HelpName = "FILE",
    };

    public static Option<bool> InsecurePlaintext { get; } = new("--insecure-plaintext")
    {
        Description = "allow a token to be sent to another machine without TLS",
    };

    public static IEnumerable<Option> All => [EndPoints, .. Token.Options, Key, Node, Cluster, Timeout, Tls, Authority, InsecurePlaintext];

    /// <summary>An option of every command that reads the state; see <see cref="RegistryConnection.ReadOptions"/>.</summary>
    public static Option<Consistency?> Consistency { get; } = new("--consistency")
    {
        Description = "read consistency: linearizable (default), leader, or stale, which reads from any replica and works without a leader",
        HelpName = "linearizable|leader|stale",
        CustomParser = Parsing.Of<Consistency?>(ParseConsistency, "linearizable, leader or stale"),
    };

    /// <summary>Reads a list such as <c>host:port,host:port</c>.</summary>
    /// <returns>The endpoints; null when the text does not have this form.</returns>
    public static IReadOnlyList<ReplicaEndPoint>? ParseEndPoints(string text)
    {
        var parts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var parsed = parts.Select(part => ReplicaEndPoint.TryParse(part, out var endPoint) ? endPoint : null);
        List<ReplicaEndPoint> endPoints = [.. parsed.OfType<ReplicaEndPoint>()];
        return endPoints.Count > 0 && endPoints.Count == parts.Length ? endPoints : null;
    }

    private static Consistency? ParseConsistency(string word) => word switch
    {
        "linearizable" => Protocol.Requests.Consistency.Linearizable,
        "leader" => Protocol.Requests.Consistency.Leader,
        "stale" => Protocol.Requests.Consistency.Stale,
        _ => null,
    };
}
