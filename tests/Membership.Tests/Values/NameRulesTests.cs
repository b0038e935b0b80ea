using Xunit;

namespace Membership.Tests.Values;

public sealed class NameRulesTests
{
    public static TheoryData<string?, string?> NetworkNames => new()
    {
        { "a", null }, { "a--0", null }, { new('n', 63), null }, { null, "empty" }, { "", "empty" }, { new('n', 64), "more than 63" }, { "-a", "hyphen" },
        { "a-", "ends with a hyphen" }, { "Ops", "character" }, { "a\n", "character" }, { "backbone", "reserved" },
    };

    [Theory]
    [MemberData(nameof(NetworkNames))]
    public void A_network_name_has_a_problem_exactly_when_the_state_machine_rejects_it(string? name, string? words)
    {
        var local = new LocalState();
        local.Register(1);
        var problem = NameRules.FindNetworkNameProblem(name);
        Assert.Equal(problem is null, local.Send(Permissive.Network(new(1), name ?? "")).IsOk);
        if (words is null) Assert.Null(problem);
        else Assert.Contains(words, problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_name_has_1_to_128_of_the_specified_characters()
    {
        var allowed = Enumerable.Range(0, 0x300).Select(c => $"{(char)c}").Where(NameRules.IsValueName);
        Assert.Equal("-./0123456789:_abcdefghijklmnopqrstuvwxyz", string.Concat(allowed));
        Assert.Equal([true, false, false, false], new[] { new('v', 128), new string('v', 129), "", null }.Select(NameRules.IsValueName));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("0")]
    [InlineData("a-b")]
    [InlineData("a--b")]
    [InlineData("abcdefghijklmnopqrstuvwxyz-0123456789")]
    [InlineData("backbone")]
    public void A_label_has_letters_digits_and_inner_dashes(string text) => Assert.True(NameRules.IsLabel(text, 63));

    [Theory]
    [InlineData("")]
    [InlineData("-")]
    [InlineData("-a")]
    [InlineData("a-")]
    [InlineData("A")]
    [InlineData("a b")]
    [InlineData("a_b")]
    [InlineData("a.b")]
    [InlineData("a\n")]
    [InlineData("\na")]
    [InlineData("a\0")]
    [InlineData("\u00e4")]
    [InlineData("\u0660")]
    [InlineData("\uff41")]
    public void Invalid_labels_are_rejected(string text) => Assert.False(NameRules.IsLabel(text, 63));

    [Fact]
    public void A_label_has_a_maximum_length()
    {
        Assert.True(NameRules.IsLabel(new('a', 63), 63));
        Assert.False(NameRules.IsLabel(new('a', 64), 63));
    }

    [Theory]
    [InlineData("", 0, true)]
    [InlineData("aaaa", 4, true)]
    [InlineData("aaaaa", 4, false)]
    [InlineData("\u00e9\u00e9", 4, true)]
    [InlineData("\u00e9\u00e9a", 4, false)]
    [InlineData("\u20ac\u20ac", 5, false)]
    [InlineData("\U0001F600", 4, true)]
    [InlineData("\U0001F600", 3, false)]
    public void Lengths_are_counted_in_UTF_8(string text, int bytesMax, bool fits) => Assert.Equal(fits, NameRules.FitsBytes(text, bytesMax));

    [Theory]
    [InlineData("one rack, na\u00efve \u20ac \U0001F600", true)]
    [InlineData("", true)]
    [InlineData("\u00a0", true)]
    [InlineData("a\tb", false)]
    [InlineData("a\nb", false)]
    [InlineData("\0", false)]
    [InlineData("\u001f", false)]
    [InlineData("\u007f", false)]
    [InlineData("\u0080", false)]
    [InlineData("\u009f", false)]
    public void Plain_text_has_no_control_characters(string text, bool isPlain) => Assert.Equal(isPlain, NameRules.IsPlain(text));

    [Fact]
    public void Plain_text_has_no_lone_surrogate()
    {
        // Created in code, because an attribute cannot contain a lone surrogate.
        var (high, low) = ('\ud83d', '\ude00');
        Assert.True(NameRules.IsPlain($"a{high}{low}b"));
        foreach (var text in new[] { $"{high}", $"{low}", $"{low}{high}", $"{high}{high}{low}", $"a{high}b" })
            Assert.False(NameRules.IsPlain(text));
    }
}
