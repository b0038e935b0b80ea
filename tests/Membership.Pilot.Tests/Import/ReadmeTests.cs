using Membership.Protocol.Tokens;
using Membership.Snapshots;

namespace Membership.Pilot.Tests.Import;

/// <summary>Runs the example in the README of the package.</summary>
public sealed class ReadmeTests
{
    [Fact]
    public void The_example_writes_a_backup()
    {
        var folder = Directory.CreateTempSubdirectory("pilot");
        var (secretPath, backupPath) = (Path.Combine(folder.FullName, "secret"), Path.Combine(folder.FullName, "backup"));
        var statePath = Path.Combine(AppContext.BaseDirectory, "Files", SampleFiles.Live);
        File.WriteAllBytes(secretPath, new byte[ClusterSecret.Bytes]);
        try
        {
            // <example>
            using var secret = ClusterSecret.Load(secretPath);
            using var file = File.OpenRead(statePath);
            var (state, notes) = PilotImport.Read(file, new() { Secret = secret });
            foreach (var note in notes) Console.WriteLine($"{note.Code}: {note.Text}");
            using var backup = File.Create(backupPath);
            SnapshotWriter.Write(state, backup);
            // </example>
            backup.Position = 0;
            Assert.Equal(10, SnapshotReader.Read(backup).NodeCount);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void The_readme_shows_the_example()
    {
        var source = File.ReadAllText(Path.Combine(SourceTree.Root, "tests", "Membership.Pilot.Tests", "Import", "ReadmeTests.cs"));
        var example = source.Split("// <example>\n")[1].Split("            // </example>")[0].Replace("            ", "", StringComparison.Ordinal);
        Assert.Contains($"```csharp\n{example}```", File.ReadAllText(Path.Combine(SourceTree.Root, "src", "Membership.Pilot", "README.md")), StringComparison.Ordinal);
    }
}
