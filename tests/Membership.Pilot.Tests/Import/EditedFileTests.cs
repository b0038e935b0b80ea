using System.Text.Json;
using System.Text.Json.Nodes;
using Membership.State;

namespace Membership.Pilot.Tests.Import;

/// <summary>Random edits of a file either give a valid state, or the one error that the import documents.</summary>
[Trait("Category", "Extended")]
public sealed class EditedFileTests
{
    private const int Files = 200;
    private const int EditsMax = 8;

    [Theory]
    [InlineData(SampleFiles.Live, 1)]
    [InlineData(SampleFiles.Aged, 2)]
    public void An_edited_file_never_gives_an_invalid_state(string name, int seed)
    {
        var random = new Random(seed);
        var original = SampleFiles.Read(name);
        var read = 0;
        for (var i = 0; i < Files; i++)
        {
            var file = JsonNode.Parse(original)!;
            for (var edit = random.Next(EditsMax); edit >= 0; edit--) Edit(file, random);
            var text = JsonSerializer.SerializeToUtf8Bytes(file);
            try
            {
                var (state, _) = SampleFiles.Import(text, new() { Secret = SampleFiles.Secret, IgnoreChecksum = true });
                Assert.Empty(Invariants.Check(state));
                read++;
            }
            catch (PilotStateException)
            {
                // A field of the wrong type makes the file damaged.
            }
        }

        Assert.InRange(read, Files / 10, Files);
    }

    // Removes, repeats or replaces one value. The values come from the file itself, so that ids, roles and names collide.
    private static void Edit(JsonNode file, Random random)
    {
        var place = Pick(file, random, value => value.Parent is not null);
        var kind = place.GetValueKind();
        var other = random.Next(20) == 0 ? null : Pick(file, random, value => value.GetValueKind() == kind).DeepClone();
        switch (place.Parent)
        {
            case JsonArray list when random.Next(2) == 0:
                list.Add(other);
                break;
            case JsonArray list:
                list.RemoveAt(place.GetElementIndex());
                break;
            case JsonObject parent when random.Next(4) == 0:
                parent.Remove(place.GetPropertyName());
                break;
            default:
                place.ReplaceWith(other);
                break;
        }
    }

    private static JsonNode Pick(JsonNode file, Random random, Func<JsonNode, bool> isRight)
    {
        var all = Descendants(file).Where(isRight).ToList();
        return all[random.Next(all.Count)];
    }

    private static IEnumerable<JsonNode> Descendants(JsonNode node)
    {
        yield return node;
        var children = node switch
        {
            JsonObject fields => fields.Select(field => field.Value),
            JsonArray list => list,
            _ => [],
        };
        foreach (var child in children.OfType<JsonNode>())
        {
            foreach (var value in Descendants(child)) yield return value;
        }
    }
}
