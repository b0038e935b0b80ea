using System.Globalization;
using System.Security.Claims;
using Membership.Client;

namespace Membership.Web;

/// <summary>Reads the node that has signed a request from the request's user.</summary>
public static class NodeClaims
{
    private const string Node = "membership:node";
    private const string KeyVersion = "membership:key_version";
    private const string Network = "membership:network";
    private const string MemberRole = "membership:role";
    private const string Tag = "membership:tag";

    /// <summary>Returns the node.</summary>
    /// <exception cref="InvalidOperationException">The user is not a node, because the route does not require authorization by one of the schemes.</exception>
    public static NodeId GetNode(this ClaimsPrincipal user) => NodeOf(Require(user, NodeSignatureOptions.Scheme, MemberCertificateOptions.Scheme));

    /// <summary>Returns the node for <see cref="IMembership.As"/>. The actor has the node's rights, until the key that has signed is replaced.</summary>
    /// <exception cref="InvalidOperationException">The scheme <see cref="NodeSignatureOptions.Scheme"/> has not authenticated the user.</exception>
    public static Actor GetActor(this ClaimsPrincipal user)
    {
        var identity = Require(user, NodeSignatureOptions.Scheme);
        return Actor.ForNode(NodeOf(identity), ulong.Parse(identity.FindFirst(KeyVersion)!.Value, CultureInfo.InvariantCulture));
    }

    internal static void Add(ClaimsIdentity identity, NodeId node, ulong keyVersion) =>
        identity.AddClaims([.. ClaimsOf(node), new(KeyVersion, keyVersion.ToString(CultureInfo.InvariantCulture))]);

    // The role is not a claim of the standard type, because it holds in one network only.
    internal static void Add(ClaimsIdentity identity, MemberCertificate member) => identity.AddClaims(
    [
        .. ClaimsOf(member.Address.Node), new(Network, member.Address.Network.ToString()), new(MemberRole, member.Role.ToString()),
        .. member.Tags.Select(tag => new Claim(Tag, tag)),
    ]);

    internal static ClaimsIdentity? Find(ClaimsPrincipal user, params string[] schemes) =>
        user.Identities.FirstOrDefault(identity => schemes.Contains(identity.AuthenticationType) && identity.FindFirst(Node) is not null);

    /// <summary>Returns the role and the tags that the user's certificate states for a network; null when it has no such certificate.</summary>
    internal static (Role Role, IEnumerable<string> Tags)? CertifiedIn(ClaimsPrincipal user, NetworkId network) =>
        Find(user, MemberCertificateOptions.Scheme) is { } identity && identity.HasClaim(Network, network.ToString())
            ? (Enum.Parse<Role>(identity.FindFirst(MemberRole)!.Value), identity.FindAll(Tag).Select(tag => tag.Value))
            : null;

    private static Claim[] ClaimsOf(NodeId node) => [new(ClaimTypes.NameIdentifier, node.ToString()), new(Node, node.ToString())];

    private static NodeId NodeOf(ClaimsIdentity identity) => NodeId.Parse(identity.FindFirst(Node)!.Value, null);

    private static ClaimsIdentity Require(ClaimsPrincipal user, params string[] schemes) => Find(user ?? throw new ArgumentNullException(nameof(user)), schemes)
        ?? throw new InvalidOperationException($"The request is not authenticated by {string.Join(" or ", schemes)}. Add RequireAuthorization or RequireMember to its route.");
}
