using System.Globalization;
using System.Security.Cryptography;
using Membership.State;

namespace Membership.Protocol.Tokens;

/// <summary>Generates the join keys of one request.</summary>
/// <remarks>
/// A repeated request must get the same key from any replica, but the state stores no secret. So the secret is a keyed hash of the request and of the key's
/// random id, which the stored outcome has. A request that is applied anew gets another id, and so another secret.
/// </remarks>
/// <param name="secret">The cluster's secret.</param>
/// <param name="request">Identifies the caller, the request id and the content; null for a request that cannot be repeated.</param>
internal sealed class JoinKeySecrets(ClusterSecret secret, string? request)
{
    private readonly string _seed = request ?? RandomNumberGenerator.GetHexString(32);

    /// <summary>A state that includes the request; null when there is none.</summary>
    public MembershipState? State { get; set; }

    /// <summary>Returns the expiry of a key in Unix ms; null when <see cref="State"/> does not have the key.</summary>
    public long? FindExpiry(NetworkId network, uint id) => State is not null && State.Tables.Joins.Keys.TryGetValue(new(network, id), out var key) ? key.End : null;

    /// <summary>Returns the id and the verifier of a new key.</summary>
    public (uint Id, TokenVerifier Verifier) Create()
    {
        // Clients in many languages keep a number of 31 bits in a plain integer.
        var id = (uint)RandomNumberGenerator.GetInt32(1, int.MaxValue);
        return (id, secret.MakeKeyVerifier(id, SecretOf(id)));
    }

    /// <summary>Returns the text of a key that the request has created.</summary>
    public string Reveal(NetworkId network, uint id) => new JoinKeyText(network, id, SecretOf(id)).Reveal();

    private string SecretOf(uint id) =>
        Convert.ToHexStringLower(secret.Derive(string.Create(CultureInfo.InvariantCulture, $"join key {id} {_seed}")), 0, JoinKeyText.SecretBytes);
}
