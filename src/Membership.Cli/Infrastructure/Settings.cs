namespace Membership.Cli.Infrastructure;

/// <summary>The settings of one run, from the environment and from the selected profile.</summary>
/// <param name="environment">Returns an environment variable; null when it is missing.</param>
/// <param name="folder">The user's folder for settings.</param>
internal sealed class Settings(Func<string, string?> environment, string folder)
{
    private IReadOnlyDictionary<string, string?> _overrides = new Dictionary<string, string?>();
    private IReadOnlyDictionary<string, string?> _fallbacks = new Dictionary<string, string?>();

    /// <summary>The path of <c>profiles.ini</c>.</summary>
    public string ProfilesFile => Path.Combine(folder, "membership", "profiles.ini");

    /// <summary>Returns the settings of this process and its user.</summary>
    public static Settings OfProcess() => new(
        Environment.GetEnvironmentVariable,
        Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify));

    /// <summary>Returns a setting by the name of its environment variable; null when it is missing.</summary>
    public string? Variable(string name)
    {
        if (_overrides.TryGetValue(name, out var value)) return value;
        return environment(name) is { Length: > 0 } variable ? variable : _fallbacks.GetValueOrDefault(name);
    }

    /// <summary>Applies the settings of a profile.</summary>
    /// <param name="profile">The settings. A null value hides the same setting of the environment.</param>
    /// <param name="overridesEnvironment">Whether the profile has priority over the environment.</param>
    public void Use(IReadOnlyDictionary<string, string?> profile, bool overridesEnvironment)
    {
        if (overridesEnvironment) _overrides = profile;
        else _fallbacks = profile;
    }
}
