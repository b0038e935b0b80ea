using Microsoft.AspNetCore.Http;

namespace Membership.Web;

/// <summary>Maps codes to HTTP status codes. The code in the body of the answer is more precise.</summary>
public static class CodeStatus
{
    /// <summary>Returns the HTTP status of a client's outcome. It is 502 for null, which stands for a code that this library does not know.</summary>
    public static int ToHttpStatus(this Code? code) => code?.ToHttpStatus() ?? StatusCodes.Status502BadGateway;

    /// <summary>Returns the HTTP status of a code, such as 404 for <see cref="Code.NetworkNotFound"/>.</summary>
    public static int ToHttpStatus(this Code code) => code switch
    {
        Code.Ok => StatusCodes.Status200OK,
        Code.InvalidJson or Code.InvalidArgument or Code.Backbone or Code.KeyInvalid or Code.ExternalIdInvalid or Code.RulesInvalid or Code.ExprPolicyInvalid
            or Code.NameInvalid or Code.NameReserved or Code.JoinRuleInvalid or Code.TokenRequired or Code.PolicyInvalid or Code.InvalidRole or Code.TagInvalid
            or Code.TooManyTags or Code.TooManyPreassignments or Code.SelfInvite or Code.AnswerTooLarge or Code.WrongCluster
            or Code.ValueInvalid or Code.ValueNameInvalid or Code.ValueTooLarge or Code.ValueNotUnique or Code.ExpiryInvalid => StatusCodes.Status400BadRequest,
        Code.SignatureRequired or Code.SignatureInvalid or Code.UnknownSigner or Code.StaleCredential or Code.RequestExpired or Code.RequestFromFuture
            or Code.AdminRequired or Code.AdminTokenInvalid or Code.LegacyDisabled => StatusCodes.Status401Unauthorized,
        Code.AdminDisabled or Code.NotAuthorized or Code.RoleRequired or Code.TlsRequired or Code.JoinTokenInvalid or Code.ReadOnly => StatusCodes.Status403Forbidden,
        Code.UnknownCommand or Code.NetworkNotFound or Code.NodeNotFound or Code.NotAMember or Code.ActorNotAMember or Code.InviteNotFound
            or Code.ReplicaNotFound or Code.ValueNotFound or Code.JoinKeyNotFound or Code.JoinRequestNotFound => StatusCodes.Status404NotFound,
        Code.AuditTruncated => StatusCodes.Status410Gone,
        Code.ConditionFailed => StatusCodes.Status412PreconditionFailed,
        Code.InvalidFrame => StatusCodes.Status413PayloadTooLarge,
        Code.RateLimited or Code.TooManyUnsettled or Code.TooManySessions => StatusCodes.Status429TooManyRequests,
        Code.NotLeader or Code.Unavailable or Code.Overloaded => StatusCodes.Status503ServiceUnavailable,
        Code.StateFull => StatusCodes.Status507InsufficientStorage,
        Code.OutcomeUnknown => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status409Conflict,
    };
}
