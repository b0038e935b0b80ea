using System.Buffers.Text;
using System.CommandLine;
using Membership.Cli.Connections;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;

namespace Membership.Cli.Commands;

/// <summary>The commands for certificates of membership and their keys.</summary>
internal static class CertificateCommands
{
    private static readonly Argument<IdOrName<NetworkId>> Network = Arguments.Network();
    private static readonly Argument<IdOrName<NodeId>> Node = Arguments.Node();
    private static readonly Option<bool> Revoke = new("--revoke")
    {
        Description = "revoke the old keys immediately, invalidating the certificates they signed",
    };

    public static IEnumerable<ToolCommand> All =>
    [
        new RegistryCommand(
            "member certificate", "Issues a membership certificate (JWT) for a node. For the node itself and registry admins.", [Network, Node],
            (context, registry) => context.ShowAsync(
                registry.Client.GetCertificateAsync(context.Get(Network), context.Get(Node), context.Cancel),
                issued => new() { { "certificate", issued.Token }, { "expires_at", Timestamp.OfSeconds(issued.ExpiresAt) } })),

        new RegistryCommand(
            "signing-key list", "Lists the current, next and previous keys for verifying certificates. The JSON output is a JWKS.",
            [ConnectionOptions.Consistency], ListAsync),

        new ChangeCommand(
            "signing-key rotate", "Switches to the next signing key. The previous key stays valid for a day. Registry admins only.",
            [Revoke, CommonOptions.Yes],
            (context, registry) =>
            {
                if (context.Get(Revoke)) context.Confirm("all certificates of membership will become invalid");
                return context.ShowAsync(registry.Client.RotateSigningKeyAsync(context.Get(Revoke), context.Cancel), id => new() { { "key_id", id } });
            }),
    ];

    private static async Task ListAsync(CommandContext context, RegistryConnection registry)
    {
        var keys = (await registry.Client.GetCertificateKeysAsync(registry.ReadOptions, context.Cancel)).Require().Select(key => new Fields
        {
            { "kty", "OKP" }, { "crv", "Ed25519" }, { "alg", "EdDSA" }, { "use", "sig" }, { "kid", key.Id }, { "x", Base64Url.EncodeToString(key.Key.ToArray()) },
        });
        await context.ShowAsync(new("keys", ["kid", "x"], keys));
    }
}
