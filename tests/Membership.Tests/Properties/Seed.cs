using System.Globalization;

namespace Membership.Tests.Properties;

/// <summary>The seed and the sizes of random tests. They are fixed, unless an environment variable sets them.</summary>
internal static class Seed
{
    /// <summary>MEMBERSHIP_SEED, or 1. The value <c>random</c> draws one seed for the whole process.</summary>
    public static int Value { get; } =
        Environment.GetEnvironmentVariable("MEMBERSHIP_SEED") == "random" ? Random.Shared.Next(1, 1_000_000_000) : Number("MEMBERSHIP_SEED") ?? 1;

    /// <summary>MEMBERSHIP_CASES, which sets the number of cases of every property.</summary>
    public static int? Cases { get; } = Number("MEMBERSHIP_CASES");

    /// <summary>Returns the number in an environment variable, or null when the variable is not set.</summary>
    public static int? Number(string variable) =>
        Environment.GetEnvironmentVariable(variable) is not { Length: > 0 } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw new InvalidOperationException($"{variable} is '{text}'. Set it to a whole number that is not negative.");

    /// <summary>Returns the command that repeats the tests of a class with the same seed and sizes.</summary>
    /// <param name="tests">The class.</param>
    /// <param name="sizes">The variables other than MEMBERSHIP_CASES that the tests read.</param>
    public static string Repeat(Type tests, params string[] sizes)
    {
        var set = sizes.Prepend("MEMBERSHIP_CASES").Where(size => Number(size) is not null).Select(size => $"{size}={Number(size)} ");
        return $"Repeat: {string.Concat(set)}MEMBERSHIP_SEED={Value} dotnet test tests/{tests.Assembly.GetName().Name} --filter {tests.Name}";
    }
}
