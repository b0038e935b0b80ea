using System.Runtime.Versioning;
using Membership.EndToEnd.Infrastructure;
using Membership.Protocol.Tokens;
using Membership.Registry;
using Membership.Replication.Certificates;
using Membership.Replication.Peers;
using Membership.Server.Commands;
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
    public void Every_credential_file_is_refused_exactly_when_all_accounts_can_reach_it()
    {
        const UnixFileMode Own = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        Assert.Equal(0, InitCommand.Run([_folder.FullName, "ops", "a=127.0.0.1"]));
        File.SetUnixFileMode(In("tls"), Own | UnixFileMode.OtherExecute);
        File.CreateSymbolicLink(In("link"), "secret");
        (string File, Action Load)[] loaders =
        [
            (In("secret"), () => ClusterSecret.Load(In("secret")).Dispose()),
            (In("secret"), () => ClusterSecret.Load(In("link")).Dispose()),
            (In("tokens"), () => _ = new AdminTokensFile(In("tokens"))),
            (In("tls/a.key"), () => _ = new CertificateFiles(In("tls/a.pem"), In("tls/a.key"))),
            (In("tls/a.key"), () => ReplicaTls.FromPemFiles(In("tls/a.pem"), In("tls/a.key"), In("tls/ca.pem"))),
        ];

        // The temporary folder is itself private on macOS.
        var canBeReached = File.GetUnixFileMode(Path.GetTempPath()).HasFlag(UnixFileMode.OtherExecute);
        var cases =
            from loader in loaders
            from ofFolder in new[] { UnixFileMode.GroupExecute, UnixFileMode.OtherExecute }
            from ofFile in new[] { UnixFileMode.GroupRead, UnixFileMode.OtherRead, UnixFileMode.OtherWrite }
            select (loader.File, loader.Load, ofFolder, ofFile);
        foreach (var (file, load, ofFolder, ofFile) in cases)
        {
            File.SetUnixFileMode(_folder.FullName, Own | ofFolder);
            File.SetUnixFileMode(file, Own | ofFile);
            var isOpen = canBeReached && ofFolder == UnixFileMode.OtherExecute && ofFile != UnixFileMode.GroupRead;
            if (isOpen) Assert.EndsWith($"chmod o= '{file}'", Assert.Throws<IOException>(load).Message, StringComparison.Ordinal);
            else load();
        }
    }

    [FactNeeding(Needs.Linux)]
    public async Task A_renewed_key_that_every_account_can_read_is_not_used_until_it_is_private()
    {
        foreach (var set in new[] { "used", "next" }) DevelopmentCertificates.Write(In(set), ["a"], DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        foreach (var folder in new[] { "", "used" }) File.SetUnixFileMode(In(folder), ~BeyondOwner | UnixFileMode.OtherExecute);
        var files = new CertificateFiles(In("used/a.pem"), In("used/a.key"));
        var first = files.Certificate.Thumbprint;

        File.SetUnixFileMode(In("next/a.key"), UnixFileMode.UserRead | UnixFileMode.OtherRead);
        foreach (var file in new[] { "a.pem", "a.key" })
        {
            File.SetLastWriteTimeUtc(In($"next/{file}"), DateTime.UtcNow.AddMinutes(-1));
            File.Move(In($"next/{file}"), In($"used/{file}"), overwrite: true);
        }

        await Wait.UntilAsync(() => files.Certificate.Thumbprint != first || files.Problem is not null, "the next check");
        Assert.Equal(first, files.Certificate.Thumbprint);
        Assert.EndsWith($"chmod o= '{In("used/a.key")}'", files.Problem, StringComparison.Ordinal);

        File.SetUnixFileMode(In("used/a.key"), UnixFileMode.UserRead);
        await Wait.UntilAsync(() => files.Certificate.Thumbprint != first, "the renewed certificate");
        Assert.Null(files.Problem);
    }

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
