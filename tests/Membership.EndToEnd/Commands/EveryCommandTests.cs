using System.CommandLine;
using System.Reflection;
using Membership.Cli.Commands;
using Membership.Cli.Infrastructure;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Commands;

public sealed class EveryCommandTests
{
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

    // "audit" is a command, and the parent of "audit verify".
    private static IEnumerable<string> PathsOf(Command command, string[] path)
    {
        if (command.Action is not null && path.Length > 0) yield return string.Join(' ', path);
        foreach (var below in command.Subcommands.SelectMany(next => PathsOf(next, [.. path, next.Name]))) yield return below;
    }
}
