using System.Buffers;
using Membership.Audit;
using Membership.Events;
using Membership.Serialization;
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

    [Theory]
    [InlineData("event.network.joined", "unknown", true)]
    [InlineData("event.network.joined", "role", null)]
    [InlineData("event.network.joined", "role", "guest")]
    [InlineData("event.network.joined", "network_id", 70_000UL)]
    [InlineData("event.network.joined", "audit_reason", 1UL)]
    [InlineData("event.network.joined", "on_behalf_of", true)]
    [InlineData("event.network.left", "cause", 1UL)]
    [InlineData("event.member_tags.changed", "tags", new object[] { 1UL })]
    [InlineData("event.network.policy_changed", "new_max_members", null)]
    public void A_stored_record_with_a_wrong_attribute_is_rejected(string file, string name, object? value)
    {
        var entry = AuditRecordFormat.Decode(GoldenFile.Read(file));
        var attributes = new OrderedDictionary<string, object>(entry.Attributes);
        Assert.Equal(entry.Action, Read().Event.Action);

        if (value is null) attributes.Remove(name);
        else attributes[name] = value;
        Assert.Throws<FormatViolationException>(Read);

        AppliedEvent Read()
        {
            var bytes = new ArrayBufferWriter<byte>();
            AuditRecordFormat.Encode(bytes, entry with { Attributes = attributes });
            return new RecordedEvent(bytes.WrittenMemory).Read();
        }
    }
}
