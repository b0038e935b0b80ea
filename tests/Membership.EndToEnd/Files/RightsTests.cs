using System.Runtime.Versioning;
using Membership.EndToEnd.Infrastructure;
using Membership.Replication.Peers;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Xunit;

namespace Membership.EndToEnd.Files;

/// <summary>Only the owner can read the files of the programs, although the usual umask would allow all accounts to read them.</summary>
[Collection(RunningCluster.Name)]
[UnsupportedOSPlatform("windows")]
public sealed class RightsTests(RunningCluster cluster) : IDisposable
{
    private const UnixFileMode BeyondOwner = ~(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("membership-rights-");

    public void Dispose() => _folder.Delete(recursive: true);

    [FactNeeding(Needs.Unix)]
    public async Task Only_the_owner_can_read_data_backups_and_keys()
    {
        var (backup, key, data) = (In("state.snapshot"), In("node.pem"), In("data"));
        (await cluster.RunAsync("snapshot save", backup)).Succeeded();
        (await Tool.RunAsync("node", "keygen", key)).Succeeded();
        var secret = Path.Combine(cluster.Folder, "secret");
        string[] first =
            ["--cluster-id", "other", "--replica-id", "a", "--replicas", ReplicaPorts.Take().EntryOf("a"), "--secret-file", secret];
        (await Tool.RunAsync(["snapshot", "restore", backup, "--data", data, .. first])).Succeeded();
        DevelopmentCertificates.Write(In("tls"), ["a"], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        string[] closed =
            [backup, key, Path.Combine(In("tls"), "a.key"), Path.Combine(data, "log"), Path.Combine(data, "snapshots"), Path.Combine(cluster.Folder, "a")];
        foreach (var path in closed) Assert.True((File.GetUnixFileMode(path) & BeyondOwner) == 0, $"{path}: {File.GetUnixFileMode(path)}");
    }

    [FactNeeding(Needs.Unix)]
    public void Warns_about_a_secret_that_all_accounts_can_read()
    {
        var secret = In("secret");
        File.WriteAllText(secret, "x");
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new("secret-file", secret)]).Build();
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        Assert.StartsWith(
            $"secret-file: every account of this machine can use '{secret}'", Assert.Single(SecretFiles.FindOpen(settings)), StringComparison.Ordinal);
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.GroupRead);
        Assert.Empty(SecretFiles.FindOpen(settings));
    }

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
