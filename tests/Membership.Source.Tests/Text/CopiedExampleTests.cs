using System.Text.RegularExpressions;

namespace Membership.Source.Tests.Text;

/// <summary>The examples and samples are safe to copy into an application.</summary>
public sealed partial class CopiedExampleTests
{
    [Fact]
    public void No_example_discards_the_outcome_of_a_write()
    {
        var api = SourceFiles.Read("src/Membership.Client", "PublicAPI.*.txt").SelectMany(file => ReturnsOutcome().Matches(file.Text));
        var methods = api.Select(match => match.Groups["call"].Value).ToHashSet();
        Assert.Contains(".KickMemberAsync(", methods);

        var discarded =
            from file in SourceFiles.Read("", "*.md").Concat(SourceFiles.Read("samples", "*.cs"))
            from Match statement in AwaitStatement().Matches(file.Text)
            where methods.Contains(statement.Groups["call"].Value)
            select $"{file.Name}: {statement.Value.Trim()}";
        Assert.Empty(discarded);
    }

    [Fact]
    public void No_settings_file_bootstraps_a_cluster()
    {
        var files = SourceFiles.Read("", "*.md")
            .Concat(SourceFiles.Read("samples", "appsettings*.json"))
            .Concat(SourceFiles.Read("src/Membership.Server/deploy", "*"));
        Assert.Empty(files.Where(file => StoredBootstrap().IsMatch(file.Text)).Select(file => file.Name));
    }

    [GeneratedRegex(@"IMembership(?<call>\.(?!Get|List)\w+Async\().* -> .*ClientOutcome<")]
    private static partial Regex ReturnsOutcome();

    [GeneratedRegex(@"(^ *|\) |else |_ = )await (?!foreach|using)((?!Async\()[^;])*?(?<call>\.\w+Async\()", RegexOptions.Multiline)]
    private static partial Regex AwaitStatement();

    [GeneratedRegex("""^[^`\n]*bootstrap"?: "?true|^ +- --bootstrap""", RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex StoredBootstrap();
}
