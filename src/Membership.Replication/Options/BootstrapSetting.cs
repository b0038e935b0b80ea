using System.Runtime.CompilerServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.Configuration.Memory;

namespace Membership.Replication.Hosting;

/// <summary>Finds out whether <c>Bootstrap</c> was set for this start.</summary>
/// <remarks>A settings file or a configuration service outlives the first start, so it would replace a lost volume with an empty cluster.</remarks>
internal static class BootstrapSetting
{
    /// <summary>Returns true when the command line, the environment or code sets <c>Bootstrap</c> to true in this section.</summary>
    public static bool IsDeliberate(IConfiguration section) => bool.TryParse(Find(section, "Bootstrap"), out var isOn) && isOn;

    private static string? Find(IConfiguration settings, string key) => settings switch
    {
        IConfigurationRoot root => root.Providers.Select(provider => Find(provider, key)).LastOrDefault(value => value is not null),
        ConfigurationSection section => Find(RootOf(section), ConfigurationPath.Combine(section.Path, key)),
        _ => settings[key],
    };

    private static string? Find(IConfigurationProvider provider, string key) => provider switch
    {
        ChainedConfigurationProvider chained => Find(chained.Configuration, key),
        CommandLineConfigurationProvider or EnvironmentVariablesConfigurationProvider or MemoryConfigurationProvider =>
            provider.TryGet(key, out var value) ? value : null,
        _ => null,
    };

    // No public member leads from a section to its providers, and the section need not belong to the host's configuration.
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_root")]
    private static extern ref IConfigurationRoot RootOf(ConfigurationSection section);
}
