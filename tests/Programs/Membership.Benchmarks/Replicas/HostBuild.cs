using System.Text.Json.Nodes;
using Membership.Benchmarks.Infrastructure;

namespace Membership.Benchmarks.Replicas;

/// <summary>A build of this program that runs as a host.</summary>
/// <param name="Program">The assembly, or a native program.</param>
/// <param name="Settings">The only settings of the runtime; null for those of this program.</param>
internal sealed record HostBuild(string Program, IReadOnlyDictionary<string, string>? Settings)
{
    /// <summary>This build with its own settings.</summary>
    public static HostBuild Own { get; } = new(typeof(HostBuild).Assembly.Location, null);

    /// <summary>This build with the default settings of .NET, as in a host that sets none.</summary>
    public static HostBuild Plain { get; } = Own with { Settings = new Dictionary<string, string>() };

    /// <summary>The native build that <c>compare.sh</c> has published; null when there is none.</summary>
    public static HostBuild? Native => Environment.GetEnvironmentVariable("MEMBERSHIP_NATIVE_HOST") is { } program ? new(program, Settings: null) : null;

    /// <summary>Starts a process without waiting until it is ready.</summary>
    /// <param name="arguments">The result of <see cref="HiddenMode.ArgumentsOf"/>.</param>
    /// <param name="folder">Receives the file with the settings.</param>
    public ChildProcess Start(string[] arguments, string folder)
    {
        string[] config = Settings is null ? [] : ["--runtimeconfig", WriteSettings(Settings, folder)];
        string[] runtime = Program.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", "exec", .. config] : [];
        return ChildProcess.Start([.. runtime, Program, .. arguments], endsWithInput: true, showsErrors: true);
    }

    private string WriteSettings(IReadOnlyDictionary<string, string> settings, string folder)
    {
        var config = JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(Program, "runtimeconfig.json")))!;
        var file = Path.Combine(folder, $"{Guid.NewGuid():n}.runtimeconfig.json");
        config["runtimeOptions"]!["configProperties"] = new JsonObject(settings.Select(one => KeyValuePair.Create(one.Key, JsonNode.Parse(one.Value))));
        File.WriteAllText(file, config.ToJsonString());
        return file;
    }
}
