using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>The two sources of <see cref="IMembership"/>.</summary>
public enum Way
{
    /// <summary>In the replica's process, with actors.</summary>
    Embedded,

    /// <summary>Over TCP, with tokens and signatures.</summary>
    Remote,
}

/// <summary>An <see cref="IMembership"/> of a real replica. Tests use it to run the same code embedded and remote.</summary>
internal sealed class Entrance(ServedReplica served, MembershipClient admin, Way way) : IAsyncDisposable
{
    public IMembership Admin => admin;

    public static async Task<Entrance> OpenAsync(ReplicaHost host, Way way)
    {
        var served = await ServedReplica.StartAsync(host);
        return new(served, way == Way.Remote ? served.Admin : host.Client(new() { Registration = RegistrationMode.Proof }, RegistryClient.AdminToken).Handlers.CreateClient(), way);
    }

    /// <summary>Returns a name that no other test uses.</summary>
    public static string NewName() => $"n{Guid.NewGuid():n}";

    public IMembership As(TestNode node) => way == Way.Remote ? served.As(node) : admin.As(Actor.ForNode(node.Id));

    public Task<TestNode> RegisterAsync() => served.RegisterAsync();

    /// <summary>Creates an enterprise network with a new owner.</summary>
    public async Task<(NetworkId Network, TestNode Owner)> CreateAsync(JoinRule rule = JoinRule.Open, string? token = null)
    {
        var owner = await RegisterAsync();
        var created = await admin.CreateNetworkAsync(new() { Creator = owner.Id, Name = NewName(), Enterprise = true, JoinRule = rule, JoinToken = token });
        return (created.Require().Network, owner);
    }

    public ValueTask DisposeAsync() => served.DisposeAsync();
}
