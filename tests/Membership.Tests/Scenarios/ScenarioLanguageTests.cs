using System.Collections.Immutable;
using Xunit;

namespace Membership.Tests.Scenarios;

/// <summary>Tests the error messages for authors of scenarios.</summary>
public sealed class ScenarioLanguageTests
{
    [Theory]
    [InlineData("node alice", "story.txt:2: the commands above need a line '----' and the expected output after it")]
    [InlineData("node alice\n----\nalice is #1\n----\nok", "story.txt:1: two lines '----' in one block: separate blocks by a blank line")]
    public void Errors_in_a_block_name_the_line(string text, string problem) =>
        Assert.Equal(problem, Assert.Throws<ScenarioException>(() => ScenarioFile.Parse("story.txt", text)).Message);

    [Theory]
    [InlineData("nodes alice", "unknown word 'nodes'; a line is 'as SENDER: COMMAND …' or begins with reset, node,")]
    [InlineData("as alice: leave_network alice ops", "no node is called 'alice'; 'node alice' registers one, '#7' is node 7")]
    [InlineData("as admin: delete_network ops", "no network is called 'ops'; create_network makes one, '#7' is network 7")]
    [InlineData("as admin: drop_network ops", "there is no command 'drop_network'; there are register_node,")]
    [InlineData("as admin: deregister_node #1 please", "unexpected argument 'please'")]
    [InlineData("as admin: deregister_node", "the node is missing")]
    [InlineData("as admin delete_network", "'as admin delete_network' is not a request")]
    [InlineData("as admin: set_value color", "text=… is missing")]
    [InlineData("as admin id=5: deregister_node #1", "id=5: an id looks like laptop:5")]
    [InlineData("as admin: set_task_exec #1 maybe", "'maybe' is neither 'on' nor 'off'")]
    [InlineData("as admin: rename_network #1 \"open end", "the quote \" at column 19 does not end")]
    [InlineData("as admin: rename_network #1 \"", "the quote \" at column 19 does not end")]
    [InlineData("as admin: rename_network #1 'open end", "the quote ' at column 19 does not end")]
    [InlineData("as admin: rename_network #1 a*", "after * stands a number")]
    [InlineData("as admin: declare_value color readers=all", "'all' is not admins, holder or viewers")]
    [InlineData("as admin: run_transaction\n  if present node=#1", "there is no check 'present'; there are exists,")]
    [InlineData("as admin: deregister_node #1\n  deregister_node #2", "only run_transaction has indented lines")]
    [InlineData("advance soon", "'soon' is not a duration")]
    [InlineData("reset NodesMax=3", "unexpected argument 'NodesMax=3'")]
    public void Errors_in_a_line_suggest_a_correct_form(string line, string problem)
    {
        var e = Assert.Throws<ScenarioException>(() => new ScenarioRunner("story.txt").Run(new(7, [line], [])));
        Assert.StartsWith($"story.txt:7: {problem}", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Rewriting_keeps_comments_and_commands()
    {
        const string Text = "# why\nnode alice\n----\nwrong\n\n\nnode bob\n----\nwrong too\n";
        var file = ScenarioFile.Parse("story.txt", Text);
        var runner = new ScenarioRunner("story.txt");
        Assert.Equal(
            "# why\nnode alice\n----\nalice is #1\n\n\nnode bob\n----\nbob is #2\n",
            file.Rewrite(block => runner.Run(block)));
    }

    [Fact]
    public void Blanks_separate_words_except_in_quotes()
    {
        ImmutableArray<Word> expected =
        [
            new(null, "a b"), new("x", "1=2"), new("y", "''\n\u00e9"), new(null, "{\"v\": 1}"), new("z", "ababab"), new(null, ""),
        ];
        Assert.Equal(expected.AsEnumerable(), CommandWords.Split("""
            "a b" x=1=2  y="''\n\u00e9" '{"v": 1}' z=ab*3 ""
            """));
    }
}
