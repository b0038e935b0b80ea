using Membership.Protocol.Answers;

namespace Membership.Registry.Requests;

/// <summary>The errors that the endpoint sends itself, before a handler receives the request.</summary>
internal static class ErrorContent
{
    /// <summary>The error for a client without TLS at an endpoint that requires TLS.</summary>
    public static RegistryAnswer TlsRequired { get; } = Of(new(Code.TlsRequired), closeAfter: true);

    /// <summary>The error for a complete frame that exceeds a limit. The connection stays open.</summary>
    public static RegistryAnswer Overloaded { get; } = Of(new(Code.Overloaded), closeAfter: false);

    /// <summary>The error for an incomplete frame or a connection that exceeds a limit. The connection is closed.</summary>
    public static RegistryAnswer OverloadedClosing { get; } = Of(new(Code.Overloaded), closeAfter: true);

    /// <summary>Returns the answer with an error.</summary>
    public static RegistryAnswer Of(ErrorAnswer error, bool closeAfter = false, ulong? call = null)
    {
        using var writer = new AnswerWriter { Call = call };
        writer.WriteError(error);
        return new(writer.Take(), closeAfter, HasShownCredential: false) { Code = error.Code };
    }
}
