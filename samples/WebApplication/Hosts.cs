using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Membership;
using Membership.Client;
using Microsoft.AspNetCore.Mvc;

namespace SmallRegistry;

internal sealed record NewHost(PublicKey Key, string Name, string Address, string Secret);

internal sealed record RegisteredHost(NodeId Node);

internal sealed record Report(string Address);

internal sealed record ResolvedHost(NodeId Node, string Address);

/// <summary>Nodes with a unique host name and an address. All of this data is in values of the node, and ends with the node.</summary>
internal static class Hosts
{
    public const string LastSeen = "last-seen";
    private const string HostName = "hostname";
    private const string Address = "address";
    private const string Secret = "secret";

    /// <summary>Registers a node with all its values. If the name is taken, no node remains.</summary>
    public static async Task<IResult> RegisterAsync(NewHost host, IMembership membership)
    {
        var all = new Transaction()
            .DeclareValue(new(HostName) { Unique = true })
            .DeclareValue(new(Secret) { Unique = true })
            .DeclareValue(new(LastSeen) { Quiet = true });
        var node = all.RegisterNode(host.Key);
        all.SetValue(node, HostName, host.Name).SetValue(node, Address, host.Address).SetValue(node, Secret, Hash(host.Secret)).SetValue(node, LastSeen, Now());
        return Results.Ok(new RegisteredHost((await membership.RunTransactionAsync(all)).Require().IdOf(node)));
    }

    /// <summary>Stores the caller's address, and that the caller is alive. An unchanged address yields no event.</summary>
    public static async Task<IResult> ReportAsync(Report report, [FromHeader(Name = "Node-Secret")] string secret, IMembership membership)
    {
        if (await AuthenticateAsync(secret, membership) is not { } caller) return Results.Unauthorized();

        // A suspended node cannot change its address. It still counts as alive, so that the cleanup does not remove it right after it is resumed.
        var isSuspended = (await membership.GetNodeAsync(caller)).Require().IsSuspended;
        var change = new Transaction().SetValue(caller, LastSeen, Now());
        if (!isSuspended) change.SetValue(caller, Address, report.Address);
        (await membership.RunTransactionAsync(change)).Require();
        return isSuspended ? Suspended() : Results.NoContent();
    }

    /// <summary>Returns the address of the caller or of one of its peers. Other hosts look as if they did not exist.</summary>
    public static async Task<IResult> ResolveAsync(string name, [FromHeader(Name = "Node-Secret")] string secret, IMembership membership)
    {
        if (await AuthenticateAsync(secret, membership) is not { } caller) return Results.Unauthorized();
        if (await FindAsync(HostName, name, membership) is not { } peer) return Results.NotFound();

        // A shared network is not enough, because peer rules and suspensions apply, too.
        return peer == caller || (await membership.ArePeersAsync(caller, peer)).Require()
            ? Results.Ok(new ResolvedHost(peer, (await membership.GetValueAsync(peer, Address)).Require().Content.ToString()))
            : Results.NotFound();
    }

    private static IResult Suspended() =>
        Results.Problem(Code.Suspended.ToText(), statusCode: StatusCodes.Status403Forbidden, extensions: [new("code", Code.Suspended.ToName())]);

    private static Task<NodeId?> AuthenticateAsync(string secret, IMembership membership) => FindAsync(Secret, Hash(secret), membership);

    private static async Task<NodeId?> FindAsync(string name, ValueContent content, IMembership membership)
    {
        // Before the first registration, the name is not declared as unique.
        var found = await membership.FindValueAsync(name, content);
        return found.Code is Code.ValueNotFound or Code.ValueNotUnique ? null : found.Require().Scope.Node;
    }

    private static ValueContent Hash(string secret) => ValueContent.FromBytes(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));

    private static string Now() => DateTimeOffset.UtcNow.ToString("O", CultureInfo.InvariantCulture);
}
