using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Replication;

namespace Membership.Registry.Authentication;

/// <summary>Authenticates the caller of a request by a signature, a legacy signature or an admin token. They are checked in this order.</summary>
/// <remarks>Source: reference/credentials.md. Thread-safe.</remarks>
internal sealed class Authenticator(MembershipReplica replica, RegistryOptions options, AdminTokens tokens)
{
    private readonly SignatureQueue _signatures = new();

    /// <summary>
    /// Checks whether the request has the kind of credential that its command requires. The credential itself is not checked yet. A signer that the connection
    /// remembers becomes the request's caller.
    /// </summary>
    public Code CheckRequiredCredential(Request request, RequestSource source)
    {
        if (request.RememberedSigner is { } signer && ConnectionSigner.Covers(request.Command) && source.Signer?.Find(signer) is { } node)
            request.Caller ??= IsReplaced(node, replica.Credentials) ? null : node;
        if (request.Caller is not null) return Code.Ok;
        if (request.RememberedSigner is not null) return Code.SignatureRequired;
        var isShown = request.Claims is not null || request.LegacySignature is not null || request.AdminToken is not null;
        var isSecret = isShown || request.Command is MutationCommand { CarriesToken: true };
        if (isSecret && !source.MayCarrySecrets(options)) return Code.TlsRequired;
        if (isShown) return Code.Ok;
        return request.Command switch
        {
            MutationCommand { Mutation: RegisterNode } when options.Registration == RegistrationMode.Admin => Code.AdminRequired,
            { Credential: Credential.Admin } => Code.AdminRequired,
            { Credential: Credential.Any } => Code.SignatureRequired,
            _ => Code.Ok,
        };
    }

    /// <summary>
    /// Returns true when the request has a token that was not accepted on the same connection before. Such a token may be a guess. Signatures cannot be
    /// guessed.
    /// </summary>
    public static bool MayBeGuess(Request request, ConnectionHistory? connection) => request switch
    {
        { Command: MutationCommand { ShowsJoinToken: true } } => true,

        // Stock clients send an empty token when they have none.
        { AdminToken: { Length: > 0 } shown } => shown != connection?.ValidToken,
        _ => false,
    };

    /// <summary>
    /// Authenticates the caller against the present state. If the credential is invalid in this state, the state may be behind the leader's state. The replica
    /// therefore confirms its state before it refuses the request.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="slot">The request's pipeline position. A rejection first waits for earlier requests, because they may make the credential valid.</param>
    /// <param name="token">Cancels the wait.</param>
    /// <exception cref="ReplicaUnavailableException">No leader confirmed the state.</exception>
    public ValueTask<Identity> IdentifyAsync(Request request, PipelineSlot slot, CancellationToken token)
    {
        // A configured token does not depend on the state, so the state need not be confirmed.
        if (request is { Claims: null, LegacySignature: null, AdminToken: { } shown } && tokens.IdentifyConfigured(shown, request.Command) is { } admin)
            return new(admin);
        var checking = EndsNode(request) ? new(Identity.RefusedByState(Code.UnknownSigner)) : CheckAsync(request, isConfirmed: false, token);
        return checking is { IsCompletedSuccessfully: true, Result.DependsOnState: false } ? checking : ConfirmRefusalAsync(checking, request, slot, token);
    }

    /// <summary>Authenticates the caller against the present state, which was confirmed after the request arrived.</summary>
    public ValueTask<Identity> IdentifyConfirmedAsync(Request request, CancellationToken token) => CheckAsync(request, isConfirmed: true, token);

    /// <summary>Authenticates the caller against the given records.</summary>
    /// <param name="request">The request.</param>
    /// <param name="records">The records.</param>
    /// <param name="isConfirmed">True when the records come from a state that contains every change acknowledged before the request arrived.</param>
    public Identity Identify(Request request, CredentialRecords records, bool isConfirmed)
    {
        if (request.Caller is { } caller) return IdentifyTrusted(caller, records);
        if (request.Claims is { } claims)
        {
            return claims.Cluster == records.ClusterId
                ? SignedRequests.Identify(request, claims, records)
                : Identity.Refused(Code.WrongCluster);
        }

        if (request.LegacySignature is { } signature) return IdentifyLegacy(request, signature, records, isConfirmed);
        return request.AdminToken is { } token ? tokens.Identify(token, request.Command, records) : Identity.Nobody;
    }

    /// <summary>
    /// Returns true when a credential that was valid has become invalid: it was replaced, or an admin's token was removed from the configuration.
    /// </summary>
    public bool HasEnded(Request request, Actor? requester) =>
        requester is { IsAdmin: true } admin ? request.Caller is null && tokens.IsRemoved(admin) : IsReplaced(requester, replica.Credentials);

    /// <summary>Returns true when a credential in the state was replaced after it was checked.</summary>
    public static bool IsReplaced(Actor? requester, CredentialRecords records) => requester switch
    {
        { Kind: ActorKind.Node } node => records.PresentKey(node.Node)?.Version != node.Version,
        { Kind: ActorKind.NetworkAdmin } token => records.AdminToken(token.Network)?.Version != token.Version,
        _ => false,
    };

    // The application has authenticated the caller. Only the current key of a node remains to be looked up.
    private static Identity IdentifyTrusted(Actor caller, CredentialRecords records) =>
        !caller.MeansCurrentKey ? Identity.Proven(caller)
        : records.PresentKey(caller.Node) is { } key ? Identity.Proven(Actor.ForNode(caller.Node, key.Version))
        : Identity.RefusedByState(Code.UnknownSigner);

    // Returns true for a signed deregister_node. When a node repeats this request, the node may no longer exist. A state that is behind would still accept its
    // signature, so the replica must confirm its state first.
    private static bool EndsNode(Request request) => request is { Claims: not null, Command: MutationCommand { Mutation: DeregisterNode } };

    private async ValueTask<Identity> ConfirmRefusalAsync(ValueTask<Identity> checking, Request request, PipelineSlot slot, CancellationToken token)
    {
        var identity = await checking.ConfigureAwait(false);
        if (!identity.DependsOnState) return identity;
        await slot.WaitForEarlierAsync().ConfigureAwait(false);
        await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
        return await IdentifyConfirmedAsync(request, token).ConfigureAwait(false);
    }

    private ValueTask<Identity> CheckAsync(Request request, bool isConfirmed, CancellationToken token) => request is { Claims: null, LegacySignature: null }
        ? new(Identify(request, replica.Credentials, isConfirmed))
        : new(CheckSignedAsync(request, isConfirmed, token));

    private Task<Identity> CheckSignedAsync(Request request, bool isConfirmed, CancellationToken token) =>
        _signatures.RunAsync(() => Identify(request, replica.Credentials, isConfirmed), token);

    private Identity IdentifyLegacy(Request request, string signature, CredentialRecords records, bool isConfirmed)
    {
        var challenge = options.LegacySignatures ? request.Command.Challenge : null;
        var bySignature = options.LegacySignatures
            ? LegacySignatures.Identify(request.Command, challenge, signature, records)
            : Identity.Refused(Code.LegacyDisabled);
        var isDecided = bySignature.IsProven && challenge is not { YieldsToToken: true };

        // Stock clients send an empty token when they have none.
        if (isDecided || request.AdminToken is not { Length: > 0 } token) return bySignature;

        // The node's key may be missing only because the state is behind. The token is checked after the state is confirmed.
        if (bySignature.DependsOnState && !isConfirmed) return bySignature;
        var byToken = tokens.Identify(token, request.Command, records);
        if (byToken.IsProven || (byToken.DependsOnState && !isConfirmed)) return byToken;
        return bySignature with { HasInvalidToken = true };
    }
}
