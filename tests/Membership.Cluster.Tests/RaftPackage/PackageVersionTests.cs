using System.Reflection;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Replication.Raft;
using MessagePack;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The package versions that these tests were written for.</summary>
public sealed class PackageVersionTests
{
    [Theory]
    [InlineData(typeof(WriteAheadLog), PackageVersion.Tested)]
    [InlineData(typeof(MessagePackSerializer), "4.1.2")]
    public void Package_versions_are_the_tested_ones(Type type, string version)
    {
        var informational = type.Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

        Assert.Equal(version, informational.Split('+')[0]);
    }

    [Fact]
    public void Only_another_version_of_DotNext_is_logged()
    {
        var log = new TestLog(null);
        foreach (var version in new[] { PackageVersion.Loaded, "6.14.0" }) PackageVersion.Report(version, log.For("r1").CreateLogger("start"));
        Assert.Contains("DotNext 6.14.0", Assert.Single(log.Events).Message, StringComparison.Ordinal);
    }
}
