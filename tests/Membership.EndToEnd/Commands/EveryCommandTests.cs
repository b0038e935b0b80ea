using System.CommandLine;
using System.Reflection;
using Membership.Cli.Commands;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

public sealed class EveryCommandTests
{
    private static readonly string[] Blanks = ["", " "];

    [Fact]
    public void Every_command_has_an_end_to_end_test()
    {
        var tested = typeof(EveryCommandTests).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods())
            .SelectMany(method => method.GetCustomAttributes<RunsCommandAttribute>())
            .Select(attribute => attribute.Path)
            .Distinct()
            .Order(StringComparer.Ordinal);
        Assert.Equal(PathsOf(Tool.CommandLine.Root, []).Order(StringComparer.Ordinal), tested);
    }

    [Fact]
    public void Destructive_commands_ask_for_confirmation()
    {
        string[] destructive =
        [
            "audit", "cluster remove", "member kick", "member leave", "member transfer-ownership", "network delete", "node deregister", "snapshot save",
        ];
        var asking = CommandList.All.Where(command => command.Command.Options.Contains(CommonOptions.Yes)).Select(command => command.Path);
        Assert.Superset(destructive.ToHashSet(), asking.ToHashSet());
    }

    [Fact]
    public async Task No_blank_option_is_accepted_unless_its_help_says_that_it_means_none()
    {
        var cases =
            from command in CommandList.All
            from option in command.Command.Options
            where option.ValueType != typeof(bool) && !option.Description!.Contains("\"\" for none", StringComparison.Ordinal)
            from blank in Blanks
            let required = command.Command.Arguments.Where(argument => argument.Arity.MinimumNumberOfValues > 0).Select(_ => "1")
            select (string[])[.. command.Path.Split(' '), .. required, option.Name, blank, .. option.Name == "--endpoints" ? [] : Unreachable(command)];
        foreach (var arguments in cases) (await Tool.RunAsync(arguments)).Failed(ExitCode.WrongArgument, "wrong_argument");

        static string[] Unreachable(ToolCommand command) =>
            command.Command.Options.Any(option => option.Name == "--endpoints") ? ["--endpoints", "127.0.0.1:1"] : [];
    }

    // "audit" is a command, and the parent of "audit verify".
    private static IEnumerable<string> PathsOf(Command command, string[] path)
    {
        if (command.Action is not null && path.Length > 0) yield return string.Join(' ', path);
        foreach (var below in command.Subcommands.SelectMany(next => PathsOf(next, [.. path, next.Name]))) yield return below;
    }
}
