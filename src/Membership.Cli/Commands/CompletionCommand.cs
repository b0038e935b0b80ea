using System.CommandLine;
using Membership.Cli.Infrastructure;

namespace Membership.Cli.Commands;

/// <summary><c>membership completion</c></summary>
internal static class CompletionCommand
{
    private static readonly string[] Shells = ["bash", "zsh", "fish"];

    private static readonly Argument<string> Shell = new("bash|zsh|fish")
    {
        Description = "the shell",
        CustomParser = Parsing.Of<string>(word => Shells.Contains(word) ? word : null, "bash, zsh or fish"),
    };

    public static ToolCommand Create() => new(
        "completion", "Prints a completion script for a shell. For bash: source <(membership completion bash).", [Shell],
        context =>
        {
            context.WarnIfGiven("on a completion script", CommonOptions.Output);
            using var script = new StreamReader(typeof(CompletionCommand).Assembly.GetManifestResourceStream($"membership.{context.Get(Shell)}")!);
            context.Terminal.Write(script.ReadToEnd());
            return Task.CompletedTask;
        });
}
