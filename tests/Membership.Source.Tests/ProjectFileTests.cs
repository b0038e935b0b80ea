using System.Xml.Linq;

namespace Membership.Source.Tests;

/// <summary>Checks rules for project files.</summary>
public sealed class ProjectFileTests
{
    // A sample shows how to use the library. Code that tests share with it would grow with the needs of the tests.
    [Fact]
    public void No_test_project_compiles_a_file_of_a_sample()
    {
        string[] patterns = ["*.csproj", "*.props", "*.targets"];
        var projects = patterns.SelectMany(pattern => SourceFiles.Read("tests", pattern)).Concat(SourceFiles.Read("", "Directory.Build.*"));
        var compiled = (
            from project in projects
            from item in XDocument.Parse(project.Text).Descendants("Compile")
            select $"{project.Name}: {item.Attribute("Include")?.Value}").ToList();
        Assert.NotEmpty(compiled);
        Assert.All(compiled, files => Assert.DoesNotMatch(@"samples[/\\]", files));
    }
}
