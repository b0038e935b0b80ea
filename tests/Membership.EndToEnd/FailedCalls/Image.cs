using Membership.Queries;
using Membership.Replication.Offline;
using Membership.State;
using Xunit;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>An acknowledged change, which has set the value with this name.</summary>
internal sealed record Change(string Name, ulong Revision);

/// <summary>The files that a power cut has left of the disk.</summary>
/// <param name="Folder">The folder with the files.</param>
/// <param name="Owed">The changes that were acknowledged before the power cut.</param>
/// <param name="IsDone">False if the program had failed.</param>
internal sealed record Image(string Folder, IReadOnlyList<Change> Owed, bool IsDone)
{
    /// <summary>The data folder on the disk. Its parent is new, too.</summary>
    public const string DataName = "lib/data";

    public string Data => this[DataName];

    public string this[string name] => Path.Combine(Folder, name);

    private IEnumerable<string> Names =>
        Directory.GetFileSystemEntries(Folder, "*", SearchOption.AllDirectories).Select(path => Path.GetRelativePath(Folder, path)).Order();

    /// <summary>Returns whether another image has the same files, and must pass the same checks.</summary>
    public bool IsSameAs(Image other)
    {
        if (this != other with { Folder = Folder }) return false;
        if (!Names.SequenceEqual(other.Names)) return false;
        return Names.Where(name => File.Exists(this[name])).All(name => File.ReadAllBytes(this[name]).SequenceEqual(File.ReadAllBytes(other[name])));
    }

    /// <summary>Checks that the replica <c>a</c> starts on this image, and has all changes without the help of another replica.</summary>
    public async Task AssertStartsAsync(ProcessCluster cluster, string clusterId, IEnumerable<string> list, params string[] more)
    {
        // A replica would hide one damaged snapshot by using the other one.
        foreach (var file in Directory.GetFiles(Folder, "*.snapshot", SearchOption.AllDirectories)) Backup.Read(file);

        cluster.Start("a", clusterId, list, ["--data", Data, .. more]);
        await cluster.WaitForAsync(_ => true, $"a start on {Folder}");
        await cluster.StopAsync("a");
        if (Owed.Count > 0) AssertOwedIn(Survivor.Examine(Data).Replay.State);
    }

    public void AssertOwedIn(MembershipState state)
    {
        var viewer = new Viewer(state, Actor.Admin());
        foreach (var change in Owed)
            Assert.True(viewer.GetValue(Scope.Cluster, change.Name).Answer?.Revision == change.Revision, $"{Folder} lacks {change}.");
    }
}
