using System.Text.Json;
using System.Text.Json.Serialization;
using Membership.Events;

namespace Membership.Registry.Tests.Manual;

/// <summary>Tests the JSON context of the manual's page about subscriptions. A context never falls back to reflection.</summary>
public sealed class AttributeRecipeTests
{
    private static readonly JsonSerializerContext Context = (JsonSerializerContext)typeof(AttributeRecipeTests).Assembly
        .GetType("Examples.Of_subscriptions.Program+AppJson_subscriptions", throwOnError: true)!.GetProperty("Default")!.GetValue(null)!;

    [Fact]
    public void The_context_writes_every_kind_of_attribute()
    {
        Event[] events = [new MemberTagsChanged(new(1), new(2), ["db"]), new NetworkDeleted(new(1), "ops", Members: 2, Enterprise: true)];

        Assert.All(events.Select(e => e.ReadAttributes()), attributes => Assert.Equal(
            JsonSerializer.Serialize(attributes), JsonSerializer.Serialize(attributes, typeof(IReadOnlyDictionary<string, object>), Context)));
    }
}
