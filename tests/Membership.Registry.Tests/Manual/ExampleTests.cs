using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Membership.TestSupport;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Hosting;

namespace Membership.Registry.Tests.Manual;

/// <summary>Runs the examples of the embedder's manual on a real replica. <c>Examples.targets</c> compiles them from the pages.</summary>
[Trait("Category", "Extended")]
public sealed partial class ExampleTests(ExampleProcess process) : IClassFixture<ExampleProcess>
{
    private static readonly string Folder = Path.Combine(SourceTree.Root, "src", "docs", "embed");

    public static TheoryData<string> Pages => [.. Directory.GetFiles(Folder, "*.md").Select(file => Path.GetFileNameWithoutExtension(file))];

    [Theory]
    [MemberData(nameof(Pages))]
    [InlineData("../operate/back-up")]
    [InlineData("../reference/machine-client")]
    public async Task An_example_prints_what_its_comments_say(string page)
    {
        var (hasPassed, log) = await process.RunAsync(page);

        Assert.True(hasPassed, log);

        // The library only logs the exceptions of subscribers, jobs and render functions.
        Assert.False(log.Contains("at System.Text.Json.", StringComparison.Ordinal), log);
    }

    /// <summary>Runs in the <see cref="ExampleProcess"/>.</summary>
    internal static async Task RunAsync(string page)
    {
        var program = typeof(ExampleTests).Assembly.GetType($"Examples.Of_{Path.GetFileName(page).Replace('-', '_')}.Program", throwOnError: true)!;
        var output = (StringWriter)program.GetField("Output")!.GetValue(null)!;
        string[] expected = [.. new[] { "start", page }.Distinct().SelectMany(name => Printed().Matches(Read(name))).Select(match => match.Groups[1].Value.Trim())];
        var root = Directory.CreateTempSubdirectory("membership-manual-");
        try
        {
            await (Task)program.GetMethod("RunAsync")!.Invoke(null, [await PrepareAsync(root.FullName), (Func<IHost, Task>)EndAsync])!;
        }
        finally
        {
            // The pool keeps the database of an example open, and Windows does not delete an open file.
            SqliteConnection.ClearAllPools();
            root.Delete(recursive: true);
        }

        // Subscribers and jobs print on other threads, so the order is open.
        Assert.Equal(expected.Order(StringComparer.Ordinal), Lines().Order(StringComparer.Ordinal));

        string[] Lines() => output.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);

        async Task EndAsync(IHost host)
        {
            await Wait.UntilAsync(() => Lines().Length >= expected.Length, "all lines of the example");
            if (host is WebApplication app) await ExampleRoutes.CallAllAsync(app);
        }
    }

    private static string Read(string page) => File.ReadAllText(Path.Combine(Folder, page + ".md"));

    // The settings are those of the first page, with a free port and a temporary folder.
    private static async Task<string[]> PrepareAsync(string root)
    {
        var (secret, port) = (Path.Combine(root, "secret"), LoopbackPorts.Take(1)[0]);
        await File.WriteAllTextAsync(Path.Combine(root, "appsettings.json"), Settings().Match(Read("start")).Groups[1].Value);
        await File.WriteAllBytesAsync(secret, RandomNumberGenerator.GetBytes(32));
        return
        [
            $"--contentRoot={root}", $"--Registry:SecretFile={secret}", $"--Membership:DataFolder={Path.Combine(root, "data")}",
            $"--Membership:Replicas:0:Address={port}", "--Membership:Bootstrap=true", "--Logging:LogLevel:Default=Warning",
            "--hostBuilder:reloadConfigOnChange=false", "--urls=http://127.0.0.1:0",
        ];
    }

    [GeneratedRegex("// prints: (.*)")]
    private static partial Regex Printed();

    [GeneratedRegex("```json(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Settings();
}
