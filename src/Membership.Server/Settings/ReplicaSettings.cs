using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Membership.Protocol.Tokens;
using Membership.Replication;
using Membership.Replication.Peers;
using Microsoft.Extensions.Configuration;

namespace Membership.Server.Settings;

/// <summary>
/// Reads settings from the command line, the environment (<c>MEMBERSHIP_…</c>) and a JSON file (<c>--config FILE</c>), in this order of precedence.
/// </summary>
internal static class ReplicaSettings
{
    /// <summary>Collects the settings.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="variables">The settings from the environment; null for those of this process.</param>
    /// <exception cref="FormatException">A name in one of the sources is not a setting. A misspelt name must not leave the replica
    /// unprotected.</exception>
    public static IConfiguration Collect(string[] args, IConfiguration? variables = null)
    {
        var commandLine = ReadArguments(args);
        var environment = SettingsInEnvironment.Read(variables ?? SettingsInEnvironment.Variables);
        var settings = new ConfigurationBuilder();
        if ((commandLine.GetValueOrDefault("config") ?? environment.GetValueOrDefault("config")) is { } file)
        {
            var inFile = SettingNames.Take(SettingsFile.Read(file), key => $"'{key}' in {file}", (_, _) => false);

            // A file outlives the first start, so it would replace a lost volume with an empty cluster.
            if (bool.TryParse(inFile.GetValueOrDefault("bootstrap"), out var bootstraps) && bootstraps) inFile.Remove("bootstrap");
            settings.AddInMemoryCollection(inFile);
        }

        return settings.AddInMemoryCollection(environment).AddInMemoryCollection(commandLine).Build();
    }

    /// <summary>Sets the options of a replica from the settings.</summary>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    /// <exception cref="IOException">A file of secrets or certificates cannot be read.</exception>
    /// <param name="settings">The settings.</param>
    /// <param name="secret">The cluster's secret; null for none.</param>
    /// <param name="options">The options to set.</param>
    /// <param name="tls">The certificates, if they have been read already.</param>
    public static void Apply(IConfiguration settings, ClusterSecret? secret, MembershipReplicaOptions options, ReplicaTls? tls = null)
    {
        options.ReplicaId = Require(settings, "id");
        options.ClusterId = Require(settings, "cluster");
        options.DataFolder = Require(settings, "data");
        options.Bootstrap = IsOn(settings, "bootstrap");
        options.IsForDevelopment = IsOn(settings, "dev");
        options.Reader = IsOn(settings, "reader");
        foreach (var source in settings["reader-sources"]?.Split(',', StringSplitOptions.TrimEntries) ?? []) options.ReaderSources.Add(source);
        (options.SecretId, options.PeerKey) = (null, default);
        if (secret is not null) options.UseSecret(secret);
        options.Tls = tls ?? TlsFiles.ReadPeers(settings);
        foreach (var replica in ParseReplicas(Require(settings, "replicas"))) options.Replicas.Add(replica);
        if (settings["listen"] is { } listen) options.RaftListenEndPoint = ParseListen("listen", listen);
        if (settings["listen-peers"] is { } listenPeers) options.PeerListenEndPoint = ParseListen("listen-peers", listenPeers);
        if (settings["snapshot-bytes"] is { } bytes) options.SnapshotBytes = ParseNumber("snapshot-bytes", bytes);
        if (settings["state-bytes"] is { } limit) options.StateBytesMax = ParseNumber("state-bytes", limit);
        if (settings["caller-bytes"] is { } share) options.CallerBytesMax = ParseNumber("caller-bytes", share);
        if (settings["hold-state-version"] is { } held) options.HoldStateVersion = uint.CreateSaturating(ParseNumber("hold-state-version", held));
        if (settings["election-ms"] is { } election) SetElectionTimeouts(options, election);
    }

    private static Dictionary<string, string?> ReadArguments(string[] args)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        for (var i = 0; i < args.Length; i++)
        {
            var (option, value) = args[i].Split('=', 2) is [var before, var behind] ? (before, behind) : (args[i], null);
            if (!option.StartsWith("--", StringComparison.Ordinal)) throw new FormatException($"'{args[i]}' is not an option: see --help");
            var name = SettingNames.Find(option[2..]) ?? throw new FormatException($"{option} is not a setting of a replica: see --help");
            if (value is null && SettingTable.Find(name) is { IsFlag: true }) value = "true";
            else if (value is null && i + 1 < args.Length && !args[i + 1].StartsWith("--", StringComparison.Ordinal)) value = args[++i];
            if (value is null) throw new FormatException($"{name}: its value is missing");
            if (SettingNames.IsEmpty(name, value)) continue;

            // Scripts append flags to override earlier ones. A second file or list would drop a protection or a voter instead.
            if (name is "config" or "replicas" && settings.GetValueOrDefault(name, value) != value)
                throw new FormatException($"{name}: it is given twice, so merge the two values");
            settings[name] = value;
        }

        return settings;
    }

    internal static string Require(IConfiguration settings, string name) =>
        settings[name] is { Length: > 0 } value ? value : throw new FormatException($"{name}: missing");

    /// <summary>Refuses any value other than true or false, even where the setting would have no effect.</summary>
    internal static void CheckFlags(IConfiguration settings)
    {
        foreach (var flag in SettingTable.All.Where(setting => setting.IsFlag)) IsOn(settings, flag.Name);
    }

    // The value true in a JSON file arrives as "True".
    internal static bool IsOn(IConfiguration settings, string name, bool otherwise = false)
    {
        if (settings[name] is not { } text) return otherwise;
        return bool.TryParse(text, out var isOn) ? isOn : throw new FormatException($"{name}: '{text}' is not true or false");
    }

    /// <summary>Returns the value that belongs to the word in the setting.</summary>
    internal static T Choose<T>(IConfiguration settings, string name, T otherwise, params (string Word, T Value)[] choices)
    {
        if (settings[name] is not { } given) return otherwise;
        foreach (var (word, value) in choices)
        {
            if (word.Equals(given, StringComparison.OrdinalIgnoreCase)) return value;
        }

        throw new FormatException($"{name}: one of {string.Join(", ", choices.Select(choice => choice.Word))}");
    }

    private static IEnumerable<ReplicaAddress> ParseReplicas(string list)
    {
        foreach (var item in list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var (id, addresses) = item.Split('=', 2) is [var name, var rest]
                ? (name, rest.Split('/', 2))
                : throw new FormatException($"replicas: '{item}' is not ID=HOST:PORT or ID=RAFT/PEER");
            yield return new(id, ParseEndPoint("replicas", addresses[0]), ParseEndPoint("replicas", addresses[^1]));
        }
    }

    internal static EndPoint ParseEndPoint(string setting, string text) => ReplicaAddress.TryParseEndPoint(text)
        ?? throw new FormatException($"{setting}: '{text}' is not host:port{(text.Contains("::", StringComparison.Ordinal) ? ", with the IPv6 address in brackets" : "")}");

    // The address [::] includes IPv4, so it must also work on a machine without IPv6.
    internal static IPEndPoint ParseListen(string setting, string text) => ParseEndPoint(setting, text) switch
    {
        IPEndPoint all when all.Address.Equals(IPAddress.IPv6Any) && !Socket.OSSupportsIPv6 => new(IPAddress.Any, all.Port),
        IPEndPoint address => address,
        _ => throw new FormatException($"{setting}: '{text}' is not an IP address with a port"),
    };

    private static long ParseNumber(string setting, string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"{setting}: '{text}' is not a number");

    internal static int ParseCount(string setting, string text) => ParseNumber(setting, text) is <= int.MaxValue and var count
        ? (int)count
        : throw new FormatException($"{setting}: '{text}' is more than {int.MaxValue}");

    private static void SetElectionTimeouts(MembershipReplicaOptions options, string text)
    {
        if (text.Split('-') is not [var min, var max]) throw new FormatException($"election-ms: '{text}' is not MIN-MAX");
        options.ElectionTimeoutMinMs = ParseCount("election-ms", min);
        options.ElectionTimeoutMaxMs = ParseCount("election-ms", max);
    }
}
