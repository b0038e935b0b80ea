using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry.Authentication;
using Membership.Registry.Requests;
using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Answers the command <c>register</c>, which stock clients of the Pilot Protocol send at each start and after each lost connection.</summary>
/// <remarks>
/// Source: reference/pilot.md. Early releases of these clients do not sign the request. If a node already has the key, the request changes nothing,
/// so the handler answers it like a query. Thread-safe.
/// </remarks>
internal sealed class StockRegistrationHandler(MembershipReplica replica, Authenticator authenticator, MutationHandler mutations)
{
    /// <summary>Returns true for the command <c>register</c>.</summary>
    public static bool Handles(Request request) => request is { Type: "register", Command: MutationCommand { Mutation: RegisterNode } };

    /// <summary>Writes the answer and returns the caller's identity.</summary>
    /// <exception cref="ReplicaUnavailableException">The state could not be confirmed. Nothing was proposed.</exception>
    public async ValueTask<Identity> HandleAsync(
        Request request, MutationCommand command, RequestSource source, PipelineSlot slot, AnswerWriter writer, CancellationToken token)
    {
        var code = authenticator.CheckRequiredCredential(request, source);
        if (code != Code.TlsRequired)
        {
            // The key may be new in the state, or part of an earlier request of the connection.
            await slot.WaitForEarlierAsync().ConfigureAwait(false);
            await replica.ConfirmForClientAsync(token).ConfigureAwait(false);
            var identity = await authenticator.IdentifyConfirmedAsync(request, token).ConfigureAwait(false);
            if (identity.Code == Code.Ok && FindRegistration(command) is { } registration)
            {
                writer.WriteOutcome(request, registration, network: null);
                return identity;
            }
        }

        if (code == Code.Ok) return await mutations.HandleAsync(request, command, source, slot, writer, token).ConfigureAwait(false);

        // Stock clients look for the word "invalid" in the answer to a malformed key.
        var isMalformed = code == Code.SignatureRequired && ((RegisterNode)command.Mutation).PublicKey == default;
        writer.WriteError(new(code) { Detail = isMalformed ? Code.KeyInvalid.ToText() : null });
        return Identity.Nobody;
    }

    // Returns the outcome that the mutation would have.
    private Outcome? FindRegistration(MutationCommand command) => replica.Read(
        ((RegisterNode)command.Mutation).PublicKey,
        static (state, key) => new CredentialRecords(state).FindNode(key) is { } node
            ? new Outcome(Code.Ok, state.Revision, new(node) { Existed = true })
            : (Outcome?)null);
}
