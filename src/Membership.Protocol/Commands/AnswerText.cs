using System.Text.Encodings.Web;
using System.Text.Json;
using Membership.Protocol.Forms;
using Membership.Protocol.Frames;

namespace Membership.Protocol.Answers;

/// <summary>The memory in which an answer is written as JSON. Each thread keeps one, so a request that waits for its outcome needs none.</summary>
internal sealed class AnswerText : IDisposable
{
    [ThreadStatic]
    private static AnswerText? _spare;

    private AnswerText(int bytesMax)
    {
        Json = new(Buffer, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true });
        Form = Message.WrittenAnswer(Json, bytesMax);
    }

    public FrameBuffer Buffer { get; } = new();

    public Utf8JsonWriter Json { get; }

    public Message Form { get; }

    public static AnswerText Rent(int bytesMax)
    {
        if (_spare is not { } spare || spare.Form.Bytes != bytesMax) return new(bytesMax);
        _spare = null;
        return spare;
    }

    public void Clear()
    {
        Json.Reset();
        Buffer.Clear();
    }

    /// <summary>Returns the memory. Call it once.</summary>
    public void Dispose()
    {
        Clear();
        _spare?.Buffer.Dispose();
        _spare = this;
    }
}
