using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;

namespace Membership.Server.Settings;

/// <summary>
/// The names of settings. A file or the environment can use the name from the command line in any spelling, such as <c>page-demands-token</c> or
/// <c>pageDemandsToken</c>. It can also use the name of the host option that the setting sets, such as <c>Membership:ReplicaId</c>.
/// </summary>
internal static partial class SettingNames
{
    /// <summary>The section for replica options without a setting of their own. They are used unchanged.</summary>
    public const string Membership = "Membership";

    /// <summary>The section for options of the endpoint for clients that have no setting of their own.</summary>
    public const string Registry = "Registry";

    /// <summary>The framework's section for log settings.</summary>
    public const string Logging = "Logging";

    private const string Replicas = "replicas";
    private const string ReaderSources = "reader-sources";
    private const string Machines = "machines";

    private static readonly Dictionary<string, string> ByOption = SettingTable.All
        .Where(setting => setting.Option is not null).Select(setting => (setting.Option!, setting.Name))
        .Append(("Registry:CertificateFiles:CertificateFile", "wire-tls-certificate")).Append(("Registry:CertificateFiles:KeyFile", "wire-tls-key"))
        .ToDictionary(pair => pair.Item1, pair => pair.Item2, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the name of the setting, or null when there is none.</summary>
    public static string? Find(string given)
    {
        if (ByOption.TryGetValue(given, out var name)) return name;
        var spelt = CapitalWithin().Replace(given, "-").Replace('_', '-').ToLowerInvariant();
        if (SettingTable.Find(spelt) is not null) return spelt;
        return SectionsOfHosts().IsMatch(given) ? given : null;
    }

    /// <summary>Returns whether an empty setting counts as missing. A setting that protects something must have a value.</summary>
    /// <param name="name">The setting.</param>
    /// <param name="value">The given value.</param>
    /// <param name="isVariable">Whether the setting comes from the environment, where container tools write an empty text for a missing
    /// value.</param>
    public static bool IsEmpty(string name, string? value, bool isVariable = false) =>
        string.IsNullOrEmpty(value) && (isVariable || SettingTable.Find(name) is not { IsOfTls: true });

    /// <summary>Reads the settings from a file or the environment.</summary>
    /// <param name="given">The content of the file or the environment.</param>
    /// <param name="show">Describes the position of a name to users.</param>
    /// <param name="isOfOthers">Returns whether an unknown name is allowed.</param>
    /// <param name="isEnvironment">Whether this is the environment.</param>
    /// <exception cref="FormatException">A name is not a setting, or a setting appears twice.</exception>
    public static Dictionary<string, string?> Take(IConfiguration given, Func<string, string> show, Func<string, string?, bool> isOfOthers, bool isEnvironment = false)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, typed) in ValuesOf(given))
        {
            // A file of variables with Windows line ends leaves a carriage return at the end of each value.
            var value = typed?.Trim();
            if (Find(key) is not { } name)
            {
                if (isOfOthers(key, value)) continue;
                throw new FormatException($"{show(key)} is not a setting of a replica: see --help");
            }

            if (IsEmpty(name, value, isEnvironment)) continue;
            if (!settings.TryAdd(name, value ?? ""))
                throw new FormatException($"{show(key)} duplicates the setting {name} under another name: remove one of them");
        }

        return settings;
    }

    private static IEnumerable<(string Key, string? Value)> ValuesOf(IConfiguration given)
    {
        foreach (var setting in given.GetChildren())
        {
            var parts = setting.GetChildren().ToList();
            if (parts.Count == 0) yield return (setting.Path, setting.Value);
            else if (Find(setting.Path) is Replicas or ReaderSources or Machines) yield return (setting.Path, string.Join(',', parts.Select(TextOf)));
            else foreach (var part in ValuesOf(setting)) yield return part;
        }
    }

    private static string TextOf(IConfigurationSection replica) =>
        replica.Value ?? $"{replica["Id"]}={replica["Address"] ?? $"{replica["Raft"]}/{replica["Peer"]}"}";

    [GeneratedRegex("(?<=[a-z0-9])(?=[A-Z])")]
    private static partial Regex CapitalWithin();

    [GeneratedRegex("^((Membership|Registry|Logging)(:.+)?|AllowedHosts)$", RegexOptions.IgnoreCase)]
    private static partial Regex SectionsOfHosts();
}
