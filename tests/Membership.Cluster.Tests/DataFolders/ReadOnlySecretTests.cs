using Membership.Cluster.Tests.Support;
using Membership.Protocol.Tokens;
using Xunit;

namespace Membership.Cluster.Tests.DataFolders;

/// <summary>A secret with mode 644 on a read-only mount. The test sets the variable by which systemd marks its services.</summary>
[Trait("Category", "Slow")]
[Collection(Alone.Name)]
public sealed class ReadOnlySecretTests
{
    private const string SystemdMark = "INVOCATION_ID";

    [SmallDiskFact]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public void It_is_accepted_in_a_container_but_not_in_a_systemd_service()
    {
        using var disk = SmallDisk.Mount(megabytes: 1);
        var (file, former) = (Path.Combine(disk.Folder, "secret"), Environment.GetEnvironmentVariable(SystemdMark));
        File.WriteAllBytes(file, System.Security.Cryptography.RandomNumberGenerator.GetBytes(ClusterSecret.Bytes));
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        disk.Change("ro");
        try
        {
            Environment.SetEnvironmentVariable(SystemdMark, null);
            ClusterSecret.Load(file).Dispose();

            Environment.SetEnvironmentVariable(SystemdMark, "1");
            Assert.Contains("chmod o=", Assert.Throws<IOException>(() => ClusterSecret.Load(file)).Message, StringComparison.Ordinal);
        }
        finally
        {
            Environment.SetEnvironmentVariable(SystemdMark, former);
        }
    }
}
