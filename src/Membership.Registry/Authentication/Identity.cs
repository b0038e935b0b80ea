namespace Membership.Registry.Authentication;

/// <summary>The result of authentication: the caller, or the reason why a credential is refused.</summary>
/// <param name="Code"><see cref="Code.Ok"/>, or the reason.</param>
/// <param name="Actor">The authenticated caller; null when no caller was authenticated.</param>
/// <remarks>A class, because several asynchronous methods pass it on, and each would copy a structure several times.</remarks>
internal sealed record Identity(Code Code, Actor? Actor = null)
{
    private static readonly Identity Application = new(Code.Ok, Membership.Actor.Admin());

    /// <summary>A caller without a credential, for a command that requires none.</summary>
    public static Identity Nobody { get; } = new(Code.Ok);

    /// <summary>True when the caller is authenticated.</summary>
    public bool IsProven => Actor is not null;

    /// <summary>True when the result may be different with a newer state.</summary>
    public bool DependsOnState { get; private init; }

    /// <summary>True when a signature or token was checked and is invalid.</summary>
    public bool IsFailure => HasInvalidToken || Code.Row().IsWrongCredential;

    /// <summary>True when an admin token was checked and is invalid. The caller may still be authenticated by a signature.</summary>
    public bool HasInvalidToken { get; init; }

    /// <summary>True when the signature was made with a replaced key of the node.</summary>
    public bool IsByFormerKey { get; init; }

    public static Identity Proven(Actor actor) => actor is { IsAdmin: true, Id: 0 } ? Application : new(Code.Ok, actor);

    public static Identity Refused(Code code) => new(code);

    public static Identity RefusedByState(Code code) => new(code) { DependsOnState = true };
}
