using Xunit;

namespace Membership.TestSupport;

/// <summary>
/// Golden data that several projects share: <c>tests/Golden/RELEASE/SUBJECT.txt</c> has the rows that a release introduced, each with a name, a tab and a value.
/// <c>MEMBERSHIP_REWRITE=1</c> adds missing rows to the folder of the version in work. It never changes or removes a row.
/// </summary>
internal static class GoldenRows
{
    /// <summary>The folder with a subfolder for each release.</summary>
    public static string Folder { get; } = Path.Combine(SourceTree.Root, "tests", "Golden");

    /// <summary>The version in work, such as <c>0.5.0</c>.</summary>
    public static string CurrentRelease { get; } = typeof(GoldenRows).Assembly.GetName().Version!.ToString(3);

    /// <summary>Returns the rows of all releases.</summary>
    public static Dictionary<string, string> Read(string subject) => Directory.GetFiles(Folder, subject + ".txt", SearchOption.AllDirectories)
        .SelectMany(File.ReadLines).Select(line => line.Split('\t', 2)).ToDictionary(row => row[0], row => row[1]);

    /// <summary>Verifies that the code yields exactly the golden rows.</summary>
    /// <param name="subject">The name of the files.</param>
    /// <param name="rows">The rows of the code.</param>
    /// <param name="withdrawn">The released rows that a later state version has withdrawn on purpose. The code must not yield them.</param>
    public static void Demand(string subject, IEnumerable<(string Name, string Value)> rows, params string[] withdrawn)
    {
        var (golden, actual) = (Read(subject), rows.ToDictionary(row => row.Name, row => row.Value));
        Assert.All(withdrawn, name => Assert.True(golden.Remove(name) && !actual.ContainsKey(name), $"{name} is not a withdrawn row."));
        var changed = golden.Where(row => actual.GetValueOrDefault(row.Key) != row.Value)
            .Select(row => $"{row.Key}\n  golden: {row.Value}\n  actual: {actual.GetValueOrDefault(row.Key, "no such row")}").ToList();
        Assert.True(changed.Count == 0, $"Released programs depend on these rows of {subject}.txt:\n{string.Join('\n', changed)}");

        var added = actual.Where(row => !golden.ContainsKey(row.Key)).Select(row => $"{row.Key}\t{row.Value}").ToList();
        if (added.Count == 0) return;
        Assert.True(
            SourceTree.IsRewriting,
            $"{subject}.txt lacks these rows. Run the test once with {SourceTree.RewriteVariable}=1, and commit them:\n{string.Join('\n', added)}");
        File.AppendAllLines(Path.Combine(Directory.CreateDirectory(Path.Combine(Folder, CurrentRelease)).FullName, subject + ".txt"), added);
    }
}
