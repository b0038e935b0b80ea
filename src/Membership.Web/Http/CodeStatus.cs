using Microsoft.AspNetCore.Http;

namespace Membership.Web;

/// <summary>Maps codes to HTTP status codes. The code in the body of the response is more precise.</summary>
public static class CodeStatus
{
    /// <summary>Returns the HTTP status of a client's outcome. It is 502 for null, which stands for a code that this library does not know.</summary>
    public static int ToHttpStatus(this Code? code) => code?.ToHttpStatus() ?? StatusCodes.Status502BadGateway;

    /// <summary>Returns the HTTP status of a code, such as 404 for <see cref="Code.NetworkNotFound"/>.</summary>
    public static int ToHttpStatus(this Code code) => code.Row().HttpStatus;
}
