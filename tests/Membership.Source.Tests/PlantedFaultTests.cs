using Membership.Simulator;

namespace Membership.Source.Tests;

/// <summary>The planted faults stay in step with the library.</summary>
public sealed class PlantedFaultTests
{
    [Fact]
    public void Each_fault_has_its_line_and_no_switch_in_the_library() => Assert.All(PlantedFault.All, fault =>
    {
        var source = File.ReadAllText(Path.Combine(SourceTree.Root, "src", fault.File));

        Assert.DoesNotContain(PlantedFault.Switch, source, StringComparison.Ordinal);
        Assert.Contains(fault.Name, fault.Plant(source), StringComparison.Ordinal);
    });
}
