using System.CommandLine;
using System.Net;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Protocol.Tokens;
using Membership.Replication;
using Membership.Replication.Offline;

namespace Membership.Cli.Files;

/// <summary>Options and results of the commands that prepare a data folder for a new cluster or for new addresses.</summary>
internal static class NewClusterOptions
{
    private const string ListForm = "a list such as a=10.0.0.1:4711,b=…, with the address of each replica, or with its Raft and peer addresses as RAFT/PEER";

    private static readonly Option<uint?> SkippedNodeIds = new("--skip-node-ids")
    {
        Description = "how many node ids to skip, in case the lost cluster issued them (default: 1 to 20 million by cluster id, or 0 after an import)",
        HelpName = "N",
        CustomParser = Parsing.Of<uint?>(word => Parsing.Number<uint>(word), "a number of ids"),
    };

    private static readonly Option<ushort?> SkippedNetworkIds = new("--skip-network-ids")
    {
        Description =
            $"how many network ids to skip, in case the lost cluster issued them (default: {RestoreOptions.UsuallySkippedNetworkIds}, or 0 after an import)",
        HelpName = "N",
        CustomParser = Parsing.Of<ushort?>(word => Parsing.Number<ushort>(word), "a number from 0 to 65535"),
    };

    private static readonly Option<bool> IsSecretNew = new("--new-secret")
    {
        Description = "restore without the old cluster's secret, invalidating all network tokens and join keys",
    };

    public static Option<string> Data { get; } = new("--data") { Description = "the data folder", HelpName = "FOLDER", Required = true };

    public static Option<string> ClusterId { get; } = new("--cluster-id")
    {
        Description = "a new, never used cluster id: 1 to 64 characters of a-z 0-9 -",
        HelpName = "ID",
        Required = true,
    };

    public static Option<IReadOnlyList<ReplicaAddress>?> Replicas(string description, bool required) => new("--replicas")
    {
        Description = description,
        HelpName = "ID=HOST:PORT,…",
        Required = required,
        CustomParser = Parsing.Of(ParseList, ListForm),
    };

    /// <summary>The options that <see cref="RestoreOptionsOf"/> reads.</summary>
    public static IEnumerable<Option> OfRestore => [SkippedNodeIds, SkippedNetworkIds, IsSecretNew];

    public static RestoreOptions RestoreOptionsOf(CommandContext context) => new()
    {
        SkippedNodeIds = context.Get(SkippedNodeIds),
        SkippedNetworkIds = context.Get(SkippedNetworkIds),
        IsSecretNew = context.Get(IsSecretNew),
    };

    /// <summary>Reads the secret that the replicas of the new cluster share.</summary>
    /// <exception cref="ToolException">The file does not contain a secret.</exception>
    public static ClusterSecret LoadSecret(string file)
    {
        try
        {
            return ClusterSecret.Read(file);
        }
        catch (InvalidDataException e)
        {
            throw ToolException.Corrupt($"{e.Message.TrimEnd('.')}, use the file of the replicas, or make one with 'head -c 32 /dev/urandom'");
        }
    }

    /// <summary>Writes the addresses in the form of <c>--replicas</c>.</summary>
    public static string ToText(IEnumerable<ReplicaAddress> replicas) =>
        string.Join(',', replicas.Select(replica => $"{replica.Id}={string.Join('/', replica.EndPoints.Select(ReplicaAddress.ToText))}"));

    /// <summary>Turns the library's exception for an invalid option into an error of the tool.</summary>
    public static ToolException Wrong(ArgumentException e)
    {
        var parameter = e.Message.IndexOf(" (Parameter", StringComparison.Ordinal);
        return ToolException.WrongArgument($"{(parameter < 0 ? e.Message : e.Message[..parameter]).TrimEnd('.')}, see --help");
    }

    /// <summary>Returns the fields of a result for a data folder that is ready for a new cluster.</summary>
    public static Fields FieldsOf(FoundedFolder founded) => new Fields
    {
        { "folder", founded.Folder },
        { "replica", founded.Cluster.ReplicaId },
        { "replicas", ToText(founded.Cluster.Replicas) },
        { "secret", founded.Cluster.SecretId },
        { "snapshot", founded.Snapshot },
        { "aside", founded.Aside },
    }.With(StateFields.Of(founded.State)).With(StateFields.CountsOf(founded.State));

    private static IReadOnlyList<ReplicaAddress>? ParseList(string word)
    {
        var items = word.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        ReplicaAddress[] replicas = [.. items.Select(Parse).OfType<ReplicaAddress>()];
        return replicas.Length > 0 && replicas.Length == items.Length ? replicas : null;
    }

    private static ReplicaAddress? Parse(string item)
    {
        if (item.Split('=') is not [var id, var addresses] || addresses.Split('/') is not { Length: 1 or 2 } parts) return null;
        return ReplicaAddress.TryParseEndPoint(parts[0]) is EndPoint raftEndPoint && ReplicaAddress.TryParseEndPoint(parts[^1]) is EndPoint peerEndPoint
            ? new(id, raftEndPoint, peerEndPoint)
            : null;
    }
}
