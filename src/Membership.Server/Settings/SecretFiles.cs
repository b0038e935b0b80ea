using Microsoft.Extensions.Configuration;

namespace Membership.Server.Settings;

/// <summary>The files and folders named by settings.</summary>
internal static class SecretFiles
{
    /// <summary>Refuses paths that are certainly mistakes.</summary>
    /// <exception cref="FormatException">A setting names a folder instead of a file, or begins with a tilde that no shell has replaced.</exception>
    public static void RequireFiles(IConfiguration settings)
    {
        foreach (var setting in NamesOf(setting => setting.IsFile || setting.Value is "DIR"))
        {
            if (settings[setting]?.StartsWith("~/", StringComparison.Ordinal) is true)
                throw new FormatException($"{setting}: '{settings[setting]}' begins with ~, which only shells replace: write the full path");
        }

        foreach (var setting in NamesOf(setting => setting.IsFile))
        {
            if (Directory.Exists(settings[setting]))
                throw new FormatException($"{setting}: '{settings[setting]}' is a folder. Container tools create it when the mounted file is missing: check that the file exists");
        }
    }

    private static IEnumerable<string> NamesOf(Func<Setting, bool> isChosen) => SettingTable.All.Where(isChosen).Select(setting => setting.Name);
}
