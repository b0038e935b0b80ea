using Membership.Client;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The server in <c>MEMBERSHIP_SERVER</c>, alone and beside the server that was built with the tests.</summary>
[Trait("Category", "Native")]
public sealed class OtherBuildTests
{
    private const string Cluster = "builds";

    [Theory]
    [InlineData("abc")]
    [InlineData("a")]
    [InlineData("ab")]
    public async Task Each_leader_can_be_killed_and_catches_up_by_a_snapshot(string ofOtherBuild)
    {
        Assert.NotNull(ProcessCluster.OtherBuild);
        await using var replicas = new ProcessCluster("a", "b", "c")
        {
            Launcher = launch => launch.Run(
                ofOtherBuild.Contains(launch.Id, StringComparison.Ordinal) ? ProcessCluster.OtherBuild : ChildProcess.Built("membership-server")),
        };
        replicas.StartAll(Cluster, "--bootstrap", "--snapshot-bytes", "65536");
        await using var client = replicas.Connect(Cluster);
        foreach (var id in replicas.Ids)
        {
            await Wait.ForAsync(() => client.TransferLeadershipAsync(id), outcome => outcome.IsDone, $"{id} to lead");
            (await client.SetValueAsync(Scope.Cluster, "acknowledged", id)).Require();

            await replicas.KillAsync(id);

            Assert.Equal(id, (await client.GetValueAsync(Scope.Cluster, "acknowledged")).Require().Content.ToString());
            for (var i = 0; i < 40; i++) (await client.SetValueAsync(Scope.Cluster, "ballast", $"{i}{new string('x', 30_000)}")).Require();
            replicas.Restart(id);
            await replicas.LoggedAsync(id, "Installed the snapshot");
            Assert.Single((await replicas.AgreeAsync()).DistinctBy(status => status.Digest));
        }
    }
}
