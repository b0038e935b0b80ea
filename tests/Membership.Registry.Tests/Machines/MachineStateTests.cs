using System.Text.Json;
using Membership.Client;

namespace Membership.Registry.Tests.Machines;

/// <summary>The saved form of a machine's state, on which its equality rests.</summary>
public sealed class MachineStateTests
{
    private const string Saved = """
        {"enrolment":"welcome","node":7,"peers":{"1":{"at":"a"},"2":{"at":"b"}},"self":"own","cursor":"first","enrolledIn":3,
         "machine":{"node":7,"networks":[{"network":1,"name":"fleet","role":"member","tags":[],"address":"10.0.0.1","values":{}}]}}
        """;

    [Theory]
    [InlineData("welcome", "again")]
    [InlineData("\"node\":7,\"peers\"", "\"node\":8,\"peers\"")]
    [InlineData("\"b\"", "\"c\"")]
    [InlineData("\"2\":", "\"4\":")]
    [InlineData(",\"2\":{\"at\":\"b\"}", "")]
    [InlineData("\"own\"", "null")]
    [InlineData("first", "second")]
    [InlineData(":3", ":4")]
    [InlineData("fleet", "other")]
    public void Each_saved_part_counts_for_equality(string part, string replacement)
    {
        var state = MachineState.FromJson(Saved);

        Assert.Equal(state, MachineState.FromJson(state.ToJson()));
        Assert.NotEqual(state, MachineState.FromJson(Saved.Replace(part, replacement, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("\"name\"", "\"title\"")]
    [InlineData("\"fleet\"", "5")]
    [InlineData("10.0.0.1", "ten")]
    public void A_damaged_own_record_is_a_JsonException(string part, string replacement) =>
        Assert.Throws<JsonException>(() => MachineState.FromJson(Saved.Replace(part, replacement, StringComparison.Ordinal)));

    [Fact]
    public void A_network_prints_its_name_and_any_address()
    {
        var withoutAddress = Saved.Replace("\"address\"", "\"unknown\"", StringComparison.Ordinal);

        Assert.Equal(["fleet (10.0.0.1)", "fleet"], new[] { Saved, withoutAddress }.Select(json => $"{MachineState.FromJson(json).Networks[0]}"));
    }
}
