using System.Diagnostics;

namespace Membership.Source.Tests;

/// <summary>The settings of a project must not depend on the folders above the repository.</summary>
[Trait("Category", "Slow")]
public sealed class CheckoutFolderTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("membership-checkout-");

    [Theory]
    [InlineData("src", "true")]
    [InlineData("tests", "false")]
    public async Task Only_the_library_is_packed_in_a_checkout_below_a_folder_named_src(string top, string isPackable)
    {
        var checkout = Path.Combine(_root.FullName, "src", "my work");
        var project = Path.Combine(Directory.CreateDirectory(Path.Combine(checkout, top, "Some")).FullName, "Some.proj");
        File.Copy(Path.Combine(SourceTree.Root, "Directory.Build.props"), Path.Combine(checkout, "Directory.Build.props"));
        await File.WriteAllTextAsync(project, """<Project><Import Project="../../Directory.Build.props" /></Project>""");

        using var build = Process.Start(new ProcessStartInfo("dotnet", ["msbuild", project, "-getProperty:IsPackable"]) { RedirectStandardOutput = true })!;

        Assert.Equal(isPackable, (await build.StandardOutput.ReadToEndAsync()).Trim());
    }

    public void Dispose() => _root.Delete(recursive: true);
}
