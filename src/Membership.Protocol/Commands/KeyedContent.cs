using Membership.Protocol.Json;
using Membership.Protocol.Tokens;
using Membership.Queries;
using Membership.State;

namespace Membership.Protocol.Requests;

/// <summary>Recognizes a change with an idempotency key, whether it arrives as JSON or as a <see cref="Mutation"/>.</summary>
/// <remarks>
/// Source: reference/retries.md. The fingerprint is the hash of the mutation. A mutation has no tokens, so for a request with tokens, their keyed
/// hash replaces the second half. A stored key can also have the fingerprint of version 0.4.0, which hashed the bytes as they were sent. Immutable.
/// </remarks>
internal sealed class KeyedContent
{
    private readonly Fingerprint _ofMutation;
    private readonly Func<Fingerprint> _ofSentBytes;
    private readonly bool _isOfRequest;

    private KeyedContent(Mutation mutation, Func<Fingerprint> ofSentBytes, bool isOfRequest, Fingerprint? ofTokens = null)
    {
        (_ofMutation, _ofSentBytes, _isOfRequest) = (HashOf(WithCanonicalDocuments(mutation)), ofSentBytes, isOfRequest);
        Fingerprint = _ofMutation with { Low = (ofTokens ?? _ofMutation).Low };
    }

    /// <summary>The fingerprint to store.</summary>
    public Fingerprint Fingerprint { get; }

    /// <summary>Returns true when the id stands for an idempotency key.</summary>
    public static bool IsKey(RequestId id) => id.IsOfKey;

    /// <summary>Returns the content of a mutation whose shape is valid.</summary>
    public static KeyedContent Of(Mutation mutation) => new(mutation, () => HashOf(mutation), isOfRequest: false);

    /// <summary>Returns the content of a request.</summary>
    public static KeyedContent Of(MutationCommand command, RequestContent sent, ClusterSecret secret, string clusterId)
    {
        var inputs = new NotedTokens(secret, clusterId);
        var mutation = command.ReplaceTokens(inputs);
        Fingerprint? ofTokens = inputs.Tokens.Count == 0 ? null : secret.FingerprintOf(RequestContent.OfTexts(inputs.Tokens));
        return new(mutation, () => secret.FingerprintOf(sent), isOfRequest: true, ofTokens);
    }

    /// <summary>Returns the fingerprint that is stored with the key, if it stands for this change; otherwise null.</summary>
    public Fingerprint? FindStored(MembershipState state, Actor actor, RequestId id) =>
        new SessionRecords(state).FingerprintOfKey(actor, id) is { } stored && Matches(stored) ? stored : null;

    /// <summary>Returns true when a caller proposed the mutation directly. This caller has then chosen the secrets of its join keys.</summary>
    public bool WasProposedDirectly(Fingerprint stored) => stored == _ofMutation;

    // Tokens are compared only when both sides had them as text.
    private bool Matches(Fingerprint stored) =>
        (_isOfRequest ? stored == Fingerprint || stored == _ofMutation : stored.High == _ofMutation.High) || stored == _ofSentBytes();

    private static Fingerprint HashOf(Mutation mutation) => new Proposal(default, default, Actor.Admin(), mutation).WithFingerprint().Fingerprint;

    private static Mutation WithCanonicalDocuments(Mutation mutation) => mutation switch
    {
        CreateNetwork m => m with { ExprPolicy = CanonicalJson.Of(m.ExprPolicy) },
        SetExprPolicy m => m with { Document = CanonicalJson.Of(m.Document) },
        SetValue { Content.Kind: ValueKind.Json } m => m with { Content = m.Content with { Bytes = CanonicalJson.Of(m.Content.Bytes) } },
        RunTransaction m => m with { Steps = [.. m.Steps.Select(static step => step with { Mutation = WithCanonicalDocuments(step.Mutation) })] },
        _ => mutation,
    };

    /// <summary>Completes a mutation without the state and without random values, and notes its tokens.</summary>
    private sealed class NotedTokens(ClusterSecret secret, string clusterId) : IProposalInputs
    {
        private static readonly TokenVerifier Blank = new(default, new(new byte[TokenMac.Length]));

        /// <summary>The tokens in order. An empty text stands for a new join key.</summary>
        public List<string> Tokens { get; } = [];

        public string ClusterId => clusterId;

        public TokenVerifier MakeVerifier(string token)
        {
            Tokens.Add(token);
            return Blank;
        }

        public TokenProof? MakeProof(NetworkId network, string token) => MakeProofFor(Blank, token);

        public TokenProof? MakeProofFor(TokenVerifier verifier, string token)
        {
            Tokens.Add(token);
            return null;
        }

        (uint Id, TokenVerifier Verifier) IProposalInputs.MakeJoinKey() => (1, MakeVerifier(""));

        TokenMac IProposalInputs.MakeProof(JoinKeyText key) => secret.MakeKeyVerifier(key.Id, key.Secret).Mac;
    }
}
