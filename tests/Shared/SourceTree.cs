namespace Membership.TestSupport;

/// <summary>Finds the source files, for tests that check them or write expected output.</summary>
internal static class SourceTree
{
    /// <summary>When this variable is 1, tests write their expected output instead of comparing it.</summary>
    public const string RewriteVariable = "MEMBERSHIP_REWRITE";

    public static bool IsRewriting => Environment.GetEnvironmentVariable(RewriteVariable) == "1";

    /// <summary>The folder of the solution, above the folder in which the tests run.</summary>
    public static string Root { get; } = FindRoot();

    public static string TestProject => Path.Combine(Root, "tests", "Membership.Tests");

    private static string FindRoot()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Membership.sln"))) return folder.FullName;
        }

        throw new DirectoryNotFoundException("Membership.sln is not above the tests' assembly.");
    }
}
