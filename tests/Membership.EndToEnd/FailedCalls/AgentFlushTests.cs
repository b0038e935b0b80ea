using Membership.Client;
using Xunit;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>After a power cut, a machine must not boot with a replaced key or a kicked peer. So its files are flushed before a change returns.</summary>
public sealed class AgentFlushTests
{
    private static readonly Action<MachineFiles>[] Changes =
    [
        files => files.Create("first", [1]),
        files => files.Append("first", [2]),
        files => files.Replace("first", [3]),
        files => files.Rename("first", "second"),
        files => files.Delete("second"),
    ];

    [FactNeeding(Needs.CallFilters)]
    public async Task Each_change_of_a_file_is_on_the_disk_when_it_returns()
    {
        var folder = Directory.CreateTempSubdirectory("agent-flush-").FullName;
        var (unflushed, afterChanges) = (new HashSet<string>(), new List<string>());
        try
        {
            var child = await TracedProgram.RunAsync([TracedProgram.AgentFiles, folder], Record, _ => { }, CancellationToken.None);
            Assert.True(await child.Exit == 0, child.Log);
            Assert.Equal(Changes.Select(_ => ""), afterChanges);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        int Record(SystemCall call)
        {
            if (!call.Path.StartsWith(folder, StringComparison.Ordinal)) return 0;
            if (call.Kind is CallKind.Mkdir) afterChanges.Add(string.Join(' ', unflushed));
            else if (call.Kind is CallKind.Fsync or CallKind.Fdatasync) unflushed.Remove(call.Path);
            else unflushed.Add(call.HasDescriptor ? call.Path : folder);
            return 0;
        }
    }

    /// <summary>Runs in the child process, and marks the end of each change with a new folder.</summary>
    internal static int ChangeFiles(string folder)
    {
        var files = new MachineFiles(folder);
        foreach (var (number, change) in Changes.Index())
        {
            change(files);
            Directory.CreateDirectory(Path.Join(folder, $"after-{number}"));
        }

        return 0;
    }
}
