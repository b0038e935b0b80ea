using Membership.Client;
using Membership.Protocol.Requests;

namespace Membership.Registry.Tests.Manual;

/// <summary>The table of commands in the manual matches the code.</summary>
public sealed class CommandPageTests
{
    [Fact]
    public void The_table_has_every_command_with_an_existing_type_and_method()
    {
        var rows = File.ReadLines(Path.Combine(SourceTree.Root, "src", "docs", "reference", "commands.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal)).Select(line => line.Split('|').Select(cell => cell.Trim(' ', '`')).ToArray()).ToArray();
        var types = new[] { typeof(Mutation), typeof(Request), typeof(IMembership) }.SelectMany(type => type.Assembly.ExportedTypes).Select(type => type.Name);

        Assert.Equal(RequestParser.Types.Order(StringComparer.Ordinal), rows.Select(row => row[1]).Order(StringComparer.Ordinal));
        Assert.Equal(["none"], rows.Select(row => row[2]).Except(types));
        Assert.Empty(rows.Select(row => row[3]).Except(typeof(MembershipClient).GetMethods().Select(method => method.Name)));
    }
}
