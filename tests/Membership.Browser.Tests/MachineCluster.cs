using Membership.Client;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.Browser.Tests;

/// <summary>Three servers that map the machine routes with the default range.</summary>
public sealed class MachineCluster : IAsyncLifetime
{
    internal RunningCluster Servers { get; } = new();

    internal MembershipClient Client => Servers.Client;

    public async ValueTask InitializeAsync()
    {
        foreach (var id in Servers.Replicas.Ids) Servers.Start(id, "--bootstrap", "--machines", Servers.HttpOf(id).Authority);
        await Servers.Replicas.AgreeAsync();
        foreach (var id in Servers.Replicas.Ids) await Servers.Replicas.LoggedAsync(id, "The dashboard is at");
        await Wait.ForAsync(async () => (await Client.GetAddressRangeAsync()).Require(), range => range.IsStored, "the first range");
    }

    public ValueTask DisposeAsync() => Servers.DisposeAsync();

    internal Agents NewAgents() => new(new(Servers.HttpOf("a"), "/"));

    internal Uri UrlOf(string view) => new($"{Servers.PageOf("a")}#{view}");

    internal async Task<NetworkId> CreateAsync(string name) =>
        (await Client.CreateNetworkAsync(new() { Name = name, Enterprise = true, JoinRule = JoinRule.Invite })).Require().Network;

    internal async Task<string> CreateKeyAsync(NetworkId network, NewJoinKey? key = null) =>
        (await Client.CreateJoinKeyAsync(network, (key ?? new()) with { Enrols = true, Uses = 100 })).Require().Key;
}
