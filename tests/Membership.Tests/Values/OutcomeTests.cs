using Xunit;

namespace Membership.Tests.Values;

public sealed class OutcomeTests
{
    [Fact]
    public void Only_a_success_has_an_answer()
    {
        var made = new MutationResults(Network: new(1));
        Assert.Equal(made, new Outcome(Code.Ok, 2, made).Answer);
        Assert.All(Enum.GetValues<Code>().Where(code => code != Code.Ok), code => Assert.Null(new Outcome(code, 2).Answer?.Network));
    }
}
