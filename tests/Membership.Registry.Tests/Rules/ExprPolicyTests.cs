using System.Text;
using System.Text.Json;
using Membership.Protocol.Answers;

namespace Membership.Registry.Tests.Rules;

public sealed class ExprPolicyTests
{
    [Theory]
    [InlineData("""{"version":1,"rules":[{"x":"é 1.50"}]}""")]
    [InlineData("{ \"rules\" : [ 1 ],\n\"version\" : 1 }")]
    public void A_document_is_kept_byte_for_byte(string document)
    {
        Assert.Equal(document, Encoding.UTF8.GetString(Wire.Mutation<SetExprPolicy>(Set(document)).Document.Span));
        Assert.Equal(document, Encoding.UTF8.GetString(Wire.Mutation<CreateNetwork>(Create(document)).ExprPolicy.Span));
    }

    [Theory]
    [InlineData("")]
    [InlineData(" \t\r\n")]
    public void A_string_may_contain_the_document(string around)
    {
        const string Document = """{ "version":1, "rules":[{"x":"é \" 1.50"}] }""";
        var text = JsonSerializer.Serialize(around + Document + around);
        Assert.Equal(Document, Encoding.UTF8.GetString(Wire.Mutation<SetExprPolicy>(Set(text)).Document.Span));
        Assert.Equal(Document, Encoding.UTF8.GetString(Wire.Mutation<CreateNetwork>(Create(text)).ExprPolicy.Span));
    }

    [Theory]
    [InlineData("""{"version":1}""")]
    [InlineData("""{"version":1,"rules":[]}""")]
    [InlineData("""{"version":1,"rules":{"a":1}}""")]
    public void Only_set_expr_policy_requires_rules(string document)
    {
        Assert.Equal(Code.ExprPolicyInvalid, Wire.Mutation<SetExprPolicy>(Set(document)).Verdict);
        Assert.Equal(Code.Ok, Wire.Mutation<CreateNetwork>(Create(document)).Verdict);
    }

    [Theory]
    [InlineData("""{"rules":[1]}""")]
    [InlineData("""{"version":2,"rules":[1]}""")]
    [InlineData("""{"version":0,"rules":[1]}""")]
    [InlineData("""{"version":1.0,"rules":[1]}""")]
    [InlineData("""{"version":"1","rules":[1]}""")]
    [InlineData("""{"version":true,"rules":[1]}""")]
    [InlineData("""{"Version":1,"rules":[1]}""")]
    [InlineData("\"{}\"")]
    [InlineData("\"  \"")]
    [InlineData("\"[1]\"")]
    [InlineData("\"{\\\"version\\\":1,\\\"rules\\\":[1]\"")]
    public void An_invalid_document_has_the_code_expr_policy_invalid(string document)
    {
        var set = Wire.Mutation<SetExprPolicy>(Set(document));
        Assert.Equal((Code.ExprPolicyInvalid, true), (set.Verdict, set.Document.IsEmpty));
        Assert.Equal(Code.ExprPolicyInvalid, Wire.Mutation<CreateNetwork>(Create(document)).Verdict);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("\"\"")]
    [InlineData("\"null\"")]
    public void An_empty_document_clears_the_policy(string none)
    {
        var set = Wire.Mutation<SetExprPolicy>(Set(none));
        Assert.Equal((Code.Ok, true), (set.Verdict, set.Document.IsEmpty));
        Assert.True(Wire.Mutation<CreateNetwork>(Create(none)).ExprPolicy.IsEmpty);
    }

    [Theory]
    [InlineData("1")]
    [InlineData("[]")]
    [InlineData("false")]
    public void A_document_of_another_type_is_an_invalid_argument(string document) =>
        Assert.Equal(new(Code.InvalidArgument, "expr_policy"), Wire.Refuse(Set(document)));

    [Fact]
    public void A_document_is_at_most_64_KiB()
    {
        const string Head = "{\"version\":1,\"rules\":[\"x\"],\"pad\":\"";
        var fits = Head + new string('x', 64 * 1024 - Head.Length - 2) + "\"}";
        Assert.Equal(64 * 1024, fits.Length);
        Assert.Equal(Code.Ok, Wire.Mutation<SetExprPolicy>(Set(fits)).Verdict);
        Assert.Equal(Code.Ok, Wire.Mutation<SetExprPolicy>(Set(JsonSerializer.Serialize(fits))).Verdict);
        var tooLong = fits.Replace("\"pad\"", "\"pads\"");
        Assert.Equal(Code.ExprPolicyInvalid, Wire.Mutation<SetExprPolicy>(Set(tooLong)).Verdict);
        Assert.Equal(Code.ExprPolicyInvalid, Wire.Mutation<SetExprPolicy>(Set(JsonSerializer.Serialize(tooLong))).Verdict);
    }

    [Theory]
    [InlineData(31, Code.Ok, true)]
    [InlineData(32, Code.ExprPolicyInvalid, true)]
    [InlineData(33, Code.ExprPolicyInvalid, false)]
    public void A_document_with_one_level_around_it_fits_into_an_answer(int levels, Code verdict, bool fits)
    {
        var document = $$"""{"version":1,"rules":{{new string('[', levels - 1)}}1{{new string(']', levels - 1)}}}""";
        Assert.Equal(verdict, Wire.Mutation<SetExprPolicy>(Set(JsonSerializer.Serialize(document))).Verdict);
        Assert.Equal(fits, Answer.TryParse(Encoding.UTF8.GetBytes($$"""{"type":"get_expr_policy_ok","expr_policy":{{document}}}"""), out _));
    }

    [Fact]
    public void With_two_invalid_documents_the_rules_are_named()
    {
        var mutation = Wire.Mutation<CreateNetwork>(
            """{"type":"create_network","node_id":1,"name":"ops","join_rule":"open","rules":{},"expr_policy":{}}""");
        Assert.Equal(Code.RulesInvalid, mutation.Verdict);
    }

    private static string Set(string document) => $$"""{"type":"set_expr_policy","network_id":1,"expr_policy":{{document}}}""";

    private static string Create(string document) =>
        $$"""{"type":"create_network","node_id":1,"name":"ops","join_rule":"open","expr_policy":{{document}}}""";
}
