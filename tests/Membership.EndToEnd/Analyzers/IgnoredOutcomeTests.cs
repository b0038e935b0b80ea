using System.Collections.Immutable;
using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Xunit;

namespace Membership.EndToEnd.Analyzers;

/// <summary>Compiles statements as a host would. <c>tests/Scripts/analyzers.sh</c> checks that packages and project references deliver the analyzers.</summary>
public sealed class IgnoredOutcomeTests
{
    private const string Kick = "m.KickMemberAsync(net, node)";

    private static readonly MetadataReference[] References =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(path => MetadataReference.CreateFromFile(path))];

    private static readonly ImmutableArray<DiagnosticAnalyzer> Analyzers =
    [
        .. Assembly.LoadFrom(Path.Combine(AppContext.BaseDirectory, "Membership.Analyzers.dll")).GetTypes()
            .Where(type => type.IsSubclassOf(typeof(DiagnosticAnalyzer))).Select(type => (DiagnosticAnalyzer)Activator.CreateInstance(type)!),
    ];

    [Theory]
    [InlineData("await KICK;")]
    [InlineData("await KICK.ConfigureAwait(false);")]
    [InlineData("await KICK.WaitAsync(TimeSpan.FromSeconds(1));")]
    [InlineData("KICK;")]
    [InlineData("m?.KickMemberAsync(net, node);")]
    [InlineData("KICK.Wait();")]
    [InlineData("KICK.GetAwaiter().GetResult();")]
    [InlineData("var outcome = await KICK;")]
    [InlineData("var task = KICK; await task;")]
    [InlineData("await (nodes.Count > 0 ? KICK : Task.CompletedTask);")]
    [InlineData("await Task.WhenAll(KICK, Task.Delay(1));")]
    [InlineData("await Task.WhenAll(nodes.Select(node => KICK));")]
    [InlineData("await Task.WhenAll(nodes.Select(async node => await KICK));")]
    [InlineData("await Task.WhenAll(from one in nodes select KICK);")]
    [InlineData("await Task.WhenAll([KICK]);")]
    [InlineData("var tasks = nodes.Select(node => KICK).ToList(); await Task.WhenAll(tasks);")]
    [InlineData("List<Task> tasks = []; tasks.Add(KICK); await Task.WhenAll(tasks);")]
    [InlineData("var tasks = new List<Task<ClientOutcome<TargetOfNetwork>>>(); tasks.Add(KICK); await Task.WhenAll(tasks);")]
    [InlineData("foreach (var task in nodes.Select(node => KICK)) await task;")]
    [InlineData("Task.WaitAll(KICK);")]
    [InlineData("await Task.WhenAny(KICK, Task.Delay(1));")]
    [InlineData("Task task = KICK; await task;")]
    [InlineData("Task RemoveAsync() => KICK;")]
    [InlineData("Func<Task> remove = () => KICK;")]
    [InlineData("Func<Task> remove = async () => await KICK;")]
    [InlineData("Func<Task> remove = OwnAsync;")]
    [InlineData("await Task.Run(() => KICK);")]
    [InlineData("await Parallel.ForEachAsync(nodes, async (node, _) => await KICK);")]
    [InlineData("nodes.ForEach(node => KICK);")]
    [InlineData("await OwnAsync();")]
    [InlineData("async OUTCOME Retry() { var first = await KICK; return first.IsDone ? first : await KICK; } await Retry();")]
    [InlineData("async OUTCOME Second() { (await KICK).Require(); return await KICK; } await Second();")]
    [InlineData("await m.RunTransactionAsync(new Transaction());")]
    [InlineData("await replica.ProposeAsync(new KickMember(net, node), Actor.Admin());")]
    [InlineData("app.MapPost(\"/\", () => KICK);")]
    [InlineData("app.MapPost(\"/\", async () => await KICK);")]
    [InlineData("app.MapPost(\"/\", async () => { var outcome = await KICK; return outcome; });")]
    [InlineData("app.MapPost(\"/\", async () => Results.Ok(await KICK));")]
    [InlineData("app.MapPost(\"/\", async () => TypedResults.Json(await KICK));")]
    [InlineData("app.MapPost(\"/\", OwnAsync);")]
    [InlineData("} class Members : ControllerBase { public Task<ClientOutcome<TargetOfNetwork>> Remove() => KICK;")]
    [InlineData("} class Members : ControllerBase { public async Task<IActionResult> Remove() => Ok(await KICK);")]
    [InlineData("} class Members : ControllerBase { public async Task<ActionResult<ClientOutcome<TargetOfNetwork>>> Remove() => await KICK;")]
    [InlineData("Func<Task> act = () => KICK; await act(); await Xunit.Assert.ThrowsAsync<Exception>(() => Task.Delay(1));")]
    [InlineData("await KICK; await Xunit.Assert.ThrowsAsync<Exception>(() => KICK);")]
    [InlineData("var pending = KICK; Xunit.Assert.NotNull(m); await pending;")]
    [InlineData("async Task<int> CountAsync() { await KICK; return 1; } Xunit.Assert.Equal(1, await CountAsync());")]
    [InlineData("async Task AgainAsync() { await KICK; await AgainAsync(); }")]
    [InlineData("try { await KICK; } catch (Exception) { Xunit.Assert.Fail(); }")]
    public async Task An_unread_outcome_is_an_error(string code)
    {
        var error = Assert.Single(await CompileAsync(code));
        Assert.Equal(("MEMB001", DiagnosticSeverity.Error), (error.Id, error.Severity));
    }

    [Theory]
    [InlineData("_ = await KICK;")]
    [InlineData("_ = KICK;")]
    [InlineData("var _ = await KICK;")]
    [InlineData("_ = await Task.WhenAll(nodes.Select(node => KICK));")]
    [InlineData("(await KICK).Require();")]
    [InlineData("KICK.Result.Require();")]
    [InlineData("if ((await KICK).Code != Code.Ok) return;")]
    [InlineData("if (await KICK is Rejected<TargetOfNetwork>) return;")]
    [InlineData("switch (await KICK) { case Done<TargetOfNetwork>: break; }")]
    [InlineData("Console.WriteLine($\"{await KICK}\");")]
    [InlineData("Console.WriteLine(await KICK);")]
    [InlineData("var task = KICK; await task; task.Result.Require();")]
    [InlineData("var task = KICK; await Task.WhenAny(task, Task.Delay(1)); (await task).Require();")]
    [InlineData("foreach (var outcome in await Task.WhenAll(nodes.Select(node => KICK))) outcome.Require();")]
    [InlineData("var tasks = nodes.Select(node => KICK).ToList(); await Task.WhenAll(tasks); foreach (var task in tasks) (await task).Require();")]
    [InlineData("var all = await Task.WhenAll(KICK, KICK); Array.ForEach(all, outcome => outcome.Require());")]
    [InlineData("await Task.WhenAll(nodes.Select(async node => (await KICK).Require()));")]
    [InlineData("await KICK.ContinueWith(task => task.Result.Require());")]
    [InlineData("await foreach (var task in Task.WhenEach(KICK, KICK)) (await task).Require();")]
    [InlineData("var (first, second) = (await KICK, await KICK); first.Require(); second.Require();")]
    [InlineData("ClientOutcome<TargetOfNetwork> last; do last = await KICK; while (!last.IsDone);")]
    [InlineData("Task<ClientOutcome<TargetOfNetwork>> RemoveAsync() => KICK; (await RemoveAsync()).Require();")]
    [InlineData("Func<Task<ClientOutcome<TargetOfNetwork>>> remove = () => KICK; (await remove()).Require();")]
    [InlineData("async OUTCOME Checked() { var outcome = await KICK; outcome.Require(); return outcome; } OUTCOME Outer() => Checked(); await Outer();")]
    [InlineData("T Check<T>(T outcome) => outcome; Check(await KICK);")]
    [InlineData("Xunit.Assert.IsType<Done<TargetOfNetwork>>(await KICK);")]
    [InlineData("await Xunit.Assert.ThrowsAsync<ArgumentException>(() => KICK);")]
    [InlineData("System.Linq.Expressions.Expression<Action<IMembership>> expected = m => m.KickMemberAsync(net, node, default);")]
    [InlineData("app.MapPost(\"/\", async () => (await KICK).Require());")]
    [InlineData("app.MapPost(\"/\", async () => await KICK is { IsDone: true } done ? Results.Ok(done) : Results.Conflict());")]
    [InlineData("app.MapPost(\"/\", async () => { var outcome = await KICK; return outcome.IsDone ? Results.Ok(outcome) : Results.Conflict(); });")]
    [InlineData("} class Members : ControllerBase { private Task<ClientOutcome<TargetOfNetwork>> Remove() => KICK;")]
    public async Task Correct_code_compiles(string code) => Assert.Empty(await CompileAsync(code));

    public static TheoryData<string, string> Expectations()
    {
        string[] assertions =
        [
            "await Xunit.Assert.ThrowsAnyAsync<Exception>(ACT);", "await Xunit.Record.ExceptionAsync(ACT);", "await AssertThrowsAsync(ACT);",
            "await FluentAssertions.Assertions.Should(ACT);", "await Shouldly.Assertions.ShouldThrowAsync(((Func<Task>)(ACT))());",
        ];
        (string Before, string Act)[] forms =
        [
            ("", "() => KICK"), ("", "async () => await KICK"), ("", "OwnAsync"),
            ("var pending = KICK;", "() => pending"), ("Task pending = KICK;", "async () => await pending"),
            ("var both = Task.WhenAll(KICK, KICK);", "() => both.WaitAsync(TimeSpan.FromSeconds(1))"),
            ("Task Act() => KICK;", "Act"), ("async Task Act() { await KICK; }", "() => Act()"), ("Task Inner() => KICK; Task Act() => Inner();", "Act"),
            ("Func<Task> act = () => KICK;", "act"), ("var act = async () => { await KICK; };", "act"), ("Func<Task> act; act = OwnAsync;", "act"),
            ("stored = () => KICK;", "stored"), ("} static Task ActAsync() => KICK; static async Task TestAsync() {", "ActAsync"),
        ];
        return [.. from form in forms from assertion in assertions select (form.Before, assertion.Replace("ACT", form.Act, StringComparison.Ordinal))];
    }

    [Theory]
    [MemberData(nameof(Expectations))]
    [InlineData("", "await Shouldly.Assertions.ShouldThrowAsync(KICK);")]
    [InlineData("", "try { await KICK; Xunit.Assert.Fail(); } catch (OperationCanceledException) { }")]
    [InlineData("", "NSubstitute.Received.InOrder(() => { KICK; KICK; });")]
    public async Task A_test_can_expect_an_exception_or_describe_a_mock(string before, string assertion) =>
        Assert.Empty(await CompileAsync(before + assertion));

    // Code that begins with a brace ends the method, and declares a class instead.
    private static async Task<IEnumerable<Diagnostic>> CompileAsync(string code)
    {
        code = code.Replace("OUTCOME", "Task<ClientOutcome<TargetOfNetwork>>", StringComparison.Ordinal);
        var source = $$"""
            using System; using System.Collections.Generic; using System.Linq; using System.Threading.Tasks;
            using Membership; using Membership.Client; using Membership.Replication;
            using Microsoft.AspNetCore.Builder; using Microsoft.AspNetCore.Http; using Microsoft.AspNetCore.Mvc;
            namespace FluentAssertions { static class Assertions { public static Task Should(Func<Task> act) => null; } }
            namespace Shouldly { static class Assertions { public static Task ShouldThrowAsync(Task task) => null; } }
            namespace NSubstitute { static class Received { public static void InOrder(Action calls) { } } }
            static class Host
            {
                static IMembership m; static MembershipReplica replica; static WebApplication app; static NetworkId net; static NodeId node;
                static List<NodeId> nodes; static Func<Task> stored;
                static Task AssertThrowsAsync(Func<Task> act) => null;
                static Task<ClientOutcome<TargetOfNetwork>> OwnAsync() => {{Kick}};
                static async Task RunAsync() { {{code.Replace("KICK", Kick, StringComparison.Ordinal)}} }
            }
            """;
        var compilation = CSharpCompilation.Create("Host", [CSharpSyntaxTree.ParseText(source)], References, new(OutputKind.DynamicallyLinkedLibrary));
        var found = await compilation.WithAnalyzers(Analyzers).GetAllDiagnosticsAsync();
        return found.Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error || diagnostic.Id == "AD0001");
    }
}
