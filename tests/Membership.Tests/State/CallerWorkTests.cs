using Xunit;

namespace Membership.Tests.State;

public sealed class CallerWorkTests
{
    [Theory]
    [InlineData(199, 200)]
    [InlineData(299, 400)]
    public void Units_above_200_count_twice(int kibibytes, int units) => Assert.Equal(units, CallerWork.UnitsOf(mutation: null, kibibytes << 10, edits: default));
}
