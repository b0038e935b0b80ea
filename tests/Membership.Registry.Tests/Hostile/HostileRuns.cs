using System.Globalization;

namespace Membership.Registry.Tests.Hostile;

/// <summary>The number of runs and the seed of the tests with random changes. The environment sets them, so that a nightly run can be longer.</summary>
internal static class HostileRuns
{
    private const string SeedVariable = "MEMBERSHIP_SEED";

    /// <summary>The number in <c>MEMBERSHIP_SEED</c>; a new number if the variable is <c>random</c>; 1 without the variable.</summary>
    public static int Seed { get; } = Environment.GetEnvironmentVariable(SeedVariable) == "random" ? Random.Shared.Next() : FromEnvironment(SeedVariable, 1);

    public static int FromEnvironment(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : otherwise;
}
