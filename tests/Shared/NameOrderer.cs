using Membership.TestSupport;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestClassOrderer<NameOrderer>, TestMethodOrderer<NameOrderer>, TestCaseOrderer<NameOrderer>]

namespace Membership.TestSupport;

/// <summary>
/// Runs the tests of a collection in the order of their names. xunit's own order is stable only for an identical assembly, so a failure among tests that
/// share a replica might not be reproducible in another build.
/// </summary>
public sealed class NameOrderer : ITestClassOrderer, ITestMethodOrderer, ITestCaseOrderer
{
    public IReadOnlyCollection<T?> OrderTestClasses<T>(IReadOnlyCollection<T?> testClasses)
        where T : ITestClass => [.. testClasses.OrderBy(item => item?.TestClassName, StringComparer.Ordinal)];

    public IReadOnlyCollection<T?> OrderTestMethods<T>(IReadOnlyCollection<T?> testMethods)
        where T : ITestMethod => [.. testMethods.OrderBy(item => item?.MethodName, StringComparer.Ordinal)];

    public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases)
        where T : ITestCase => [.. testCases.OrderBy(item => item.TestCaseDisplayName, StringComparer.Ordinal)];
}
