using Membership.Protocol.Answers;
using Membership.Protocol.Requests;

namespace Membership.Registry;

/// <summary>The response to one request, and its effects on the connection.</summary>
/// <param name="Content">The content of the response's frame: one JSON object, at most 4 MiB.</param>
/// <param name="CloseAfter">True when the connection must be closed after the response is sent.</param>
/// <param name="HasShownCredential">True when the request had a valid credential.</param>
public readonly record struct RegistryAnswer(ReadOnlyMemory<byte> Content, bool CloseAfter, bool HasShownCredential)
{
    /// <summary><see cref="Code.Ok"/> for a success; otherwise the code of the error.</summary>
    internal Code Code { get; init; }

    /// <inheritdoc cref="ErrorAnswer.RetryAfter"/>
    internal TimeSpan? RetryAfter { get; init; }

    /// <summary>The authenticated caller; null for none.</summary>
    internal Actor? Caller { get; init; }
}

/// <summary>The content of a frame after parsing: a request, or the reason why it is invalid.</summary>
/// <param name="Content">The received bytes.</param>
/// <param name="Request">The request; null when it is invalid.</param>
/// <param name="Fault">The answer when the request is invalid; otherwise null.</param>
/// <param name="Call">The number by which the client matches the answer to the request; null for none.</param>
internal readonly record struct ReadRequest(ReadOnlyMemory<byte> Content, Request? Request, ErrorAnswer? Fault, ulong? Call)
{
    /// <inheritdoc cref="RequestFault.EndsConnection"/>
    public bool EndsConnection => Fault is { } fault && new RequestFault(fault.Code).EndsConnection;

    /// <summary>Parses the content of a frame.</summary>
    public static ReadRequest Of(ReadOnlyMemory<byte> content, RequestParser parser) =>
        parser.TryParse(content, out var request, out var fault, out var call) ? new(content, request, null, call) : new(content, null, ErrorAnswer.From(fault), call);
}
