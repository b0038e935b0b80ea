using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Membership.TestSupport;
using Microsoft.Data.Sqlite;

namespace Membership.Registry.Tests.Manual;

/// <summary>Runs the examples of the embedder's manual on a real replica. <c>Examples.targets</c> compiles them from the pages.</summary>
[Trait("Category", "Extended")]
public sealed partial class ExampleTests : IDisposable
{
    private static readonly string Folder = Path.Combine(SourceTree.Root, "src", "docs", "embed");
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("membership-manual-");

    public static TheoryData<string> Pages => [.. Directory.GetFiles(Folder, "*.md").Select(file => Path.GetFileNameWithoutExtension(file))];

    [Theory]
    [MemberData(nameof(Pages))]
    [InlineData("../operate/back-up")]
    public async Task An_example_prints_what_its_comments_say(string page)
    {
        var program = typeof(ExampleTests).Assembly.GetType($"Examples.Of_{Path.GetFileName(page).Replace('-', '_')}.Program", throwOnError: true)!;
        var output = (StringWriter)program.GetField("Output")!.GetValue(null)!;
        string[] expected = [.. new[] { "start", page }.Distinct().SelectMany(name => Printed().Matches(Read(name))).Select(match => match.Groups[1].Value.Trim())];

        // Subscribers and jobs print on other threads, so the order is open.
        Func<Task> ended = () => Wait.UntilAsync(() => Lines().Length >= expected.Length, "all lines of the example");
        await (Task)program.GetMethod("RunAsync")!.Invoke(null, [await PrepareAsync(), ended])!;

        Assert.Equal(expected.Order(StringComparer.Ordinal), Lines().Order(StringComparer.Ordinal));

        string[] Lines() => output.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
    }

    public void Dispose()
    {
        // The pool keeps the database of an example open, and Windows does not delete an open file.
        SqliteConnection.ClearAllPools();
        _root.Delete(recursive: true);
    }

    private static string Read(string page) => File.ReadAllText(Path.Combine(Folder, page + ".md"));

    // The settings are those of the first page, with a free port and a temporary folder.
    private async Task<string[]> PrepareAsync()
    {
        var (secret, port) = (Path.Combine(_root.FullName, "secret"), LoopbackPorts.Take(1)[0]);
        await File.WriteAllTextAsync(Path.Combine(_root.FullName, "appsettings.json"), Settings().Match(Read("start")).Groups[1].Value);
        await File.WriteAllBytesAsync(secret, RandomNumberGenerator.GetBytes(32));
        return
        [
            $"--contentRoot={_root.FullName}", $"--Registry:SecretFile={secret}", $"--Membership:DataFolder={Path.Combine(_root.FullName, "data")}",
            $"--Membership:Replicas:0:Address={port}", "--Membership:Bootstrap=true", "--Logging:LogLevel:Default=None",
            "--hostBuilder:reloadConfigOnChange=false", "--urls=http://127.0.0.1:0",
        ];
    }

    [GeneratedRegex("// prints: (.*)")]
    private static partial Regex Printed();

    [GeneratedRegex("```json(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Settings();
}
