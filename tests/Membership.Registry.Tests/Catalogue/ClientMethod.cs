using System.Text.RegularExpressions;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>A public method of <c>MembershipClient</c>, as its source declares it.</summary>
/// <param name="Name">The name.</param>
/// <param name="Declaration">The result, the name and the parameters, without the token for cancellation.</param>
/// <param name="Comment">The XML documentation.</param>
internal sealed partial record ClientMethod(string Name, string Declaration, string Comment)
{
    private const int LineLengthMax = 80;

    public static IReadOnlyList<ClientMethod> All { get; } =
    [
        .. from file in Directory.GetFiles(Path.Combine(SourceTree.Root, "src", "Membership.Client"), "MembershipClient*.cs").Order(StringComparer.Ordinal)
           from Match method in Method().Matches(File.ReadAllText(file))
           select Of(method),
    ];

    /// <summary>Returns the overloads of a method.</summary>
    public static List<ClientMethod> Named(string name)
    {
        var overloads = All.Where(method => method.Name == name).ToList();
        Assert.True(overloads.Count > 0, $"MembershipClient has no method {name}.");
        return overloads;
    }

    private static ClientMethod Of(Match method)
    {
        var name = method.Groups["name"].Value;
        var parameters = Cancel().Replace(Blanks().Replace(method.Groups["parameters"].Value, " "), "").Trim();
        var head = $"{method.Groups["result"].Value} {name}(";
        var lineBreak = head.Length + parameters.Length > LineLengthMax ? "\n    " : "";
        return new(name, $"{head}{lineBreak}{parameters});", method.Groups["comment"].Value);
    }

    [GeneratedRegex(@"(?<comment>(^ +///.*\n)+) +public (async )?(?<result>\S+) (?<name>\w+Async)\((?<parameters>[^)]*)\)", RegexOptions.Multiline)]
    private static partial Regex Method();

    [GeneratedRegex(@"(, )?(\[EnumeratorCancellation\] )?CancellationToken cancel = default")]
    private static partial Regex Cancel();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();
}
