using Microsoft.Extensions.Configuration;

namespace Membership.Client;

/// <summary>Reads a configured string for the binding generator that Native AOT uses.</summary>
internal static class Setting
{
    /// <summary>Returns null when the setting is absent.</summary>
    /// <exception cref="InvalidOperationException">The setting is invalid. The binder throws the same type.</exception>
    public static T? Read<T>(IConfigurationSection? setting, Func<string, T> parse)
        where T : struct
    {
        if (!setting.Exists()) return null;
        try
        {
            return parse(setting.Value ?? "");
        }
        catch (Exception e) when (e is FormatException or ArgumentException)
        {
            throw new InvalidOperationException($"The setting {setting.Path} is invalid. {e.Message}", e);
        }
    }
}
