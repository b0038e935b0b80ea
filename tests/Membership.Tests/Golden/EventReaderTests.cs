using Membership.Events;
using Xunit;

namespace Membership.Tests.Golden;

/// <summary>Events that are made from their attributes, as for a watch.</summary>
public sealed class EventReaderTests
{
    [Fact]
    public void Every_event_is_read_from_its_attributes() => Assert.All(GoldenEvents.All.Values, written =>
    {
        var read = new EventReader(written.ReadAttributes()).Read(written.Action);
        Assert.IsType(written.GetType(), read);
        Assert.Equal(written.ReadAttributes(), read.ReadAttributes());
    });

    [Fact]
    public void An_event_of_a_later_version_is_not_guessed()
    {
        var attributes = new Dictionary<string, object> { ["node_id"] = 1UL, ["network_id"] = 2UL };
        Assert.Null(new EventReader(attributes).Read("network.merged"));
        Assert.Null(new EventReader(attributes).Read("network.joined"));
        attributes["role"] = "guest";
        Assert.Null(new EventReader(attributes).Read("network.joined"));
    }
}
