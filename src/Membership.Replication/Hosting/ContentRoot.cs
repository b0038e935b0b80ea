using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Membership.Replication.Hosting;

/// <summary>Lets the relative paths of a host's settings start at its content root.</summary>
internal static class ContentRoot
{
    /// <summary>Returns the path of a file or a folder. A path that exists in the working folder stays as it is.</summary>
    /// <remarks>
    /// Earlier releases used the working folder, and a replica must never found a second cluster beside its first one. A host without a configured content root
    /// uses the folder of the program, which should not hold data.
    /// </remarks>
    public static string Resolve(string path, IServiceProvider provider)
    {
        if (string.IsNullOrEmpty(path) || Path.IsPathRooted(path) || Path.Exists(path)) return path;
        if (provider.GetService<IConfiguration>()?[HostDefaults.ContentRootKey] is null || provider.GetService<IHostEnvironment>() is not { } host) return path;
        return Path.GetRelativePath(Environment.CurrentDirectory, host.ContentRootPath) == "." ? path : Path.Combine(host.ContentRootPath, path);
    }

    /// <summary>Returns a copy of a section in which the files are resolved. The name of each setting for a file ends with <c>File</c>.</summary>
    public static IConfiguration ResolveFiles(IConfiguration section, IServiceProvider provider)
    {
        var settings = section.AsEnumerable().Select(setting =>
            setting is { Value: { } path } && setting.Key.EndsWith("File", StringComparison.OrdinalIgnoreCase)
                ? new(setting.Key, Resolve(path, provider))
                : setting);
        var copy = new ConfigurationBuilder().AddInMemoryCollection(settings).Build();
        return section is IConfigurationSection { Path: var name } ? copy.GetSection(name) : copy;
    }
}
