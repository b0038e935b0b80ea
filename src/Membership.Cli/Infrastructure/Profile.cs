using System.Text;
using Membership.Cli.Errors;
using Microsoft.Extensions.Configuration.Ini;

namespace Membership.Cli.Infrastructure;

/// <summary>The settings of one cluster: a section of <c>profiles.ini</c>. Each setting has the name of its environment variable.</summary>
internal static class Profile
{
    private const string Variable = "MEMBERSHIP_PROFILE";
    private const string Node = "MEMBERSHIP_NODE";

    private static readonly string[] OfCluster = ["MEMBERSHIP_ENDPOINTS", "MEMBERSHIP_CLUSTER"];
    private static readonly string[] Credentials = ["MEMBERSHIP_TOKEN", "MEMBERSHIP_TOKEN_FILE", "MEMBERSHIP_KEY"];
    private static readonly string[] Paths = ["MEMBERSHIP_TOKEN_FILE", "MEMBERSHIP_KEY", "MEMBERSHIP_TLS_AUTHORITY"];

    /// <summary>All settings that a profile can have.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. OfCluster, Node, "MEMBERSHIP_TLS_AUTHORITY", .. Credentials];

    /// <summary>
    /// Applies the selected profile, if there is one. The profile in <c>--profile</c> has priority over the environment. The profile in
    /// <c>MEMBERSHIP_PROFILE</c> supplies only settings that the environment does not have.
    /// </summary>
    /// <exception cref="ToolException">The profile does not exist, contains an unknown setting, or conflicts with the environment.</exception>
    public static void Use(CommandContext context)
    {
        var option = context.Get(CommonOptions.Profile);
        if ((option ?? context.Settings.Variable(Variable)) is not { } name) return;
        var settings = Read(context.Settings.ProfilesFile, name);
        if (option is null) RequireSameCluster(context.Settings, name, settings);

        // A request has only one credential. If the source with priority (the profile or the environment) has a credential, the tool ignores the credential
        // and the node of the other source.
        var hidesOther = Credentials.Any(setting => option is null ? context.Settings.Variable(setting) is not null : settings.ContainsKey(setting));
        if (hidesOther)
        {
            foreach (var setting in Credentials.Append(Node).Where(setting => option is null || !settings.ContainsKey(setting))) settings[setting] = null;
        }

        context.Settings.Use(settings, overridesEnvironment: option is not null);
    }

    // Both come from the environment, so nothing shows which of them the user means.
    private static void RequireSameCluster(Settings environment, string profile, Dictionary<string, string?> settings)
    {
        foreach (var name in OfCluster)
        {
            if (settings.GetValueOrDefault(name) is not { } own || environment.Variable(name) is not { } exported) continue;
            if (ItemsOf(own).SetEquals(ItemsOf(exported))) continue;
            throw ToolException.WrongArgument($"{name} is {exported} but the profile '{profile}' has {own}, unset {name} or {Variable}, or set --profile");
        }

        static HashSet<string> ItemsOf(string list) => [.. list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)];
    }

    private static Dictionary<string, string?> Read(string file, string profile)
    {
        var lines = InputFile.LinesOf(InputFile.ReadText(file));
        var all = ReadAll(file, lines, profile);
        if (all.Count == 0) throw Wrong(file, $"the file has no settings, {Form(profile)}");
        var sections = all.Keys.Select(SectionOf).Distinct(StringComparer.OrdinalIgnoreCase).ToList();
        if (sections.Contains(""))
            throw Wrong(file, $"'{WordOf(all.Keys.First(key => SectionOf(key).Length == 0))}' is above the first profile, add a line [{profile}] before it");
        if (!sections.Contains(profile, StringComparer.OrdinalIgnoreCase))
            throw Wrong(file, $"there is no profile '{profile}', use one of these: {string.Join(", ", sections)}");

        var settings = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var (key, value) in all.Where(item => SectionOf(item.Key).Equals(profile, StringComparison.OrdinalIgnoreCase)))
        {
            var line = key[(profile.Length + 1)..];
            var word = WordOf(line);
            if (word.Length < line.Length) throw Wrong(At(word), $"'{word}' in [{profile}] has no =, write {word}=value");
            var name = Names.FirstOrDefault(known => known.Equals(word, StringComparison.OrdinalIgnoreCase))
                ?? throw Wrong(At(word), $"'{word}' in [{profile}] is not a setting, use these: {string.Join(", ", Names)}");
            if (string.IsNullOrEmpty(value)) continue;
            settings[name] = Paths.Contains(name) ? ToPath(value, file) : value;
        }

        return settings;

        string At(string word)
        {
            var section = Array.FindIndex(lines, line => line.Trim().StartsWith($"[{profile}]", StringComparison.OrdinalIgnoreCase));
            return $"{file}, line {Array.FindIndex(lines, section + 1, line => line.TrimStart().StartsWith(word, StringComparison.Ordinal)) + 1}";
        }
    }

    private static IDictionary<string, string?> ReadAll(string file, string[] lines, string profile)
    {
        var text = string.Join('\n', lines.Select(WithoutComment));
        try
        {
            return IniStreamConfigurationProvider.Read(new MemoryStream(Encoding.UTF8.GetBytes(text)));
        }
        catch (FormatException e)
        {
            // The framework's message can repeat the line, and the line can contain a token. So the error shows only the number of the line.
            var line = Array.FindIndex(lines, IsWrong) + 1;
            throw Wrong(file, $"{(line > 0 ? $"line {line} is not a setting" : e.Message.TrimEnd('.'))}, {Form(profile)}");
        }
    }

    // A comment after a value begins with a space and # or ;. A token and a quoted value may contain these characters, so their lines stay as they are.
    private static string WithoutComment(string line)
    {
        if (line.Split('=')[0].Trim().Equals("MEMBERSHIP_TOKEN", StringComparison.OrdinalIgnoreCase) || line.TrimEnd().EndsWith('"')) return line;
        for (var i = 1; i < line.Length; i++)
        {
            if (line[i] is '#' or ';' && char.IsWhiteSpace(line[i - 1])) return line[..i];
        }

        return line;
    }

    private static string Form(string profile) => $"write [{profile}] and below it lines such as MEMBERSHIP_ENDPOINTS=host:port";

    private static bool IsWrong(string line) => line.Trim() is [not (';' or '#' or '/' or '['), ..] setting && !setting.Contains('=', StringComparison.Ordinal);

    private static string SectionOf(string key) => key[..Math.Max(0, key.IndexOf(':', StringComparison.Ordinal))];

    // Errors show only the first word of a line. If the line has no =, the rest of it can be a token.
    private static string WordOf(string key) => key.Split(' ', ':', '\t')[0];

    // A relative path starts at the folder of the file, so it does not depend on the current folder. A shell does not process this file, so this method must
    // expand ~ itself.
    private static string ToPath(string value, string file) => value.StartsWith("~/", StringComparison.Ordinal)
        ? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), value[2..])
        : Path.Combine(Path.GetDirectoryName(file)!, value);

    private static ToolException Wrong(string file, string message) => ToolException.WrongArgument($"{file}: {message}");
}
