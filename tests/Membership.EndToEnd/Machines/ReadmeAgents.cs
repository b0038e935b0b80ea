using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Membership.EndToEnd.Machines;

/// <summary>Compiles the README's agent, as written and with commands. The programs lie beside the tests, whose libraries they use.</summary>
public sealed partial class ReadmeAgents : IDisposable
{
    private const string OneHost = "[new(args[0])]";
    private const string Loop = "await foreach";
    private const string ImplicitUsings = "global using System; global using System.Linq; global using System.Threading.Tasks;";

    private const string Commands = """
        _ = Task.Run(async () =>
        {
            while (Console.ReadLine()?.Split(' ') is { } words)
            {
                try
                {
                    if (words is ["publish", var name, var value]) machine.Publish($"me/values/{name}", value);
                    if (words is ["rotate"]) await machine.RotateKeyAsync();
                    if (words is ["leave"]) await machine.LeaveAsync();
                    var now = machine.Current;
                    var settings = string.Join(' ', now.Networks.SelectMany(network => network.Values));
                    Console.WriteLine($"> {machine.PublicKey} {now.Status} {now.IsCurrent} {settings} {string.Join(' ', now.Peers.Values)}");
                }
                catch (Exception e)
                {
                    Console.WriteLine($"> {e.GetType()}: {e.Message}");
                }
            }
        });

        """;

    public ReadmeAgents()
    {
        var section = File.ReadAllText(Path.Combine(SourceTree.Root, "README.md")).Split("# Connect a machine")[1];
        var source = Block().Match(section).Groups[1].Value;
        Assert.Contains(OneHost, source, StringComparison.Ordinal);
        Assert.Contains(Loop, source, StringComparison.Ordinal);
        var libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        MetadataReference[] references =
            [.. libraries.Where(file => Library().IsMatch(Path.GetFileName(file))).Select(file => MetadataReference.CreateFromFile(file))];
        Verbatim = Compile(source, references);
        var withAllHosts = source.Replace(OneHost, "[.. args.Select(host => new Uri(host))]", StringComparison.Ordinal);
        WithCommands = Compile(withAllHosts.Replace(Loop, Commands + Loop, StringComparison.Ordinal), references);
    }

    /// <summary>The README's program, which uses only the first host.</summary>
    internal string Verbatim { get; }

    /// <summary>The same program with all hosts. It runs each line of its input, and then prints its key, status, settings and peers after "> ".</summary>
    internal string WithCommands { get; }

    public void Dispose()
    {
        File.Delete(Verbatim);
        File.Delete(WithCommands);
    }

    internal static ChildProcess Start(string program, string folder, string joinKey, IEnumerable<string> hosts)
    {
        var tests = Path.ChangeExtension(typeof(ReadmeAgents).Assembly.Location, null);
        var dotnet = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
        return ChildProcess.Start(
            ["env", "-C", folder, dotnet, "exec", "--runtimeconfig", $"{tests}.runtimeconfig.json", "--depsfile", $"{tests}.deps.json", program, .. hosts],
            new Dictionary<string, string> { ["JOIN_KEY"] = joinKey, ["no_proxy"] = "127.0.0.1" });
    }

    private static string Compile(string source, MetadataReference[] references)
    {
        var name = $"agent-{Guid.NewGuid():N}";
        var file = Path.Combine(AppContext.BaseDirectory, $"{name}.dll");
        SyntaxTree[] trees = [CSharpSyntaxTree.ParseText(ImplicitUsings), CSharpSyntaxTree.ParseText(source)];
        var result = CSharpCompilation.Create(name, trees, references, new(OutputKind.ConsoleApplication)).Emit(file);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        return file;
    }

    [GeneratedRegex("```cs\r?\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^(System\..*|Membership(\.Client|\.Protocol)?\.dll|Microsoft\.Extensions\.Logging\.Abstractions\.dll)$")]
    private static partial Regex Library();
}
