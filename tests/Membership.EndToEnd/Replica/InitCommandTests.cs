using System.Security.Cryptography.X509Certificates;
using Membership.Replication;
using Membership.Replication.Certificates;
using Membership.Server.Commands;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The command <c>init</c>. <c>tests/Scripts/walk-through.sh</c> starts a cluster with its files.</summary>
public sealed class InitCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-init-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("a", "10.0.0.1:7001", null, "10.0.0.1")]
    [InlineData("b", "[::]:7001", "b.example.org:7001", "registry.example.org")]
    [InlineData("c", "[fd00::3]:7001", null, "fd00::3")]
    public void Each_replica_gets_its_settings_and_its_certificate(string id, string listen, string? announced, string certified)
    {
        Assert.Equal(0, InitCommand.Run([_folder.FullName, "ops", "a=10.0.0.1", "b=b.example.org,registry.example.org", "c=fd00::3"]));

        var settings = ReplicaSettings.Collect(["--config", In($"{id}.json")], new ConfigurationBuilder().Build());
        Assert.Equal((id, listen, announced), (settings["id"], settings["listen-wire"], settings["client-address"]));
        Assert.Equal("a=10.0.0.1:7002,b=b.example.org:7002,c=[fd00::3]:7002", settings["replicas"]);
        Assert.All(SettingTable.All.Where(setting => setting.IsFile).Select(setting => settings[setting.Name]).OfType<string>(), file => Assert.True(File.Exists(In(file))));
        using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(In(settings["wire-tls-certificate"]!)));
        Assert.True(certificate.MatchesHostname(certified));
    }

    [Theory]
    [InlineData("""{"bootstrap":true}""")]
    [InlineData("""{"Membership":{"Bootstrap":true}}""")]
    public void A_settings_file_never_creates_a_cluster(string former)
    {
        Assert.Equal(0, InitCommand.Run([_folder.FullName, "ops", "a=10.0.0.1"]));
        Assert.DoesNotContain("bootstrap", File.ReadAllText(In("a.json")), StringComparison.OrdinalIgnoreCase);

        File.WriteAllText(In("a.json"), former);
        var none = new ConfigurationBuilder().Build();
        Assert.DoesNotContain(ReplicaSettings.Collect(["--config", In("a.json")], none).AsEnumerable(), setting => setting.Key != "config");
        Assert.Equal("true", ReplicaSettings.Collect(["--config", In("a.json"), "--bootstrap"], none)["bootstrap"]);
    }

    [Fact]
    public void A_replica_named_ca_does_not_get_the_key_of_the_authority()
    {
        Assert.Equal(0, InitCommand.Run([_folder.FullName, "ops", "ca=10.0.0.1"]));
        var settings = ReplicaSettings.Collect(["--config", In("ca.json")], new ConfigurationBuilder().Build());
        Assert.All(["tls-key", "wire-tls-key"], name => Assert.EndsWith("ca.replica.key", settings[name], StringComparison.Ordinal));
    }

    [Fact]
    public void An_expired_authority_is_named()
    {
        ReplicaHosts[] replicas = [new("a", [])];
        ReplicaAuthority.Issue(_folder.FullName, replicas, DateTimeOffset.UtcNow.AddYears(-11));
        var failure = Assert.Throws<IOException>(() => ReplicaAuthority.Issue(_folder.FullName, replicas, DateTimeOffset.UtcNow));
        Assert.Contains("ca.pem' expired on", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_files_of_a_cluster_are_never_replaced()
    {
        Assert.Equal(0, InitCommand.Run([_folder.FullName, "ops", "a=10.0.0.1"]));
        var secret = File.ReadAllBytes(In("secret"));
        Assert.Equal(ReplicaExitCode.WrongUsage, InitCommand.Run([_folder.FullName, "other", "b=10.0.0.2"]));
        Assert.Equal(secret, File.ReadAllBytes(In("secret")));
        Assert.False(File.Exists(In("b.json")));
    }

    [Theory]
    [InlineData("ops")]
    [InlineData("ops", "a")]
    [InlineData("Ops!", "a=10.0.0.1")]
    [InlineData("ops", "../a=10.0.0.1")]
    [InlineData("ops", "a=10.0.0.1:7002")]
    [InlineData("ops", "a=10.0.0.1", "b=10.0.0.2")]
    [InlineData("ops", "a=10.0.0.1", "a=10.0.0.2", "c=10.0.0.3")]
    [InlineData("ops", "a=10.0.0.1", "b=10.0.0.1", "c=10.0.0.3")]
    [InlineData("a=10.0.0.1", "b=10.0.0.2", "c=10.0.0.3")]
    public void Invalid_arguments_write_nothing(params string[] args)
    {
        Assert.Equal(ReplicaExitCode.WrongUsage, InitCommand.Run([_folder.FullName, .. args]));
        Assert.Empty(_folder.GetFileSystemInfos());
    }

    private string In(string file) => Path.Combine(_folder.FullName, file);
}
