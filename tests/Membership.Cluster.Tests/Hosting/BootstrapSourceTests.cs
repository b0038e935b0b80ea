using Membership.Replication;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Xunit;

namespace Membership.Cluster.Tests.Hosting;

/// <summary>Only a source that ends with the first start can set <c>Bootstrap</c>.</summary>
public sealed class BootstrapSourceTests : IDisposable
{
    private const string Key = "Membership:Bootstrap";

    private readonly TestFolder _folder = new();
    private readonly string _prefix = $"TEST_{Guid.NewGuid():N}_";

    public void Dispose()
    {
        Environment.SetEnvironmentVariable(_prefix + "Membership__Bootstrap", null);
        _folder.Dispose();
    }

    [Theory]
    [InlineData("json", false)]
    [InlineData("ini", false)]
    [InlineData("key-per-file", false)]
    [InlineData("chained-json", false)]
    [InlineData("arguments", true)]
    [InlineData("environment", true)]
    [InlineData("memory", true)]
    [InlineData("chained-arguments", true)]
    [InlineData("json arguments", true)]
    [InlineData("arguments json", true)]
    [InlineData("json arguments-false", false)]
    [InlineData("environment arguments-false json", false)]
    public void A_settings_file_never_bootstraps(string sources, bool bootstraps)
    {
        using var manager = new ConfigurationManager();
        IConfigurationBuilder[] builders = [new ConfigurationBuilder(), manager];
        foreach (var builder in builders)
        {
            foreach (var source in sources.Split(' ')) Add(builder, source);
            Assert.Equal(bootstraps, Read(builder.Build().GetSection("Membership"), configure: null));
        }
    }

    [Fact]
    public void Code_bootstraps_whatever_the_file_says() =>
        Assert.True(Read(Add(new ConfigurationBuilder(), "json").Build().GetSection("Membership"), options => options.Bootstrap = true));

    private static bool Read(IConfiguration section, Action<MembershipReplicaOptions>? configure)
    {
        using var services = new ServiceCollection().AddMembershipReplica(section, configure).BuildServiceProvider();
        var options = new MembershipReplicaOptions();
        foreach (var step in services.GetServices<IConfigureOptions<MembershipReplicaOptions>>()) step.Configure(options);
        return options.Bootstrap;
    }

    private IConfigurationBuilder Add(IConfigurationBuilder builder, string source) => source switch
    {
        "json" => builder.AddJsonFile(Write("settings.json", """{ "membership": { "bootstrap": true } }""")),
        "ini" => builder.AddIniFile(Write("settings.ini", "[Membership]\nBootstrap=True")),
        "key-per-file" => builder.AddKeyPerFile(Path.GetDirectoryName(Write("Membership__Bootstrap", "true"))!),
        "arguments" => builder.AddCommandLine([$"--{Key}=true"]),
        "arguments-false" => builder.AddCommandLine([$"--{Key}=false"]),
        "environment" => builder.AddEnvironmentVariables(SetVariable()),
        "memory" => builder.AddInMemoryCollection([new(Key, "true")]),
        _ => builder.AddConfiguration(Add(new ConfigurationBuilder(), source["chained-".Length..]).Build()),
    };

    private string SetVariable()
    {
        Environment.SetEnvironmentVariable(_prefix + "Membership__Bootstrap", "true");
        return _prefix;
    }

    private string Write(string name, string content)
    {
        File.WriteAllText(_folder[name], content);
        return _folder[name];
    }
}
