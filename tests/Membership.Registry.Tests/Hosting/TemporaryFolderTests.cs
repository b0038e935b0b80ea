using Membership.Registry.Hosting;
using Membership.Replication.Storage;

namespace Membership.Registry.Tests.Hosting;

/// <summary>The folders that killed hosts for development leave behind.</summary>
public sealed class TemporaryFolderTests : IDisposable
{
    private const string Marker = "temporary";

    private readonly TestFolder _parent = new();

    public void Dispose() => _parent.Dispose();

    [Fact]
    public void A_new_folder_removes_only_those_that_are_abandoned()
    {
        using var running = new TemporaryFolder(_parent.Path);
        var adopted = Abandon("membership-dev-adopted");
        TemporaryFolder.Keep(adopted);
        var renamed = _parent["membership-dev-after"];
        Directory.Move(Abandon("membership-dev-prior"), renamed);
        var unmarked = Directory.CreateDirectory(_parent["membership-dev-mine"]).FullName;
        var opened = Abandon("membership-dev-opened");
        using var data = DataFolder.Lock(new(Path.Combine(opened, DevelopmentFolder.DataName)));
        Abandon("membership-dev-killed");

        using var next = new TemporaryFolder(_parent.Path);

        string[] staying = [running.Path, adopted, renamed, unmarked, opened, next.Path];
        Assert.Equal(staying.Order(), Directory.GetDirectories(_parent.Path).Order());
    }

    [FactNeeding(Needs.Linux, Needs.Root)]
    public async Task The_folder_of_another_user_and_the_target_of_a_link_stay()
    {
        var foreign = Abandon("membership-dev-foreign");
        await ChildProcess.RunAsync("chown", "-R", "65534", foreign);
        var target = Abandon(Path.Combine("elsewhere", "membership-dev-link"));
        Directory.CreateSymbolicLink(_parent["membership-dev-link"], target);

        using var next = new TemporaryFolder(_parent.Path);

        Assert.All([foreign, target], folder => Assert.True(File.Exists(Path.Combine(folder, Marker)), folder));
    }

    // Returns a folder as a killed process leaves it.
    private string Abandon(string name)
    {
        var folder = Directory.CreateDirectory(_parent[name]);
        folder.CreateSubdirectory(DevelopmentFolder.DataName);
        File.WriteAllText(Path.Combine(folder.FullName, Marker), folder.Name);
        return folder.FullName;
    }
}
