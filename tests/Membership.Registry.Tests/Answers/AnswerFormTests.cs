using System.Text;
using Membership.Protocol.Answers;
using Membership.Protocol.Frames;

namespace Membership.Registry.Tests.Answers;

public sealed class AnswerFormTests
{
    [Fact]
    public void Every_code_is_written_by_name_and_read_back()
    {
        using var writer = new AnswerWriter();
        foreach (var code in Enum.GetValues<Code>())
        {
            if (code is Code.Ok or Code.ActorNotAMember) continue;
            writer.WriteError(new(code));
            Assert.True(Answer.TryParse(writer.Json, out var answer));
            Assert.Equal((true, code, code.ToName(), code.ToText(), "error"), (answer.IsError, answer.Code, answer.CodeName, answer.Error, answer.Type));
        }
    }

    [Fact]
    public void An_error_has_the_fields_of_its_code()
    {
        using var writer = new AnswerWriter();
        writer.WriteError(ErrorAnswer.From(Wire.Refuse("""{"type":"get_node"}""")));
        Assert.True(Answer.TryParse(writer.Json, out var argument));
        Assert.Equal((Code.InvalidArgument, "node_id"), (argument.Code, argument.Field));
        writer.WriteError(new(Code.NotLeader) { Leader = "b" });
        Assert.True(Answer.TryParse(writer.Json, out var notLeader));
        Assert.Equal((Code.NotLeader, "b", null), (notLeader.Code, notLeader.Leader, notLeader.RequestId));
        writer.WriteError(new(Code.OutcomeUnknown) { RequestId = new(10, 11) });
        Assert.True(Answer.TryParse(writer.Json, out var unknown));
        Assert.Equal((Code.OutcomeUnknown, new RequestId(10, 11)), (unknown.Code, unknown.RequestId));
        writer.WriteError(new(Code.AuditTruncated) { OldestRevision = 9 });
        Assert.True(Answer.TryParse(writer.Json, out var truncated));
        Assert.Equal((Code.AuditTruncated, 9UL), (truncated.Code, truncated.Number("oldest")));
    }

    [Fact]
    public void A_success_is_read()
    {
        Assert.True(Answer.TryParse("""{"type":"join_network_ok","revision":18446744073709551615,"role":"member","existing":true,"n":-1}"""u8.ToArray(), out var answer));
        Assert.Equal((false, Code.Ok, "join_network_ok", ulong.MaxValue), (answer.IsError, answer.Code, answer.Type, answer.Revision));
        Assert.Equal(("member", true, null, null), (answer.Text("role"), answer.Flag("existing"), answer.Number("n"), answer.Text("more")));
    }

    [Theory]
    [InlineData("{\"type\":\"error\",\"error\":\"x\",\"code\":\"newer_code\"}", null)]
    [InlineData("{\"type\":\"error\",\"error\":\"x\"}", null)]
    [InlineData("{\"type\":\"x_ok\",\"error\":5,\"code\":5}", null)]
    [InlineData("{\"type\":\"error\",\"error\":\"x\",\"code\":\"not_a_member\"}", Code.NotAMember)]
    public void An_answer_with_the_field_error_is_an_error(string json, Code? expected)
    {
        Assert.True(Answer.TryParse(Encoding.UTF8.GetBytes(json), out var answer));
        Assert.Equal((true, expected), (answer.IsError, answer.Code));
    }

    [Theory]
    [InlineData("")]
    [InlineData("x")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("{\"type\":5}")]
    [InlineData("{\"type\":\"a\",\"type\":\"a\"}")]
    [InlineData("{\"type\":\"\\ud800\"}")]
    public void An_invalid_answer_is_refused(string json) => Assert.False(Answer.TryParse(Encoding.UTF8.GetBytes(json), out _));

    [Fact]
    public void A_list_too_large_for_a_frame_is_an_error_but_its_pages_are_not()
    {
        using var world = new World(bytesMax: 1024).WithNodes(20);
        string List(int? limit) => world.Ask($$"""{"type":"list_nodes","network_id":0{{(limit is null ? "" : $",\"limit\":{limit}")}}}""");
        Assert.Equal("{\"type\":\"error\",\"error\":\"answer too long: use limit and after\",\"code\":\"answer_too_large\"}", List(null));
        Assert.Contains("\"next\":5", List(5), StringComparison.Ordinal);
        Assert.Contains("answer_too_large", List(20), StringComparison.Ordinal);
        Assert.Contains("\"next\":5", List(5), StringComparison.Ordinal);
    }

    [Fact]
    public void A_writer_can_be_reused_for_large_and_small_answers()
    {
        using var writer = new AnswerWriter();
        var request = Wire.Read("{\"type\":\"snapshot_read\",\"offset\":0,\"length\":1048576}");
        for (var i = 0; i < 3; i++)
        {
            writer.WriteSnapshotPiece(request, 1, new(2, 3, new string('a', 64), 4, new byte[1024 * 1024], HasMore: true));
            Assert.InRange(writer.Frame.Length, 1024 * 1024 * 4 / 3, Frame.BytesMax);
            Assert.True(Answer.TryParse(writer.Json, out var piece));
            Assert.Equal(new byte[1024 * 1024], Convert.FromBase64String(piece.Text("data")!));
            writer.WriteDone(request, 1);
            Assert.Equal("{\"type\":\"snapshot_read_ok\",\"revision\":1}", Encoding.UTF8.GetString(writer.Json.Span));
        }
    }

    [Fact]
    public void The_answer_to_a_query_cannot_be_written_as_an_outcome()
    {
        using var writer = new AnswerWriter();
        Assert.Throws<ArgumentException>(() => writer.WriteOutcome(
            Wire.Read("{\"type\":\"status\"}"), new(Code.Ok, 1), State.MembershipState.Founded("alpha"), Actor.Admin()));
    }
}
