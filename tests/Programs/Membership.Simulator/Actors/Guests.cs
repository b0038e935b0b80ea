using Membership.Simulator.Cluster;
using Membership.Simulator.Rules;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>Invites new nodes to a network. Most of them accept, and stay until their membership or their node expires.</summary>
internal sealed class Guests(SimulatedCluster cluster, Client client, Keys keys, GuestRules rules)
{
    /// <summary>Invites guests until the given time.</summary>
    public async Task RunAsync(TimeSpan until)
    {
        var host = (await client.ChangeAsync(new RegisterNode(keys.Next()))).Node;
        var creation = new CreateNetwork { Creator = host, Name = GuestRules.NetworkName, JoinRule = JoinRule.Invite, Enterprise = true };
        var network = (await client.ChangeAsync(creation)).Network;
        while (cluster.Time.Now < until)
        {
            await VisitAsync(network, host, (await client.ChangeAsync(new RegisterNode(keys.Next()))).Node);
            await cluster.WaitAsync(0, 1_000);
            rules.Check(await client.ReadAsync());
        }
    }

    private async Task VisitAsync(NetworkId network, NodeId host, NodeId guest)
    {
        var chance = cluster.Chance;
        await client.ChangeAsync(new InviteToNetwork(network, host, guest));
        if (chance.OneIn(8)) return;

        var (isRevoked, accepts) = (chance.OneIn(8), !chance.OneIn(8));
        if (isRevoked) await TryAsync(new RevokeInvite(network, guest), mayBeGone: true, Code.InviteNotFound);
        var response = await client.DecideAsync(new RespondInvite(guest, network, accepts), Actor.ForNode(guest));

        // A clock jump can end an invite.
        if (isRevoked ? response.Code != Code.InviteNotFound : !response.IsOk && !(cluster.HadWrongClock && response.Code == Code.InviteNotFound))
            throw new ViolationException($"The response to {(isRevoked ? "a revoked" : "an open")} invite was answered with {response.Code}.");
        if (!response.IsOk || !accepts) return;

        // The end is set once, or then moved or removed. The guest may have expired by then.
        var endsNode = chance.OneIn(2);
        await SetEndAsync(rules.Lifetime, mayBeGone: false);
        if (!chance.OneIn(3)) return;
        await cluster.WaitAsync(0, 1_000);
        await SetEndAsync(chance.OneIn(2) ? rules.Lifetime : Expiry.Never, mayBeGone: true);

        Task SetEndAsync(Expiry end, bool mayBeGone) => endsNode
            ? TryAsync(new SetNodeExpiry(guest, end), mayBeGone, Code.NodeNotFound)
            : TryAsync(new SetMemberExpiry(network, guest, end), mayBeGone, Code.NotAMember);
    }

    // Expiry needs a state version that a new cluster does not have at once.
    private async Task TryAsync(Mutation mutation, bool mayBeGone, Code gone)
    {
        var code = (await client.DecideAsync(mutation, Actor.Admin())).Code;
        if (code is not (Code.Ok or Code.UnknownCommand) && !(mayBeGone && code == gone)) throw new ViolationException($"{mutation} was refused with {code}.");
    }
}
