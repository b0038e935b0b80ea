namespace Membership.Source.Tests;

/// <summary>The runtime reads its variables as hexadecimal numbers. A native program ignores a number with a prefix, and then has no cap.</summary>
public sealed class RuntimeVariableTests
{
    [Theory]
    [InlineData("*.cs")]
    [InlineData("*.md")]
    [InlineData("*.sh")]
    [InlineData("*.y*ml")]
    [InlineData("*.service")]
    [InlineData("*.runsettings")]
    public void Numbers_for_the_runtime_have_no_prefix(string pattern) =>
        Assert.All(SourceFiles.Read("", pattern), file => Assert.DoesNotMatch(@"DOTNET_\w+\W+(value\W+)?0[xX]", file.Text));
}
